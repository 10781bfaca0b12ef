/*
 * A director's announcer maintains the routes of the virtual servers that have "announce".
 *
 * A route is withdrawn before its service is removed, and added only after IPVS is filled. The
 * announcer follows agent/steering directly, so that it can withdraw routes at once. It also
 * follows the kernel's notifications, to restore routes that others remove. A director without such
 * virtual servers opens no socket here, and follows nothing.
 *
 * Core thread, except that readers may query the state.
 */
#ifndef NORIA_IPVS_ANNOUNCER_H
#define NORIA_IPVS_ANNOUNCER_H

#include <stddef.h>

#include "backends/ipvs/routes/keeper.h"

struct ipvs_announcer;
struct ipvs_engine;
struct ipvs_part;

/** Create an engine's announcer, for ipvs_announcer_end(). Return NULL if out of memory. */
struct ipvs_announcer *ipvs_announcer_begin(struct ipvs_engine *engine);

/**
 * Stop the announcer, which may be NULL, and leave its routes in place. Readers may use it until
 * ipvs_announcer_free().
 */
void ipvs_announcer_end(struct ipvs_announcer *announcer);

/** Free a stopped announcer, when its engine is freed. It may be NULL. Any thread. */
void ipvs_announcer_free(struct ipvs_announcer *announcer);

/** Close the announcer's sockets, since the namespace may have been replaced. NULL is allowed. */
void ipvs_announcer_drop(struct ipvs_announcer *announcer);

/**
 * Add all wanted routes and remove stale ones. Call it once IPVS holds the running configuration.
 */
void ipvs_announcer_reconcile(struct ipvs_announcer *announcer);

/** Withdraw all routes, because the namespace exists but has no IPVS. `announcer` may be NULL. */
void ipvs_announcer_lose(struct ipvs_announcer *announcer);

/** Re-evaluate the routes of the named virtual servers, after IPVS has applied their steering. */
void ipvs_announcer_follow(struct ipvs_announcer *announcer, const char *const *names,
                           size_t count);

/** Re-evaluate all routes, after the director has been drained or resumed. */
void ipvs_announcer_review(struct ipvs_announcer *announcer);

/**
 * Re-evaluate routes whose services may be missing or back, after a drift check of the IPVS table.
 */
void ipvs_announcer_compared(struct ipvs_announcer *announcer);

/** Withdraw the routes that a director's part of a commit ends. Call it before IPVS is changed. */
void ipvs_announcer_before(const struct ipvs_part *part);

/** Like ipvs_announcer_before(), but before the part is rolled back. */
void ipvs_announcer_before_undoing(const struct ipvs_part *part);

/**
 * Align the part's routes with running. Call it after a commit succeeds, fails or is rolled back.
 */
void ipvs_announcer_after(const struct ipvs_part *part);

/** Re-evaluate the affected routes after a member's readiness or maintenance has changed. */
void ipvs_announcer_follow_readiness(struct ipvs_announcer *announcer);

/** Return the keeper, which maintains the kernel's routes. Borrowed. Any thread, under its lock. */
struct ipvs_keeper *ipvs_announcer_keeper(struct ipvs_announcer *announcer);

/**
 * Return the status of a virtual server's route offer. Any thread.
 * @param[out] routes The number of its routes in the kernel.
 * @param[out] cause May be NULL.
 */
enum ipvs_offer_status ipvs_announcer_state(struct ipvs_announcer *announcer, const char *name,
                                            size_t *routes, struct ipvs_offer_cause *cause);

/**
 * Report how a reader has found a virtual server in the IPVS table. If that contradicts the route
 * offer, the announcer rereads the table at once, and adjusts the offer. Any thread.
 * @param filled The table has the server's services, with a real server that takes clients.
 * @return Whether the finding contradicts the offer.
 */
bool ipvs_announcer_seen(struct ipvs_announcer *announcer, const char *name, bool filled);

#endif
