/*
 * Converts the cluster's state to YANG operational data. Any thread.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/state.h"
#include "backends/cluster/cluster.h"

static void put_some(struct lyd_node *node, const char *leaf, uint64_t value)
{
    if (value)
        state_add_number(node, leaf, value);
}

static void put_truth(struct lyd_node *node, const char *leaf, enum cluster_truth value)
{
    if (value != CLUSTER_UNTOLD)
        state_add_flag(node, leaf, value == CLUSTER_YES);
}

static void add_link(const struct cluster_link *link, struct lyd_node *node)
{
    char number[16];
    snprintf(number, sizeof(number), "%u", link->number);
    struct lyd_node *row = state_add_row(node, "link", number, NULL);
    state_add(row, "address", link->address);
    state_add_flag(row, "connected", link->connected);
    put_some(row, "mtu", link->mtu);
}

static void add_node(struct cluster *cluster, const struct cluster_node *node,
                     struct lyd_node *status)
{
    struct lyd_node *row = state_add_row(status, "node", node->name, NULL);
    put_some(row, "id", node->id);
    state_add_flag(row, "local", node->local);
    put_truth(row, "member", node->member);
    state_add(row, "state", cluster_node_state_name(node->state));
    put_some(row, "votes", node->votes);
    if (node->managed)
        state_add_number(row, "resources", node->resources);
    for (size_t i = 0; i < node->link_count; i++)
        add_link(&node->links[i], row);
    cluster_order_add(cluster, false, node->name, NULL, row);
}

static void add_place(const struct cluster_place *place, struct lyd_node *resource)
{
    struct lyd_node *row = state_add_row(resource, "on-node", place->node, NULL);
    state_add(row, "state", cluster_resource_state_name(place->state));
    state_add_number(row, "fail-count", place->fail_count);
    state_add(row, "last-failure", place->last_failure);
}

static void add_resource(struct cluster *cluster, const struct cluster_resource *resource,
                         struct lyd_node *status)
{
    struct lyd_node *row = state_add_row(status, "resource", resource->name, NULL);
    state_add_number(row, "number", resource->number);
    state_add(row, "agent", resource->agent);
    state_add(row, "member-of", resource->member_of);
    state_add(row, "state", cluster_resource_state_name(resource->state));
    state_add_flag(row, "disabled", resource->disabled);
    state_add_flag(row, "managed", resource->managed);
    state_add_flag(row, "failed", resource->failed);
    state_add_flag(row, "blocked", resource->blocked);
    state_add_flag(row, "orphaned", resource->orphaned);
    for (size_t i = 0; i < resource->place_count; i++)
        add_place(&resource->places[i], row);
    cluster_order_add(cluster, true, resource->name, resource->member_of, row);
}

static void add_failure(const struct cluster_failure *failure, struct lyd_node *status)
{
    struct lyd_node *row = state_add_row(status, "failure", failure->operation, failure->node);
    state_add_number(row, "code", failure->code);
    state_add(row, "result", failure->result);
    state_add(row, "reason", failure->reason);
    state_add(row, "time", failure->time);
}

static void add_fencing(const struct cluster_fencing *fencing, size_t number,
                        struct lyd_node *status)
{
    char text[24];
    snprintf(text, sizeof(text), "%zu", number);
    struct lyd_node *row = state_add_row(status, "fencing-event", text, NULL);
    state_add(row, "target", fencing->target);
    state_add(row, "action", fencing->action);
    state_add(row, "client", fencing->client);
    state_add(row, "origin", fencing->origin);
    state_add(row, "delegate", fencing->delegate);
    state_add(row, "result", fencing->result);
    state_add(row, "reason", fencing->reason);
    state_add(row, "time", fencing->time);
}

static void put_summary(struct lyd_node *node, const struct cluster_state *state)
{
    state_add(node, "name", state->name);
    state_add(node, "membership", cluster_service_name(state->membership));
    state_add(node, "manager", cluster_service_name(state->manager));
    state_add(node, "reason", state->reason);
    state_add_time(node, "last-change", state->last_change);
    put_truth(node, "quorate", state->quorate);
    put_some(node, "votes/expected", state->votes_expected);
    put_some(node, "votes/total", state->votes_total);
    put_some(node, "votes/needed", state->votes_needed);
    state_add(node, "votes/device", state->quorum_device);
    state_add(node, "votes/device-state", state->device_state);
    state_add(node, "coordinator", state->coordinator);
    put_truth(node, "maintenance", state->maintenance);
    put_truth(node, "fencing", state->fencing);
}

static void add_state(struct cluster *cluster, const struct cluster_state *state,
                      struct lyd_node *node)
{
    struct lyd_node *status = (struct lyd_node *)child_node(node, "status");
    if (!status)
        status = state_add_container(node, "status");
    state_add(status, "engine", state->engine ? state->engine : "none");
    if (!state->engine)
        return;
    put_summary(status, state);
    for (size_t i = 0; i < state->node_count; i++)
        add_node(cluster, &state->nodes[i], status);
    for (size_t i = 0; i < state->resource_count; i++)
        add_resource(cluster, &state->resources[i], status);
    for (size_t i = 0; i < state->failure_count; i++)
        add_failure(&state->failures[i], status);
    for (size_t i = 0; i < state->fencing_count; i++)
        add_fencing(&state->fencings[i], i + 1, status);
}

enum outcome cluster_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err)
{
    struct cluster_state *state = cluster_take_state(backend->data);
    for (size_t i = 0; state && i < request->count; i++)
        if (!strcmp(request->entries[i]->unit->path, CLUSTER_TOP))
            add_state(backend->data, state, request->nodes[i]);
    cluster_state_unref(state);
    return DONE;
}
