#include "agent/readiness/cover.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/readiness/assess.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define DIRECTORS "/noria-director:directors/director"

/* The format for sscanf() that reads the name of a list entry. */
#define NAME "[name='%255[^']"

/*
 * Whether a fault only says that this node could not serve, or not in full. Other faults, such as
 * two masters or a stray address, also harm the clients of another member.
 */
static bool harms_only_own_clients(const struct condition_kind *kind)
{
    return kind->local || kind->readiness == READINESS_NOT;
}

static bool is_in_maintenance(const struct cover_facts *facts)
{
    return report_duty(facts->reports->members->report) == DUTY_MAINTENANCE;
}

static bool serves_well(const struct report *report, enum service_kind kind, const char *name)
{
    const struct service_state state = report_fitness(report, kind, name);
    return state.serves && state.readiness < READINESS_NOT &&
           !report_service(report, kind, name)->outage;
}

static bool covers_service(const struct cover_facts *facts, enum service_kind kind,
                           const char *name)
{
    const struct reports *reports = facts->reports;
    bool served = serves_well(facts->departed, kind, name);
    bool unheard = reports->away || reports->count == 1;
    for (size_t i = 0; i < reports->count; i++) {
        const struct report *report = reports->members[i].report;
        const bool serves = report_fitness(report, kind, name).serves;
        if (serves && (i == 0 || !serves_well(report, kind, name)))
            return false;
        served |= serves;
        unheard |= !report;
    }
    return served || (unheard && facts->meeting);
}

/*
 * Whether clients come to an address only by services that are covered.
 * @param target The virtual server itself, or an entry of its list "member".
 */
static bool covers_target(const struct cover_facts *facts, const struct lyd_node *server,
                          const struct lyd_node *target)
{
    bool moves = assess_kind_of_server(server) != SERVICE_KINDS;
    if (strcmp(leaf_value_or(server, "director", "main"), "main") != 0)
        return moves;
    EACH_ENTRY(facts->schema, facts->running, INSTANCES, entry) {
        if (!assess_is_reached_by(target, entry->node) || !leaf_flag(entry->node, "enabled"))
            continue;
        if (!covers_service(facts, SERVICE_INSTANCE, leaf_value(entry->node, "name")))
            return false;
        moves = true;
    }
    return moves;
}

static bool covers_gateways(const struct cover_facts *facts, const char *server)
{
    const struct texts instances = report_gateways(facts->reports->members->report, server);
    for (size_t i = 0; i < instances.count; i++)
        if (!covers_service(facts, SERVICE_INSTANCE, instances.list[i]))
            return false;
    return true;
}

static enum outcome pass_real_server(const struct entry *row, void *unused)
{
    return strstr(leaf_value(row->node, "path"), "/real-server[") ? DONE : REFUSED;
}

/* Whether all members have the same virtual server, apart from its real servers. */
static bool is_on_all_members(const struct cover_facts *facts, const char *name)
{
    const struct entry *entry = lookup_entry(facts->schema, facts->configured, SERVERS, name);
    return entry && member_rows_each(facts->schema, facts->configured, entry, pass_real_server,
                                     NULL) == DONE;
}

static bool covers_server(const struct cover_facts *facts, const struct lyd_node *server)
{
    /* A standby that is also a real server gets clients, until a maintenance drains it. */
    if (!server || (leaf_flag(server, "local-real-server") && !is_in_maintenance(facts)))
        return false;
    const char *name = leaf_value(server, "name");
    const enum service_kind kind = assess_kind_of_server(server);
    /* The master of a VRRP instance does not report which virtual servers it has. */
    if (kind == SERVICE_KINDS && !is_on_all_members(facts, name))
        return false;
    if (kind != SERVICE_KINDS &&
        (!covers_service(facts, kind, name) || !covers_gateways(facts, name)))
        return false;
    CHILDREN(server, "member", member)
        if (!covers_target(facts, server, member))
            return false;
    return child_node(server, "member") || covers_target(facts, server, server);
}

static bool covers_director(const struct cover_facts *facts, const char *name)
{
    bool any = false;
    EACH_ENTRY(facts->schema, facts->running, SERVERS, entry) {
        if (strcmp(leaf_value_or(entry->node, "director", "main"), name) != 0 ||
            leaf_is(entry->node, "enabled", "false"))
            continue;
        if (!covers_server(facts, entry->node))
            return false;
        any = true;
    }
    return any;
}

static bool covers_resource(const struct cover_facts *facts, const char *resource)
{
    char name[256];
    if (sscanf(resource, SERVERS NAME, name) == 1)
        return covers_server(facts, lookup_node(facts->schema, facts->running, SERVERS, name));
    if (sscanf(resource, DIRECTORS NAME, name) == 1)
        return covers_director(facts, name);
    return sscanf(resource, INSTANCES NAME, name) == 1 &&
           covers_service(facts, SERVICE_INSTANCE, name);
}

enum cover cover_find(const struct cover_facts *facts, const struct condition *condition)
{
    const bool note = condition->kind->nature == CONDITION_FAULT && is_in_maintenance(facts);
    if ((!note && !condition_is_critical(condition)) || !harms_only_own_clients(condition->kind) ||
        !covers_resource(facts, condition->resource))
        return COVER_NONE;
    return note ? COVER_NOTE : COVER_WARNING;
}
