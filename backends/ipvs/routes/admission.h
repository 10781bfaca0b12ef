/*
 * The conditions for adding a route, besides the quorum: the node must be ready (agent/readiness),
 * and all real servers behind the address must just have been checked.
 *
 * A router moves open connections to a director as soon as it learns the route. They survive only
 * if this director has the same real servers as the others. Core thread.
 */
#ifndef NORIA_IPVS_ROUTES_ADMISSION_H
#define NORIA_IPVS_ROUTES_ADMISSION_H

#include "agent/readiness/guard.h"
#include "backends/ipvs/routes/book.h"

/** The milliseconds after which a waiting route is checked again. */
#define IPVS_ADMISSION_POLL_MS 50

/**
 * Return whether a route may be added: each real server has a result, or the wait has timed out.
 * @param since When the route began to wait, in uv_hrtime() time.
 */
bool ipvs_route_is_admitted(struct agent *agent, const struct ipvs_book_route *route,
                            uint64_t since);

/**
 * Apply the node's readiness to an offer that the configuration and the checks allow. Sets
 * offer->withheld.
 * @param known The kernel's routes have been read into the book.
 * @return OFFERED, NOT_READY, or WAITING. After WAITING, call again in IPVS_ADMISSION_POLL_MS.
 */
enum ipvs_offer_status ipvs_offer_by_readiness(struct agent *agent, struct ipvs_offer *offer,
                                               bool known);

/** Report to agent/readiness whether an offer has a route in the kernel, and return that. */
bool ipvs_offer_tell_serving(struct agent *agent, const struct ipvs_offer *offer);

/** Update agent/readiness for all offers of a route that has been added or removed. */
void ipvs_route_tell_serving(struct agent *agent, const struct ipvs_book_route *route);

/**
 * Add a route's services to the list for noria-guard if the route needs guarding, and return
 * whether it does.
 */
bool ipvs_route_list_services(const struct ipvs_book_route *route, struct guard_list *list);

#endif
