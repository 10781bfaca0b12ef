#include "backends/ipvs/routes/admission.h"

#include <uv.h>

#include "agent/readiness/readiness.h"
#include "agent/replica/peers.h"
#include "agent/steering/steering.h"
#include "backends/ipvs/kernel/area.h"
#include "base/milliseconds.h"

#define SECOND UINT64_C(1000000000)

/*
 * The longest wait for check results. With the default timers, detecting a dead server takes 11
 * seconds.
 */
#define LIMIT (20 * SECOND)

/*
 * The longest wait for check results after VRRP has moved the address to this node. It is short,
 * because no client is served until the route is added.
 */
#define LIMIT_AFTER_MOVE (SECOND / 4)

/*
 * When all members get a new virtual server at the same time, they need this long to learn which of
 * them are ready.
 */
#define FIRST_WAIT_MS 3000

bool ipvs_route_is_admitted(struct agent *agent, const struct ipvs_book_route *route,
                            uint64_t since)
{
    const char *lacking = NULL;
    char address[INET6_ADDRSTRLEN];
    /*
     * A route with health checks always waits on the first call, because the checks may not have
     * received the latest commit yet.
     */
    for (const struct ipvs_claim *claim = route->claims; claim; claim = claim->next)
        if (claim->offer->checked &&
            (!steering_check_now(agent, claim->offer->name, since) || !route->awaited_since))
            lacking = claim->offer->name;
    if (lacking && uv_hrtime() - since < (route->moves ? LIMIT_AFTER_MOVE : LIMIT))
        return false;
    if (lacking)
        log_notice(AREA_IPVS, "%s: %s waits no longer for the results of all real servers", lacking,
                   ipvs_routes_text(&route->key, address));
    return true;
}

static bool is_held(const struct ipvs_book_route *route)
{
    return route->held;
}

static bool may_reach_neighbour(const struct ipvs_book_route *route)
{
    return route->held && !route->unannounced_since;
}

static bool has_route(const struct ipvs_offer *offer,
                      bool (*counts)(const struct ipvs_book_route *route))
{
    for (size_t i = offer->count; i-- && offer->status <= IPVS_OFFER_WAITING;)
        if (counts(offer->claims[i].route))
            return true;
    return false;
}

bool ipvs_offer_serves(const struct ipvs_offer *offer)
{
    return has_route(offer, may_reach_neighbour);
}

bool ipvs_offer_tell_serving(struct agent *agent, const struct ipvs_offer *offer)
{
    const bool serves = ipvs_offer_serves(offer);
    readiness_set_serving(agent, SERVICE_ROUTE, offer->name, serves);
    return serves;
}

void ipvs_route_tell_serving(struct agent *agent, const struct ipvs_book_route *route)
{
    for (const struct ipvs_claim *claim = route->claims; claim; claim = claim->next)
        if (may_reach_neighbour(route) && claim->offer->status <= IPVS_OFFER_WAITING)
            readiness_set_serving(agent, SERVICE_ROUTE, claim->offer->name, true);
        else
            ipvs_offer_tell_serving(agent, claim->offer);
}

static enum ipvs_offer_status ask_readiness(struct agent *agent, struct ipvs_offer *offer)
{
    const bool serves = ipvs_offer_tell_serving(agent, offer);
    const enum readiness own = readiness_get(agent, SERVICE_ROUTE, offer->name).readiness;
    if (!offer->asked_since)
        offer->asked_since = milliseconds_now();
    if (!serves && own == READINESS_NOT_YET)
        steering_check_now(agent, offer->name, STEERING_ANY_RESULT);
    /*
     * Do not withdraw a route for lack of readiness if the routing daemon does not export it. Such
     * a route attracts no clients, and must stay so that the fault remains visible.
     */
    if (!serves && has_route(offer, is_held))
        return IPVS_OFFER_OFFERED;
    if (!readiness_allows(agent, SERVICE_ROUTE, offer->name,
                          offer->tracks && ipvs_book_export(offer) != IPVS_EXPORT_NO))
        return IPVS_OFFER_NOT_READY;
    return !serves && own != READINESS_READY &&
                   milliseconds_now() - offer->asked_since < FIRST_WAIT_MS
               ? IPVS_OFFER_WAITING
               : IPVS_OFFER_OFFERED;
}

enum ipvs_offer_status ipvs_offer_by_readiness(struct agent *agent, struct ipvs_offer *offer,
                                               bool known)
{
    const enum ipvs_offer_status status = !replica_in_group(agent) ? IPVS_OFFER_OFFERED
                                          : known                  ? ask_readiness(agent, offer)
                                                                   : IPVS_OFFER_WAITING;
    offer->withheld = status != IPVS_OFFER_OFFERED;
    return status;
}

bool ipvs_route_list_services(const struct ipvs_book_route *route, struct guard_list *list)
{
    bool tracks = false;
    for (const struct ipvs_claim *claim = route->claims; claim; claim = claim->next)
        tracks |= claim->offer->tracks;
    for (const struct ipvs_claim *claim = route->claims; claim && tracks; claim = claim->next)
        if (!route->held || claim->offer->status <= IPVS_OFFER_WAITING)
            guard_list_service(list, SERVICE_ROUTE, claim->offer->name);
    return tracks;
}
