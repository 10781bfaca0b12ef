/*
 * Directors that an order drains: the rpcs, the stored orders, and the wait for silence.
 *
 * A drained director offers no route and goes on forwarding. Its connections have moved to other
 * directors, where their end is not seen from here, so the wait counts packets and not connections.
 * Core thread, but readers may ask for the state.
 */
#ifndef NORIA_IPVS_ANNOUNCE_DRAIN_H
#define NORIA_IPVS_ANNOUNCE_DRAIN_H

#include "backends/ipvs/director/directors.h"

struct order;

/** Room for ipvs_director_drain_text(). */
#define IPVS_DRAIN_TEXT_SIZE 512

/** How far the drain of a director has come. */
struct ipvs_silence_wait {
    bool silent;
    uint64_t packets; /**< Of clients, since the wait began. */
};

/**
 * Read the stored orders, after the engines are made and before they connect. Sets
 * directors->orders and directors->director_drains.
 * @return Whether there was memory. To be ended with ipvs_director_drains_end() in any case.
 */
bool ipvs_director_drains_begin(struct ipvs_directors *directors);

/** End; the orders hold again at the next start. */
void ipvs_director_drains_end(struct ipvs_directors *directors);

/** How far the drain of a director has come; zeroed without a drain. Any thread. */
struct ipvs_silence_wait ipvs_director_drain_progress(struct ipvs_directors *directors,
                                                      const char *name);

/** Who has drained a director, why, and until when, as a clause. Any thread. @return text. */
const char *ipvs_director_drain_text(const struct order *order, char text[IPVS_DRAIN_TEXT_SIZE]);

/** The rpcs drain-director and resume-director. A drain never shortens the one that holds. */
void ipvs_director_drain_order(struct backend *backend, struct backend_call *call);

#endif
