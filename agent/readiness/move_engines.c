/*
 * Asks this node's engines for their facts on the services of a planned move.
 */
#include "agent/datastore/lookup.h"
#include "agent/readiness/assess.h"
#include "agent/readiness/internal.h"

/* The value of engine_facts.election_ms for an engine without elections. It covers a check. */
#define RECOVERY_MS 5000

const char *move_find_leader(const struct services *services, enum service_kind kind,
                             const char *name)
{
    const struct agent *agent = services->agent;
    if (kind == SERVICE_ADDRESS)
        return report_gateway(services->own, name);
    if (kind != SERVICE_VOLUME)
        return NULL;
    return leaf_value(lookup_node(agent->schema, agent->running, RESOURCES, name), "vrrp-instance");
}

struct answer move_ask_way(const struct services *services, const struct moved_service *service,
                           bool returns, struct pool *pool)
{
    const struct move_engine *engine = &services->moves.engines[service->kind];
    const struct move_query query = {service->name, returns, services->moves.awake_since};
    struct text what = {0};
    struct answer way =
        engine->watch ? engine->watch(engine->arg, &query, &what) : (struct answer){0};
    way.reason = what.data ? pool_keep(pool, what.data) : "";
    return way;
}

static void ask_engine(const struct services *services, struct moved_service *service, bool returns,
                       struct pool *pool)
{
    const struct move_engine *engine = &services->moves.engines[service->kind];
    const struct agent *agent = services->agent;
    const char *name = service->name;
    struct engine_facts *facts = &service->engine;
    struct text traffic = {0};
    *facts = (struct engine_facts){
        .way.reason = "",
        .leader = move_find_leader(services, service->kind, name),
        .start_ms = engine->start_ms ? engine->start_ms(engine->arg, name) : 0,
        .election_ms = engine->election_ms ? engine->election_ms(engine->arg, name) : RECOVERY_MS,
        .is_recalled = move_wants_back(services->moves.record, service->kind, name),
        .tracks_program = engine->tracks_program && engine->tracks_program(engine->arg, name),
        .gives_way = engine->gives_way && engine->gives_way(engine->arg, name),
        .fails_alone = engine->would_fail && engine->would_fail(engine->arg, name, false),
        .fails_beside_master = engine->would_fail && engine->would_fail(engine->arg, name, true)};
    if (service->kind == SERVICE_VOLUME)
        facts->service_count =
            lookup_count(lookup_node(agent->schema, agent->running, RESOURCES, name), "service");
    if (moved_is_ordered_away(services->own, service) != returns)
        facts->way = move_ask_way(services, service, returns, pool);
    if (!returns && engine->drains && engine->drains(engine->arg, name, &traffic))
        facts->traffic = pool_keep(pool, text_take(&traffic));
}

json_t *move_ask_starts(const struct services *services)
{
    const struct move_engine *engine = &services->moves.engines[SERVICE_RESOURCE];
    return engine->starts ? engine->starts(engine->arg) : json_object();
}

/* A patch that has broken the node's own service must not end as a success. */
static const char *find_return_obstacle(const struct services *services)
{
    for (const struct readiness_follower *at = services->followers; at; at = at->next) {
        const char *obstacle = at->find_return_obstacle ? at->find_return_obstacle(at->arg) : NULL;
        if (obstacle)
            return obstacle;
    }
    return !move_has(services->moves.record, "were-down") && services_are_own_servers_down(services)
               ? "all real servers on this member are down"
               : NULL;
}

static bool serves_in_place(const struct services *services)
{
    for (const struct readiness_follower *at = services->followers; at; at = at->next)
        if (at->serves_in_place && at->serves_in_place(at->arg))
            return true;
    return false;
}

struct move_facts move_gather_facts(struct services *services, int64_t now, struct pool *pool)
{
    struct services_moves *moves = &services->moves;
    const bool returns = move_is(moves->record, "kind", MOVE_TAKE_BACK);
    for (size_t i = 0; i < moves->count; i++)
        ask_engine(services, &moves->services[i], returns, pool);
    return (struct move_facts){.reports = &services->reports,
                               .services = moves->services,
                               .count = moves->count,
                               .now = now,
                               .returns = returns,
                               .undoes = json_object_get(moves->record, "undoes"),
                               .forced = move_has(moves->record, "forced"),
                               .arrived = move_has(moves->record, "arrived"),
                               .rebooted = moves->clocks.rebooted,
                               .serves_in_place = serves_in_place(services),
                               .spare = services_find_spare_servers(services, pool),
                               .obstacle = returns ? find_return_obstacle(services) : NULL,
                               .waited = moves->clocks.waited};
}
