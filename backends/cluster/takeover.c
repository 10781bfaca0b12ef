#include "backends/cluster/takeover.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/report_format.h"
#include "backends/cluster/judge_resources.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/order_result.h"
#include "backends/cluster/volumes.h"
#include "base/string_match.h"

/* Return whether a name means a resource, or the group or clone around it. */
static bool is_named(const struct cluster_resource *resource, const char *name)
{
    return name && cluster_is_of_target(resource, name);
}

/* Return whether a resource is in the group of the volume's resource, or is colocated with it. */
static bool moves_with(const struct cluster_facts *facts, const struct cluster_resource *resource,
                       const struct cluster_resource *own)
{
    if (resource == own || is_named(resource, own->member_of))
        return true;
    EACH_ENTRY(facts->schema, facts->configuration, CLUSTER_TOP "/colocation", entry)
        if (is_named(resource, leaf_value(entry->node, "resource")) &&
            is_named(own, leaf_value(entry->node, "with")) &&
            cluster_constraint_is_mandatory(entry->node))
            return true;
    return false;
}

static enum standing_takeover find_bar(const struct cluster_state *state,
                                       const struct cluster_resource *resource, const char *node)
{
    const struct cluster_place *place = cluster_place_find(resource, node);
    enum standing_takeover found = TAKEOVER_POSSIBLE;
    if (place && cluster_place_has_failed_out(place))
        return TAKEOVER_FAILED;
    for (size_t i = 0; i < state->ban_count && found != TAKEOVER_OUTDATED; i++)
        if (!strcmp(state->bans[i].node, node) && is_named(resource, state->bans[i].resource))
            found = state->bans[i].by_drbd ? TAKEOVER_OUTDATED : TAKEOVER_BANNED;
    return found;
}

/* @param needs_instance The resource is a promotable clone. */
static enum standing_takeover judge_resource(const struct cluster_facts *facts,
                                             const struct cluster_resource *own, const char *node,
                                             bool needs_instance)
{
    const struct cluster_state *state = facts->state;
    const struct cluster_place *place = cluster_place_find(own, node);
    if (own->disabled || own->demoted || !own->managed || state->stops_all ||
        state->maintenance == CLUSTER_YES)
        return TAKEOVER_UNMANAGED;
    for (size_t i = 0; i < state->resource_count; i++) {
        const struct cluster_resource *resource = &state->resources[i];
        const enum standing_takeover bar = find_bar(state, resource, node);
        if (bar != TAKEOVER_POSSIBLE &&
            (moves_with(facts, resource, own) || moves_with(facts, own, resource)))
            return bar;
    }
    if (!needs_instance || (place && place->state > CLUSTER_RESOURCE_STARTING))
        return TAKEOVER_POSSIBLE;
    return place && place->fail_count ? TAKEOVER_FAILED : TAKEOVER_NO_INSTANCE;
}

/*
 * The cluster's state lacks parameters. So if this node's configuration has no resource for the
 * volume, each resource of ocf:noria:volume that it does not know may be the one.
 */
static enum standing_takeover judge_resources(const struct cluster_facts *facts,
                                              const struct lyd_node *configured, const char *node)
{
    enum standing_takeover found = TAKEOVER_NO_RESOURCE;
    for (size_t i = 0; i < facts->state->resource_count; i++) {
        const struct cluster_resource *resource = &facts->state->resources[i];
        if (configured ? strcmp(resource->name, leaf_value(configured, "name")) != 0
                       : !same_string(resource->agent, CLUSTER_VOLUME_AGENT) ||
                             cluster_volumes_find_resource(facts->schema, facts->configuration,
                                                           resource->name))
            continue;
        found = judge_resource(facts, resource, node,
                               configured ? leaf_flag(lyd_parent(configured), "promotable")
                                          : resource->instances > 1);
        if (found != TAKEOVER_POSSIBLE)
            break;
    }
    return found;
}

/* Return what keeps every resource off this node. */
static enum standing_takeover judge_node(const struct cluster_facts *facts)
{
    const struct cluster_state *state = facts->state;
    if (state && (!cluster_state_runs(state) || state->manager == CLUSTER_SERVICE_STOPPED))
        return TAKEOVER_STOPPED;
    if (!state || state->manager == CLUSTER_SERVICE_UNKNOWN)
        return TAKEOVER_UNKNOWN;
    const struct cluster_node *node = cluster_node_local(state);
    if (node && node->unfit)
        return TAKEOVER_FAILED;
    if (node && (node->state == CLUSTER_NODE_STANDBY || node->state == CLUSTER_NODE_MAINTENANCE))
        return TAKEOVER_RESTING;
    if (!node || node->state != CLUSTER_NODE_ONLINE || node->leaving ||
        state->quorate == CLUSTER_NO || (facts->elects && !state->coordinator))
        return TAKEOVER_JOINING;
    if (state->device_state && strcmp(state->device_state, "voting") != 0 &&
        state->votes_total <= state->votes_needed)
        return TAKEOVER_NO_VOTE;
    return TAKEOVER_POSSIBLE;
}

enum standing_takeover cluster_takeover_find(const struct cluster_facts *facts,
                                             const struct lyd_node *volume)
{
    const struct lyd_node *configured =
        cluster_volumes_find_mover(facts->schema, facts->configuration, leaf_value(volume, "name"));
    if (!configured && !child_node(volume, "cluster-manager"))
        return TAKEOVER_POSSIBLE;
    const enum standing_takeover found = judge_node(facts);
    return found != TAKEOVER_POSSIBLE
               ? found
               : judge_resources(facts, configured, cluster_node_local(facts->state)->name);
}

