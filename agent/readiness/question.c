/*
 * Decides which virtual servers the members check again before they answer a question.
 */
#include "agent/datastore/lookup.h"
#include "agent/node/vrrp_addresses.h"
#include "agent/readiness/assess.h"
#include "agent/readiness/internal.h"

json_t *services_list_moved(const struct services *services, const json_t *instances)
{
    const struct move_engine *engine = &services->moves.engines[SERVICE_INSTANCE];
    const struct reported_services *all = report_services(services->own, SERVICE_INSTANCE);
    json_t *names = json_array();
    for (size_t i = 0; instances && engine->moves_with && i < all->count; i++)
        if (engine->moves_with(engine->arg, all->list[i]->name, instances))
            json_array_append_new(names, json_string(all->list[i]->name));
    return names;
}

static void add_move(const struct agent *agent, struct texts instances,
                     struct question_scope *scope)
{
    scope->decides_move = true;
    scope->all |= !instances.count;
    for (size_t i = 0; i < instances.count; i++) {
        const struct lyd_node *instance =
            lookup_node(agent->schema, agent->running, INSTANCES, instances.list[i]);
        struct ip_address address;
        EACH_VRRP_ADDRESS(instance, entry)
            if (ip_parse(leaf_value(entry, "address"), &address))
                ip_index_add(&scope->moved, address, instance);
    }
}

void question_scope_find(const struct services *services, struct question_scope *scope)
{
    const struct reports *reports = &services->reports;
    *scope = (struct question_scope){.reports = reports};
    scope->down = reports_join_down(reports, &scope->pool);
    for (size_t i = 0; i < reports->count; i++) {
        const struct report *report = reports->members[i].report;
        if (report && report->claim)
            add_move(services->agent, report->claimed, scope);
        if (report && report->move.confirming)
            add_move(services->agent, report->move.confirmed, scope);
    }
}

void question_scope_clear(struct question_scope *scope)
{
    ip_index_clear(&scope->moved);
    pool_clear(&scope->pool);
}

/* A range or a firewall mark may match any address. */
static bool may_listen_on(const struct ip_index *addresses, const struct lyd_node *target)
{
    struct ip_address address;
    return child_node(target, "firewall-mark") || child_node(target, "last-address") ||
           (ip_parse(leaf_value(target, "address"), &address) && ip_index_find(addresses, address));
}

static bool may_move(const struct question_scope *scope, const struct lyd_node *server)
{
    CHILDREN(server, "member", member)
        if (may_listen_on(&scope->moved, member))
            return true;
    return may_listen_on(&scope->moved, server) ||
           report_gateway(scope->reports->members->report, leaf_value(server, "name"));
}

bool readiness_doubts_server(const struct readiness_question *question,
                             const struct lyd_node *server)
{
    const struct question_scope *scope = question->scope;
    const char *name = leaf_value(server, "name");
    if (scope->all || (scope->decides_move && may_move(scope, server)))
        return true;
    for (size_t i = 0; i < scope->reports->count; i++) {
        const struct report *report = scope->reports->members[i].report;
        if (report_fitness(report, SERVICE_ROUTE, name).readiness == READINESS_NOT ||
            report_fitness(report, SERVICE_ADDRESS, name).readiness == READINESS_NOT)
            return true;
    }
    return faults_have(scope->down, name);
}
