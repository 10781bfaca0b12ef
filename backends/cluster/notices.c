/*
 * Events and log lines of the cluster backend.
 */
#include "agent/core/agent.h"
#include "agent/event/builder.h"
#include "agent/readiness/readiness.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/model/area.h"
#include "base/string_match.h"

static struct lyd_node *begin(const struct cluster *cluster, const char *name)
{
    return notice_new(cluster->backend->agent, "noria-cluster", name);
}

/* A node in maintenance may leave and return. It also learns the whole cluster anew then. */
static void emit_change(const struct cluster *cluster, struct lyd_node *notice)
{
    struct agent *agent = cluster->backend->agent;
    const char *node = leaf_value(notice, "node");
    event_emit_planned(agent, notice,
                       readiness_in_maintenance(agent) ||
                           (node && readiness_member_in_maintenance(agent, node)));
}

/*
 * Log and emit the event that a node has joined or left. If node is NULL, the event is that the
 * quorum has changed.
 */
static void notify_membership(struct cluster *cluster, const struct cluster_state *now,
                              const struct cluster_node *node)
{
    struct lyd_node *notice = begin(cluster, "cluster-membership-change");
    const char *quorum = now->quorate == CLUSTER_NO ? "without quorum" : "with quorum";
    if (node) {
        log_notice(AREA_CLUSTER, "node %s has %s; %s", node->name,
                   node->member == CLUSTER_YES ? "joined" : "left", quorum);
        notice_add(notice, "node", node->name);
        notice_add_flag(notice, "member", node->member == CLUSTER_YES);
    } else {
        log_notice(AREA_CLUSTER, "this part of the cluster is %s", quorum);
    }
    if (now->quorate != CLUSTER_UNTOLD)
        notice_add_flag(notice, "quorate", now->quorate == CLUSTER_YES);
    emit_change(cluster, notice);
}

static void notify_link(struct cluster *cluster, const struct cluster_node *node,
                        const struct cluster_link *link)
{
    struct lyd_node *notice = begin(cluster, "cluster-link-change");
    log_notice(AREA_CLUSTER, "link %u to node %s is %s", link->number, node->name,
               link->connected ? "up" : "down");
    notice_add(notice, "node", node->name);
    notice_add_number(notice, "link", link->number);
    notice_add_flag(notice, "connected", link->connected);
    emit_change(cluster, notice);
}

static void notify_links(struct cluster *cluster, const struct cluster_node *before,
                         const struct cluster_node *now)
{
    for (size_t i = 0; i < now->link_count; i++)
        for (size_t j = 0; j < before->link_count; j++)
            if (now->links[i].number == before->links[j].number &&
                now->links[i].connected != before->links[j].connected)
                notify_link(cluster, now, &now->links[i]);
}

/* Emit events for the changes that corosync reports: membership, links and quorum. */
static void notify_members(struct cluster *cluster, const struct cluster_state *before,
                           const struct cluster_state *now)
{
    bool told = false;
    for (size_t i = 0; i < now->node_count; i++) {
        const struct cluster_node *node = &now->nodes[i];
        const struct cluster_node *old = cluster_node_by_id(before, node->id);
        if (!old || node->member == CLUSTER_UNTOLD)
            continue;
        if (old->member != node->member) {
            notify_membership(cluster, now, node);
            told = true;
        }
        notify_links(cluster, old, node);
    }
    if (!told && before->quorate != now->quorate)
        notify_membership(cluster, now, NULL);
}

static void notify_nodes(struct cluster *cluster, const struct cluster_state *before,
                         const struct cluster_state *now)
{
    for (size_t i = 0; i < now->node_count; i++) {
        const struct cluster_node *node = &now->nodes[i];
        const struct cluster_node *old = cluster_node_find(before, node->name);
        enum cluster_node_state former = old ? old->state : CLUSTER_NODE_UNKNOWN;
        if (former == node->state)
            continue;
        log_notice(AREA_CLUSTER, "node %s: from %s to %s", node->name,
                   cluster_node_state_name(former), cluster_node_state_name(node->state));
        struct lyd_node *notice = begin(cluster, "cluster-node-change");
        notice_add(notice, "node", node->name);
        notice_add(notice, "state", cluster_node_state_name(node->state));
        notice_add(notice, "former-state", cluster_node_state_name(former));
        emit_change(cluster, notice);
    }
}

static void notify_resource(struct cluster *cluster, const char *resource, const char *node,
                            enum cluster_resource_state former, enum cluster_resource_state state)
{
    log_notice(AREA_CLUSTER, "resource %s on %s: from %s to %s", resource, node,
               cluster_resource_state_name(former), cluster_resource_state_name(state));
    struct lyd_node *notice = begin(cluster, "cluster-resource-change");
    notice_add(notice, "resource", resource);
    notice_add(notice, "node", node);
    notice_add(notice, "state", cluster_resource_state_name(state));
    notice_add(notice, "former-state", cluster_resource_state_name(former));
    emit_change(cluster, notice);
}

/*
 * Return the state of a resource on a node. A resource that is not reported on the node counts as
 * stopped there.
 */
static enum cluster_resource_state state_on(const struct cluster_resource *resource,
                                            const char *node)
{
    const struct cluster_place *place = cluster_place_find(resource, node);
    return place ? place->state : CLUSTER_RESOURCE_STOPPED;
}

