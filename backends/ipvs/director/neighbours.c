#include "backends/ipvs/director/neighbours.h"

#include "agent/readiness/move.h"
#include "agent/replica/peers.h"
#include "backends/ipvs/addresses/holders.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/routes/admission.h"
#include "base/milliseconds.h"

#define KEY_FORMAT "%s routes"

/* As long as the outage clock of agent/readiness waits. */
#define CRITICAL_MS 10000

/* What the other members say of the route to one address. */
struct others {
    unsigned count;     /* How many have the route, and know its export. */
    bool are_all;       /* No further member serves the virtual server. */
    json_t *neighbours; /* An object with a key for each neighbour that gets the route. Owned. */
};

static struct others ask_others(struct ipvs_engine *engine, const struct ipvs_claim *claim)
{
    char address[INET6_ADDRSTRLEN];
    AUTO_FREE char *key = xformat(KEY_FORMAT, engine->name);
    json_auto_t *lists = ipvs_holders_collect(engine->directors->holders, key,
                                              ipvs_routes_text(&claim->route->key, address));
    struct others others = {(unsigned)json_array_size(lists), .neighbours = json_object()};
    others.are_all =
        others.count >=
        readiness_peers(engine->backend->agent, SERVICE_ROUTE, claim->offer->name).serving;
    for (size_t i = 0; i < others.count; i++) {
        const json_t *list = json_array_get(lists, i);
        for (size_t k = 0; k < json_array_size(list); k++)
            json_object_set(others.neighbours, json_string_value(json_array_get(list, k)),
                            json_true());
    }
    return others;
}

static json_t *list_neighbours(const struct ipvs_keeper *keeper,
                               const struct ipvs_book_route *route)
{
    json_t *list = json_array();
    for (size_t i = 0; keeper->routing && i < keeper->routing->exports.count; i++)
        if (route->sessions >> i & 1)
            json_array_append_new(
                list, json_string(ipvs_session_peer(&keeper->routing->exports.sessions[i])));
    return list;
}

/* In a group, agent/readiness reports a virtual server of which no address is announced. */
static bool is_abandoned(struct ipvs_engine *engine, const struct ipvs_book_route *route)
{
    if (!route->unannounced_since || milliseconds_now() - route->unannounced_since < CRITICAL_MS)
        return false;
    const struct ipvs_claim *claim = route->claims;
    while (claim && !ipvs_offer_serves(claim->offer))
        claim = claim->next;
    if (!claim)
        return !replica_in_group(engine->backend->agent);
    const struct others others = ask_others(engine, claim);
    json_auto_t *neighbours = others.neighbours;
    return others.are_all && !json_object_size(neighbours);
}

void ipvs_neighbours_review(struct ipvs_engine *engine)
{
    struct ipvs_keeper *keeper = ipvs_announcer_keeper(engine->announcer);
    AUTO_FREE char *key = xformat(KEY_FORMAT, engine->name);
    json_t *routes = json_object();
    IPVS_EACH_ROUTE(&keeper->book, route) {
        char address[INET6_ADDRSTRLEN];
        route->abandoned = is_abandoned(engine, route);
        if (route->export == IPVS_EXPORT_YES || (route->held && route->unannounced_since))
            json_object_set_new(routes, ipvs_routes_text(&route->key, address),
                                list_neighbours(keeper, route));
    }
    ipvs_holders_tell(engine->directors->holders, key, routes);
}

/* An address that only one member has at a time, as with VRRP, takes its route along. */
static void add_losses(struct ipvs_engine *engine, const struct ipvs_claim *claim, json_t *losses)
{
    char address[INET6_ADDRSTRLEN];
    const struct others others = ask_others(engine, claim);
    json_auto_t *theirs = others.neighbours;
    json_auto_t *own = list_neighbours(ipvs_announcer_keeper(engine->announcer), claim->route);
    for (size_t i = 0; others.count && others.are_all && i < json_array_size(own); i++) {
        const char *neighbour = json_string_value(json_array_get(own, i));
        if (json_object_get(theirs, neighbour))
            continue;
        AUTO_FREE char *text =
            xformat("The move takes the last route to %s from the neighbour %s. No other member "
                    "announces it there: see 'noria diagnose %s' on each member.",
                    ipvs_routes_text(&claim->route->key, address), neighbour, claim->offer->name);
        move_add_loss(losses, SERVICE_ROUTE, claim->offer->name, text);
    }
}

void ipvs_neighbours_add_losses(struct ipvs_engine *engine, json_t *losses)
{
    IPVS_EACH_ROUTE(&ipvs_announcer_keeper(engine->announcer)->book, route)
        if (route->export == IPVS_EXPORT_YES && route->claims)
            add_losses(engine, route->claims, losses);
}
