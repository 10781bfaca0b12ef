/*
 * Decides when a route for the routing daemon may be added. Besides the quorum of real servers, two
 * conditions apply: the node must be ready (agent/readiness), and all real servers behind the
 * address must have fresh check results.
 *
 * The reason is that a router moves open connections to a director as soon as it learns the route.
 * The connections survive only if this director has the same real servers as the other directors.
 * Core thread.
 */
#ifndef NORIA_IPVS_ROUTES_ADMISSION_H
#define NORIA_IPVS_ROUTES_ADMISSION_H

#include "agent/readiness/guard.h"
#include "backends/ipvs/routes/book.h"

/** The milliseconds after which a waiting route is checked again. */
#define IPVS_ADMISSION_POLL_MS 50

/**
 * Return whether a route may be added: each real server has a fresh check result, or the wait has
 * timed out.
 * @param since When the route began to wait, in uv_hrtime() time.
 */
bool ipvs_route_is_admitted(struct agent *agent, const struct ipvs_book_route *route,
                            uint64_t since);

/**
 * Decide whether this node is ready to announce a virtual server's routes. Call it once the
 * configuration and the health checks allow the announcement. Sets offer->withheld.
 * @param known True if the existing routes have been read from the kernel.
 * @return OFFERED, NOT_READY, or WAITING. After WAITING, call again in IPVS_ADMISSION_POLL_MS.
 */
enum ipvs_offer_status ipvs_offer_by_readiness(struct agent *agent, struct ipvs_offer *offer,
                                               bool known);

/**
 * Return whether the kernel has a route for the virtual server `offer` that may reach a neighbour.
 * A route whose export is unknown counts.
 */
bool ipvs_offer_serves(const struct ipvs_offer *offer);

/** Report the result of ipvs_offer_serves() to agent/readiness, and return it. */
bool ipvs_offer_tell_serving(struct agent *agent, const struct ipvs_offer *offer);

/**
 * After a change of a route or of its export, report to agent/readiness whether each virtual server
 * that uses the route is served.
 */
void ipvs_route_tell_serving(struct agent *agent, const struct ipvs_book_route *route);

/**
 * Return whether noria-guard must remove a route if the agent dies or hangs. If so, add the virtual
 * servers that use the route to the guard's `list`. A route that is not in the kernel counts too,
 * because the agent may die just after it has added the route.
 */
bool ipvs_route_list_services(const struct ipvs_book_route *route, struct guard_list *list);

#endif