static void notify_stop(struct cluster *cluster, const struct cluster_resource *old,
                        const struct cluster_state *now)
{
    const struct cluster_resource *resource = cluster_resource_find(now, old->name);
    for (size_t i = 0; i < old->place_count; i++) {
        const struct cluster_place *place = &old->places[i];
        if (place->state != CLUSTER_RESOURCE_STOPPED &&
            state_on(resource, place->node) == CLUSTER_RESOURCE_STOPPED)
            notify_resource(cluster, old->name, place->node, place->state,
                            CLUSTER_RESOURCE_STOPPED);
    }
}

/*
 * Emit events for the resources that have stopped. The members of a group are reported in reverse
 * order, because that is the order in which they stop.
 */
static void notify_stops(struct cluster *cluster, const struct cluster_state *before,
                         const struct cluster_state *now)
{
    for (size_t first = 0, end; first < before->resource_count; first = end) {
        const char *group = before->resources[first].member_of;
        end = first + 1;
        while (group && end < before->resource_count &&
               same_string(group, before->resources[end].member_of))
            end++;
        for (size_t i = end; i-- > first;)
            notify_stop(cluster, &before->resources[i], now);
    }
}

/*
 * Emit events for the resources whose state has changed. Stops come first, so that the events of a
 * move appear in their real order.
 */
static void notify_resources(struct cluster *cluster, const struct cluster_state *before,
                             const struct cluster_state *now)
{
    notify_stops(cluster, before, now);
    for (size_t i = 0; i < now->resource_count; i++) {
        const struct cluster_resource *resource = &now->resources[i];
        const struct cluster_resource *old = cluster_resource_find(before, resource->name);
        for (size_t j = 0; j < resource->place_count; j++) {
            const struct cluster_place *place = &resource->places[j];
            enum cluster_resource_state former = state_on(old, place->node);
            if (place->state != CLUSTER_RESOURCE_STOPPED && place->state != former)
                notify_resource(cluster, resource->name, place->node, former, place->state);
        }
    }
}

static bool has_failure(const struct cluster_state *state, const struct cluster_failure *failure)
{
    for (size_t i = 0; i < state->failure_count; i++)
        if (same_string(state->failures[i].operation, failure->operation) &&
            same_string(state->failures[i].node, failure->node) &&
            same_string(state->failures[i].time, failure->time))
            return true;
    return false;
}

static void notify_failures(struct cluster *cluster, const struct cluster_state *before,
                            const struct cluster_state *now)
{
    for (size_t i = 0; i < now->failure_count; i++) {
        const struct cluster_failure *failure = &now->failures[i];
        if (has_failure(before, failure))
            continue;
        log_warning(AREA_CLUSTER, "operation %s on %s has failed: %s%s%s", failure->operation,
                    failure->node, failure->result ? failure->result : "unknown",
                    failure->reason ? ": " : "", failure->reason ? failure->reason : "");
        struct lyd_node *notice = begin(cluster, "cluster-resource-failure");
        notice_add(notice, "operation", failure->operation);
        notice_add(notice, "node", failure->node);
        notice_add_number(notice, "code", failure->code);
        notice_add(notice, "result", failure->result);
        notice_add(notice, "reason", failure->reason);
        event_emit(cluster->backend->agent, notice);
    }
}

static bool has_fencing(const struct cluster_state *state, const struct cluster_fencing *fencing)
{
    for (size_t i = 0; i < state->fencing_count; i++)
        if (same_string(state->fencings[i].target, fencing->target) &&
            same_string(state->fencings[i].client, fencing->client) &&
            same_string(state->fencings[i].result, fencing->result) &&
            same_string(state->fencings[i].time, fencing->time))
            return true;
    return false;
}

static void notify_fencings(struct cluster *cluster, const struct cluster_state *before,
                            const struct cluster_state *now)
{
    for (size_t i = now->fencing_count; i--;) {
        const struct cluster_fencing *fencing = &now->fencings[i];
        if (has_fencing(before, fencing))
            continue;
        log_warning(AREA_CLUSTER, "fencing of node %s: %s", fencing->target,
                    fencing->result ? fencing->result : "unknown");
        struct lyd_node *notice = begin(cluster, "cluster-fencing");
        notice_add(notice, "target", fencing->target);
        notice_add(notice, "action", fencing->action);
        notice_add(notice, "client", fencing->client);
        notice_add(notice, "origin", fencing->origin);
        notice_add(notice, "delegate", fencing->delegate);
        notice_add(notice, "result", fencing->result);
        notice_add(notice, "reason", fencing->reason);
        notice_add(notice, "time", fencing->time);
        event_emit(cluster->backend->agent, notice);
    }
}

void cluster_notify(struct cluster *cluster, const struct cluster_state *now)
{
    const struct cluster_state *before = cluster->state, *managed = cluster->managed;
    if (before && before->membership == CLUSTER_SERVICE_RUNNING &&
        now->membership == CLUSTER_SERVICE_RUNNING)
        notify_members(cluster, before, now);
    if (!managed || now->manager != CLUSTER_SERVICE_RUNNING)
        return;
    notify_fencings(cluster, managed, now);
    notify_nodes(cluster, managed, now);
    notify_failures(cluster, managed, now);
    notify_resources(cluster, managed, now);
}
