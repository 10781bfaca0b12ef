#include "backends/cluster/takeover.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/report_format.h"
#include "backends/cluster/judge_resources.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/order_result.h"
#include "backends/cluster/volumes.h"
#include "base/string_match.h"
#include "base/text.h"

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

/* Return the sum of the configured scores that draw a resource to a node, or -1 if none does. */
static long find_preference(const struct cluster_facts *facts,
                            const struct cluster_resource *resource, const char *node)
{
    long sum = -1;
    EACH_ENTRY(facts->schema, facts->configuration, CLUSTER_TOP "/location", entry) {
        const char *score = leaf_value(entry->node, "score");
        if (leaf_is(entry->node, "node", node) && *score != '-' &&
            is_named(resource, leaf_value(entry->node, "resource")))
            sum = MAX(sum, 0) +
                  (ends_with(score, "INFINITY") ? CLUSTER_INFINITY : strtol(score, NULL, 10));
    }
    return sum;
}

/* A standby stops the clones that set the attributes of rules, so its rules tell nothing. */
static bool bars(const struct cluster_facts *facts, const struct cluster_ban *ban,
                 const struct cluster_resource *resource, const char *node)
{
    if (strcmp(ban->node, node) != 0 || !is_named(resource, ban->resource))
        return false;
    const struct cluster_node *host = cluster_node_find(facts->state, node);
    if (ban->by_rule && host && host->state == CLUSTER_NODE_STANDBY)
        return false;
    return ban->score <= -CLUSTER_INFINITY ||
           ban->score + find_preference(facts, resource, node) < 0;
}

/* @param[out] fault Gets a sentence for a fault that 'noria cluster' does not show. */
static enum standing_takeover find_bar(const struct cluster_facts *facts,
                                       const struct cluster_resource *resource, const char *node,
                                       struct text *fault)
{
    const struct cluster_state *state = facts->state;
    const struct cluster_place *place = cluster_place_find(resource, node);
    enum standing_takeover found = TAKEOVER_POSSIBLE;
    bool by_rule = true;
    if (place && place->lack)
        text_printf(fault, "%s lacks %s. Repair that, and call the resource's cleanup.",
                    resource->name, place->lack);
    if (place && (place->lack || cluster_place_has_failed_out(place)))
        return TAKEOVER_FAILED;
    for (size_t i = 0; i < state->ban_count && found != TAKEOVER_OUTDATED; i++) {
        if (!bars(facts, &state->bans[i], resource, node))
            continue;
        found = state->bans[i].by_drbd ? TAKEOVER_OUTDATED : TAKEOVER_BANNED;
        by_rule &= state->bans[i].by_rule;
    }
    if (found == TAKEOVER_BANNED && by_rule)
        text_printf(fault, "A location's rule keeps %s off the node at present.", resource->name);
    return found;
}

/*
 * @param needs_instance The resource is a promotable clone.
 * @param[out] fault See find_bar().
 */