void cluster_takeover_publish(struct agent *agent, const struct cluster_facts *facts)
{
    const bool has_stopped = facts->state && !facts->committing &&
                             judge_resources(facts, NULL, "") == TAKEOVER_NO_RESOURCE;
    EACH_ENTRY(facts->schema, facts->configuration, CLUSTER_VOLUME, entry) {
        const char *name = leaf_value(entry->node, "name");
        standing_set(agent, STANDING_TAKEOVER, name,
                     (int)cluster_takeover_find(facts, entry->node));
        if (has_stopped)
            standing_set(agent, STANDING_RETURNED, name, 0);
    }
}

/* The readiness for the cluster's resources. */

/* A reason with READINESS_READY is an operator's order. */
static const struct {
    enum readiness readiness;
    const char *reason;
} obstacles[] = {
    [TAKEOVER_UNKNOWN] = {READINESS_NOT_YET, "The state of the cluster is unknown."},
    [TAKEOVER_STOPPED] = {READINESS_NOT, "The cluster manager does not run."},
    [TAKEOVER_JOINING] = {READINESS_NOT_YET, "The node has not joined a cluster with quorum."},
    [TAKEOVER_NO_INSTANCE] = {READINESS_NOT_YET, "The resource is starting."},
    [TAKEOVER_FAILED] = {READINESS_NOT, "A failure keeps it off the node: see 'noria cluster'."},
    [TAKEOVER_OUTDATED] = {READINESS_NOT_YET, "DRBD has banned the node until it has caught up."},
    [TAKEOVER_RESTING] = {READINESS_READY, "The node is in standby or maintenance of the cluster."},
    [TAKEOVER_UNMANAGED] = {READINESS_READY, "The resource is stopped or unmanaged."},
    [TAKEOVER_BANNED] = {READINESS_READY, "A ban or a location keeps the resource off the node."},
};

static bool is_allowed(const struct cluster_facts *facts, const struct cluster_resource *own,
                       const char *node)
{
    const struct cluster_state *state = facts->state;
    for (size_t i = 0; i < state->ban_count; i++) {
        const struct cluster_ban *ban = &state->bans[i];
        if (ban->ordered || ban->by_drbd || strcmp(ban->node, node) != 0)
            continue;
        for (size_t k = 0; k < state->resource_count; k++)
            if (is_named(&state->resources[k], ban->resource) &&
                moves_with(facts, own, &state->resources[k]))
                return false;
    }
    return true;
}

/*
 * Whether the constraints are known to let a resource move. The state does not show where an opt-in
 * cluster allows a resource. An instance of a unique clone, such as "db:1", may find no room.
 */
static bool can_move(const struct cluster_facts *facts, const struct cluster_resource *resource)
{
    size_t allowed = 0;
    for (size_t i = 0; i < facts->state->node_count; i++)
        allowed += is_allowed(facts, resource, facts->state->nodes[i].name);
    return allowed > 1 && !facts->state->opt_in && !(facts->elects && strchr(resource->name, ':'));
}

static void report_resource(const struct cluster_facts *facts, const char *name, json_t *parts)
{
    const struct cluster_resource *resource = cluster_resource_find(facts->state, name);
    const struct cluster_node *node = cluster_node_local(facts->state);
    enum standing_takeover found = judge_node(facts);
    if (found != TAKEOVER_STOPPED && (facts->outsiders || (resource && !can_move(facts, resource))))
        return;
    const struct cluster_place *place =
        resource && node ? cluster_place_find(resource, node->name) : NULL;
    const enum cluster_resource_state state = place ? place->state : CLUSTER_RESOURCE_STOPPED;
    /* The report's duty already tells of a standby for the member's maintenance. */
    if (found == TAKEOVER_NO_VOTE || (found == TAKEOVER_RESTING && cluster_node_rests(facts, node)))
        found = TAKEOVER_POSSIBLE;
    if (found == TAKEOVER_POSSIBLE && resource && node)
        found = judge_resource(facts, resource, node->name, false);
    if (found == TAKEOVER_POSSIBLE && state == CLUSTER_RESOURCE_STARTING)
        found = TAKEOVER_NO_INSTANCE;
    const enum readiness readiness = obstacles[found].readiness;
    const char *reason = obstacles[found].reason;
    json_object_set_new(json_object_get(parts, REPORT_FITNESS), name,
                        json_pack("[is*]", (int)readiness, readiness ? reason : NULL));
    if (reason)
        json_object_set_new(json_object_get(parts, readiness ? REPORT_CAUSES : REPORT_ORDERS), name,
                            readiness ? json_integer(found) : json_string(reason));
    /* Like a volume's new primary, a node that starts a resource serves, but is not ready yet. */
    if (state == CLUSTER_RESOURCE_STARTED || state == CLUSTER_RESOURCE_PROMOTED ||
        state == CLUSTER_RESOURCE_STARTING)
        json_object_set_new(json_object_get(parts, REPORT_SERVING), name, json_true());
}

json_t *cluster_takeover_report(const struct cluster_facts *facts)
{
    json_t *sight, *parts = json_pack("{s{} s{} s{} s{}}", REPORT_FITNESS, REPORT_CAUSES,
                                      REPORT_ORDERS, REPORT_SERVING);
    const char *name;
    json_object_foreach(facts->sights, name, sight)
    {
        report_resource(facts, name, parts);
    }
    return parts;
}
