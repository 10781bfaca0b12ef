/*
 * Drains a whole director. This covers the rpcs, the storage of the operators' drain requests
 * (orders), and the wait until no more client packets arrive.
 *
 * A drained director withdraws its routes from the routing daemon, but keeps forwarding. Its
 * connections move to other directors, so this node never sees them close. The wait therefore
 * counts packets, not connections. Core thread, except that readers may query the state.
 */
#ifndef NORIA_IPVS_ANNOUNCE_DRAIN_H
#define NORIA_IPVS_ANNOUNCE_DRAIN_H

#include "backends/ipvs/director/directors.h"

struct order;

/** The buffer size for ipvs_director_drain_text(). */
#define IPVS_DRAIN_TEXT_SIZE 512

/** The progress of a director's drain. */
struct ipvs_silence_wait {
    bool silent;
    uint64_t packets; /**< The client packets received since the wait began. */
};

/**
 * Load the stored drains of directors, and set directors->orders and directors->director_drains.
 * Call it after the directors' engines are created, and before they connect to the kernel.
 */
void ipvs_director_drains_begin(struct ipvs_directors *directors);

/** Stop handling drains. The stored drains take effect again at the agent's next start. */
void ipvs_director_drains_end(struct ipvs_directors *directors);

/**
 * Read the order that drains a director: its own, or else the member's maintenance or hand-over.
 * Any thread.
 */
void ipvs_director_drain_read(struct ipvs_directors *directors, const char *name,
                              struct order *order);

/** Count the packets of a director with routes while the member is out of service. */
void ipvs_director_drain_follow_duty(struct ipvs_engine *engine);

/** Return the progress of a director's drain, or all zero if it is not drained. Any thread. */
struct ipvs_silence_wait ipvs_director_drain_progress(struct ipvs_directors *directors,
                                                      const char *name);

/**
 * Write a clause that says who drained a director, why, and until when. Return `text`. Any thread.
 */
const char *ipvs_director_drain_text(const struct order *order, char text[IPVS_DRAIN_TEXT_SIZE]);

/** Handle the rpcs drain-director and resume-director. A new drain never shortens an active one. */
void ipvs_director_drain_order(struct backend *backend, struct backend_call *call);

#endif
