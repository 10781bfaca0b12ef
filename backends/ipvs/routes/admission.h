/*
 * The last step before a route is added: all real servers behind its address are checked at once.
 *
 * A router moves open connections to a director as soon as it learns the route. They survive only
 * if this director has the same real servers as the others. Core thread.
 */
#ifndef NORIA_IPVS_ROUTES_ADMISSION_H
#define NORIA_IPVS_ROUTES_ADMISSION_H

#include "backends/ipvs/routes/book.h"

/** Milliseconds after which a route that waits is to ask again. */
#define IPVS_ADMISSION_POLL_MS 50

/**
 * Whether a route may be added: each real server has a result, or the wait has reached its limit.
 * @param since When the route began to wait, by uv_hrtime().
 */
bool ipvs_route_is_admitted(struct agent *agent, const struct ipvs_book_route *route,
                            uint64_t since);

#endif
