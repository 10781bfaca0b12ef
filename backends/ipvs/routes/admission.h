/*
 * What a route needs beside a quorum: the node is ready (agent/readiness), and all real servers
 * behind the address have just been checked.
 *
 * A router moves open connections to a director as soon as it learns the route. They survive only
 * if this director has the same real servers as the others. Core thread.
 */
#ifndef NORIA_IPVS_ROUTES_ADMISSION_H
#define NORIA_IPVS_ROUTES_ADMISSION_H

#include "agent/readiness/guard.h"
#include "backends/ipvs/routes/book.h"

/** Milliseconds after which a route that waits is to ask again. */
#define IPVS_ADMISSION_POLL_MS 50

/**
 * Whether a route may be added: each real server has a result, or the wait has reached its limit.
 * @param since When the route began to wait, by uv_hrtime().
 */
bool ipvs_route_is_admitted(struct agent *agent, const struct ipvs_book_route *route,
                            uint64_t since);

/**
 * Ask readiness about an offer that the configuration and the checks allow. Sets offer->withheld.
 * @param known The book says which routes the kernel has.
 * @return OFFERED, NOT_READY, or WAITING: ask again after IPVS_ADMISSION_POLL_MS.
 */
enum ipvs_offer_status ipvs_offer_by_readiness(struct agent *agent, struct ipvs_offer *offer,
                                               bool known);

/** Tell readiness whether an offer has a route in the kernel. @return Whether it has. */
bool ipvs_offer_tell_serving(struct agent *agent, const struct ipvs_offer *offer);

/** The same for the offers of a route that has come or gone. */
void ipvs_route_tell_serving(struct agent *agent, const struct ipvs_book_route *route);

/** Name the services of a route to a guard, if the route needs one. @return Whether it does. */
bool ipvs_route_list_services(const struct ipvs_book_route *route, struct guard_list *list);

#endif