static enum standing_takeover judge_resource(const struct cluster_facts *facts,
                                             const struct cluster_resource *own, const char *node,
                                             bool needs_instance, struct text *fault)
{
    const struct cluster_state *state = facts->state;
    const struct cluster_place *place = cluster_place_find(own, node);
    if (own->disabled || own->demoted || !own->managed || state->stops_all ||
        state->maintenance == CLUSTER_YES)
        return TAKEOVER_UNMANAGED;
    for (size_t i = 0; i < state->resource_count; i++) {
        const struct cluster_resource *resource = &state->resources[i];
        const enum standing_takeover bar = find_bar(facts, resource, node, fault);
        if (bar != TAKEOVER_POSSIBLE &&
            (moves_with(facts, resource, own) || moves_with(facts, own, resource)))
            return bar;
        text_free(fault);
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
    CLEANUP(text_free) struct text fault = {0};
    for (size_t i = 0; i < facts->state->resource_count; i++) {
        const struct cluster_resource *resource = &facts->state->resources[i];
        if (configured ? strcmp(resource->name, leaf_value(configured, "name")) != 0
                       : !same_string(resource->agent, CLUSTER_VOLUME_AGENT) ||
                             cluster_volumes_find_resource(facts->schema, facts->configuration,
                                                           resource->name))
            continue;
        found = judge_resource(facts, resource, node,
                               configured ? leaf_flag(lyd_parent(configured), "promotable")
                                          : resource->instances > 1,
                               &fault);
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

/* Whether the lasting constraints let a resource run on a node. */
static enum cluster_truth is_allowed(const struct cluster_facts *facts,
                                     const struct cluster_resource *own, const char *node)
{
    const struct cluster_state *state = facts->state;
    for (size_t i = 0; i < state->ban_count; i++) {
        const struct cluster_ban *ban = &state->bans[i];
        if (ban->ordered || ban->by_drbd || ban->by_rule || strcmp(ban->node, node) != 0)
            continue;
        for (size_t k = 0; k < state->resource_count; k++)
            if (bars(facts, ban, &state->resources[k], node) &&
                moves_with(facts, own, &state->resources[k]))
                return CLUSTER_NO;
    }
    /* The state does not show where an opt-in cluster allows a resource. */
    return state->opt_in && find_preference(facts, own, node) < 0 ? CLUSTER_UNTOLD : CLUSTER_YES;
}

/*
 * Whether the lasting constraints let a resource leave a node. A bundle's replica, or an instance
 * of a unique clone such as "db:1", may find no room. A remote node may be a bundle's container.
 */
static enum cluster_truth can_leave(const struct cluster_facts *facts,
                                    const struct cluster_resource *resource,
                                    const struct cluster_node *from)
{
    const struct cluster_state *state = facts->state;
    enum cluster_truth found = CLUSTER_NO;
    if (resource->replica || (facts->elects && strchr(resource->name, ':')))
        return CLUSTER_UNTOLD;
    for (const struct cluster_node *to = state->nodes; to < state->nodes + state->node_count;
         to++) {
        const enum cluster_truth allowed =
            to == from ? CLUSTER_NO : is_allowed(facts, resource, to->name);
        if (allowed == CLUSTER_YES && !to->remote)
            return CLUSTER_YES;
        found = allowed == CLUSTER_NO ? found : CLUSTER_UNTOLD;
    }
    return found;
}

/* Like a volume's new primary, a node that starts a resource serves, but is not ready yet. */
static bool is_serving(const struct cluster_place *place)
{
    return place &&
           (place->state == CLUSTER_RESOURCE_STARTED || place->state == CLUSTER_RESOURCE_PROMOTED ||
            place->state == CLUSTER_RESOURCE_STARTING);
}

static void report_loss(const struct cluster_facts *facts, const struct cluster_resource *resource,
                        const struct cluster_node *node, json_t *parts)
{
    const enum cluster_truth leaves = can_leave(facts, resource, node);
    if (leaves == CLUSTER_YES)
        return;
    json_t *text = json_sprintf(
        leaves == CLUSTER_NO
            ? "The cluster resource %s will stop, since it may run on no other node."
            : "The cluster resource %s may stop, since no other node is known to take it.",
        resource->name);
    json_object_set_new(json_object_get(parts, REPORT_LOSSES), resource->name,
                        json_pack("[o]", text));
}

static void report_resource(const struct cluster_facts *facts, const char *name, json_t *parts)
{
    const struct cluster_resource *resource = cluster_resource_find(facts->state, name);
    const struct cluster_node *node = cluster_node_local(facts->state);
    const bool is_known = resource && node;
    const struct cluster_place *place = is_known ? cluster_place_find(resource, node->name) : NULL;
    const enum cluster_truth allowed =
        is_known && !is_serving(place) ? is_allowed(facts, resource, node->name) : CLUSTER_YES;
    enum standing_takeover found = judge_node(facts);
    CLEANUP(text_free) struct text fault = {0};
    /* The report's duty already tells of a standby for the member's maintenance. */
    if (found == TAKEOVER_NO_VOTE || (found == TAKEOVER_RESTING && cluster_node_rests(facts, node)))
        found = TAKEOVER_POSSIBLE;
    if (allowed == CLUSTER_NO)
        found = TAKEOVER_BANNED;
    if (found == TAKEOVER_POSSIBLE && is_known)
        found = judge_resource(facts, resource, node->name, false, &fault);
    if (found == TAKEOVER_POSSIBLE && place && place->state == CLUSTER_RESOURCE_STARTING)
        found = TAKEOVER_NO_INSTANCE;
    if (allowed == CLUSTER_UNTOLD || (facts->outsiders && !is_serving(place) &&
                                      found != TAKEOVER_POSSIBLE && found != TAKEOVER_STOPPED))
        return;
    const enum readiness readiness = fault.data ? READINESS_NOT : obstacles[found].readiness;
    const char *reason = fault.data ? fault.data : obstacles[found].reason;
    json_object_set_new(json_object_get(parts, REPORT_FITNESS), name,
                        json_pack("[is*]", (int)readiness, readiness ? reason : NULL));
    if (reason)
        json_object_set_new(json_object_get(parts, readiness ? REPORT_CAUSES : REPORT_ORDERS), name,
                            readiness ? json_integer(found) : json_string(reason));
    if (!is_serving(place))
        return;
    json_object_set_new(json_object_get(parts, REPORT_SERVING), name, json_true());
    report_loss(facts, resource, node, parts);
}

json_t *cluster_takeover_report(const struct cluster_facts *facts)
{
    json_t *sight, *parts = json_pack("{s{} s{} s{} s{} s{}}", REPORT_FITNESS, REPORT_CAUSES,
                                      REPORT_ORDERS, REPORT_SERVING, REPORT_LOSSES);
    const char *name;
    json_object_foreach(facts->sights, name, sight)
    {
        report_resource(facts, name, parts);
    }
    return parts;
}

/* Whether other nodes are online, and something keeps the resource off each of them. */
static bool is_stuck(const struct cluster_facts *facts, const struct cluster_resource *resource)
{
    bool is_barred = false;
    for (size_t i = 0; i < facts->state->node_count; i++) {
        const struct cluster_node *node = &facts->state->nodes[i];
        CLEANUP(text_free) struct text fault = {0};
        if (node->local || node->state != CLUSTER_NODE_ONLINE)
            continue;
        const enum standing_takeover found =
            judge_resource(facts, resource, node->name, false, &fault);
        if (found == TAKEOVER_UNMANAGED || (found == TAKEOVER_POSSIBLE && !node->unfit &&
                                            is_allowed(facts, resource, node->name) != CLUSTER_NO))
            return false;
        is_barred = true;
    }
    return is_barred;
}

const char *cluster_takeover_find_stuck(const struct cluster_facts *facts)
{
    const struct cluster_node *local = cluster_node_local(facts->state);
    for (size_t i = 0; local && facts->elects && i < facts->state->resource_count; i++) {
        const struct cluster_resource *resource = &facts->state->resources[i];
        if (is_serving(cluster_place_find(resource, local->name)) &&
            !(resource->agent && starts_with(resource->agent, "stonith:")) &&
            can_leave(facts, resource, local) == CLUSTER_YES && is_stuck(facts, resource))
            return resource->name;
    }
    return NULL;
}
