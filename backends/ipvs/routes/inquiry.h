/*
 * Queries a director's routing daemon: whether it runs, which sessions it has, and which of the
 * agent's routes it exports. Each query, called an inquiry, runs on its own thread.
 *
 * Core thread. Other threads take the lock of struct ipvs_keeper to read the results.
 */
#ifndef NORIA_IPVS_ROUTES_INQUIRY_H
#define NORIA_IPVS_ROUTES_INQUIRY_H

#include "backends/ipvs/routes/keeper.h"
#include "base/namespace.h"

/**
 * Start a query of the routing daemon if one is due. The results are stored in keeper->routing and
 * in each route's `export` field, and are passed to the callback keeper->owner.observed.
 * @param wanted The value of the leaf routing-daemon, or NULL.
 */
void ipvs_inquiry_begin(struct ipvs_keeper *keeper, const char *wanted,
                        const struct namespace_id *namespace);

/**
 * Return whether a question of readiness should wait for another query. It does not wait for a
 * daemon that gives no answer, or whose route list is too long to ask for again so soon.
 * @param age_ms How long ago the question was asked.
 */
bool ipvs_inquiry_is_due(const struct ipvs_keeper *keeper, int64_t age_ms);

/** Cancel the running query, if any, and discard its result. Blocks for at most 50 ms. */
void ipvs_inquiry_cancel(struct ipvs_keeper *keeper);

#endif
