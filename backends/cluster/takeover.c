#include "backends/cluster/takeover.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/judge_resources.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/order_result.h"
#include "backends/cluster/volumes.h"
#include "base/string_match.h"

/* The fail count that pacemaker gives a resource after a failed start. */
#define FATAL_FAIL_COUNT 1000000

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
    if (place && place->fail_count >= FATAL_FAIL_COUNT)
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
        if (bar != TAKEOVER_POSSIBLE && moves_with(facts, resource, own))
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

enum standing_takeover cluster_takeover_find(const struct cluster_facts *facts,
                                             const struct lyd_node *volume)
{
    const struct cluster_state *state = facts->state;
    const struct lyd_node *configured =
        cluster_volumes_find_mover(facts->schema, facts->configuration, leaf_value(volume, "name"));
    if (!configured && !child_node(volume, "cluster-manager"))
        return TAKEOVER_POSSIBLE;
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
    return judge_resources(facts, configured, node->name);
}

void cluster_takeover_publish(struct agent *agent, const struct cluster_facts *facts)
{
    EACH_ENTRY(facts->schema, facts->configuration, CLUSTER_VOLUME, entry)
        standing_set(agent, STANDING_TAKEOVER, leaf_value(entry->node, "name"),
                     (int)cluster_takeover_find(facts, entry->node));
}
