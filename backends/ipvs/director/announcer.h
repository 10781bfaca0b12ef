/*
 * A director's announcer maintains the kernel routes that a routing daemon announces, for the
 * virtual servers that are configured with "announce".
 *
 * A route is withdrawn before its IPVS service is removed, and added only after the service and its
 * real servers are in IPVS. The announcer subscribes directly to check results and operators'
 * overrides (agent/steering), so that it can withdraw routes at once. It also listens to the
 * kernel's notifications, to restore routes that others remove. A director without such virtual
 * servers opens no socket here, and subscribes to nothing.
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

/** Create an engine's announcer, for ipvs_announcer_end(). */
struct ipvs_announcer *ipvs_announcer_begin(struct ipvs_engine *engine);

/**
 * Stop the announcer, and leave its routes in place. Readers may use it until
 * ipvs_announcer_free().
 */
void ipvs_announcer_end(struct ipvs_announcer *announcer);

/** Free a stopped announcer, when its engine is freed. It may be NULL. Any thread. */
void ipvs_announcer_free(struct ipvs_announcer *announcer);

/** Close the announcer's sockets, since the namespace may have been replaced. NULL is allowed. */
void ipvs_announcer_drop(struct ipvs_announcer *announcer);

/**
 * Add all wanted routes and remove stale ones. Call it once the IPVS table matches the running
 * configuration.
 */
void ipvs_announcer_reconcile(struct ipvs_announcer *announcer);

/** Withdraw all routes, because the namespace exists but has no IPVS. `announcer` may be NULL. */
void ipvs_announcer_lose(struct ipvs_announcer *announcer);

/**
 * Re-evaluate the routes of the named virtual servers. Call it after their new check results and
 * operators' overrides have been applied to IPVS.
 */
void ipvs_announcer_follow(struct ipvs_announcer *announcer, const char *const *names,
                           size_t count);

/** Re-evaluate all routes, after the director has been drained or resumed. */
void ipvs_announcer_review(struct ipvs_announcer *announcer);

/**
 * Re-evaluate the routes whose IPVS services may have disappeared or reappeared. Call it after the
 * IPVS table has been compared with the configuration.
 */
void ipvs_announcer_compared(struct ipvs_announcer *announcer);

/**
 * Withdraw the routes that a commit removes from one director. Call it before IPVS is changed.
 * @param part The commit's changes for that director.
 */
void ipvs_announcer_before(const struct ipvs_part *part);

/** Like ipvs_announcer_before(), but for the rollback of the director's changes. */
void ipvs_announcer_before_undoing(const struct ipvs_part *part);

/**
 * Make the routes of the virtual servers in `part` match the running configuration. Call it after a
 * commit has succeeded, has failed or has been rolled back.
 */
void ipvs_announcer_after(const struct ipvs_part *part);

/** Re-evaluate the affected routes after a member's readiness or maintenance has changed. */
void ipvs_announcer_follow_readiness(struct ipvs_announcer *announcer);

/**
 * Return the object that maintains the announcer's routes in the kernel. It is borrowed. Any thread
 * may use it while holding its lock.
 */
struct ipvs_keeper *ipvs_announcer_keeper(struct ipvs_announcer *announcer);

/**
 * Return whether a virtual server's route is offered to the routing daemon, or else why not. Any
 * thread.
 * @param[out] routes The number of its routes in the kernel.
 * @param[out] cause Details about the status. May be NULL.
 */
enum ipvs_offer_status ipvs_announcer_state(struct ipvs_announcer *announcer, const char *name,
                                            size_t *routes, struct ipvs_offer_cause *cause);

/**
 * Report what a thread that reads the state has found in the IPVS table for a virtual server. If
 * that contradicts the status of the server's route, the announcer rereads the table at once, and
 * adds or withdraws the route. Any thread.
 * @param filled The table has the virtual server's services, with a real server that takes clients.
 * @return Whether the finding contradicts the route's status.
 */
bool ipvs_announcer_seen(struct ipvs_announcer *announcer, const char *name, bool filled);

#endif
