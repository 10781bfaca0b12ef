/*
 * The announcer of a director: it keeps the routes of virtual servers with "announce".
 *
 * A route goes before its service does, and comes after IPVS is filled. The announcer follows
 * steering by itself to withdraw at once, and the kernel's news to put back what others remove.
 * A director without such virtual servers has no socket here, and follows nothing.
 *
 * Core thread, but readers may ask for the state.
 */
#ifndef NORIA_IPVS_ANNOUNCER_H
#define NORIA_IPVS_ANNOUNCER_H

#include <stddef.h>

#include "backends/ipvs/routes/keeper.h"

struct ipvs_announcer;
struct ipvs_engine;
struct ipvs_part;

/** Make the announcer of an engine. @return For ipvs_announcer_end(); NULL for want of memory. */
struct ipvs_announcer *ipvs_announcer_begin(struct ipvs_engine *engine);

/** End work; the routes stay. NULL is legal. Readers may go on until ipvs_announcer_free(). */
void ipvs_announcer_end(struct ipvs_announcer *announcer);

/** Free an announcer that has ended, with its engine. Any thread; NULL is legal. */
void ipvs_announcer_free(struct ipvs_announcer *announcer);

/** Close its sockets: the namespace may be another from now on. NULL is legal. */
void ipvs_announcer_drop(struct ipvs_announcer *announcer);

/** IPVS holds the running configuration: bring about all routes, and remove those left over. */
void ipvs_announcer_reconcile(struct ipvs_announcer *announcer);

/** The namespace is there, and its IPVS is not: withdraw all routes. NULL is legal. */
void ipvs_announcer_lose(struct ipvs_announcer *announcer);

/** IPVS has followed the steering of some virtual servers: judge those that announce. */
void ipvs_announcer_follow(struct ipvs_announcer *announcer, const char *const *names,
                           size_t count);

/** The director is drained, or not any more: judge all. */
void ipvs_announcer_review(struct ipvs_announcer *announcer);

/** The IPVS table has been compared: judge again what may be missing there, or back. */
void ipvs_announcer_compared(struct ipvs_announcer *announcer);

/** Before a part of a commit changes IPVS: withdraw the routes that it ends. */
void ipvs_announcer_before(const struct ipvs_part *part);

/** The same before the part is undone. */
void ipvs_announcer_before_undoing(const struct ipvs_part *part);

/** After a commit, its failure or its undoing: follow running in what the part touches. */
void ipvs_announcer_after(const struct ipvs_part *part);

/** Readiness or maintenance has changed on a member: judge the offers that it concerns. */
void ipvs_announcer_follow_readiness(struct ipvs_announcer *announcer);

/** The keeper of its routes. Borrowed. Any thread, with the keeper's lock. */
struct ipvs_keeper *ipvs_announcer_keeper(struct ipvs_announcer *announcer);

/**
 * What has come of a virtual server's offer. Any thread.
 * @param[out] routes In the kernel.
 * @param[out] cause May be NULL.
 */
enum ipvs_offer_status ipvs_announcer_state(struct ipvs_announcer *announcer, const char *name,
                                            size_t *routes, struct ipvs_offer_cause *cause);

/**
 * A reader has seen a virtual server in the IPVS table. If that contradicts its offer, the
 * announcer reads the table at once, and follows it. Any thread.
 * @param filled The table has its services, with a real server that takes clients.
 * @return Whether it contradicts the offer.
 */
bool ipvs_announcer_seen(struct ipvs_announcer *announcer, const char *name, bool filled);

#endif
