/*
 * Converts the cluster's state to YANG operational data. Any thread.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/state_writer.h"
#include "backends/cluster/cluster.h"

static void put_some(struct state_writer *writer, struct lyd_node *node, const char *leaf,
                     uint64_t value)
{
    if (value)
        state_write_number(writer, node, leaf, value);
}

static void put_truth(struct state_writer *writer, struct lyd_node *node, const char *leaf,
                      enum cluster_truth value)
{
    if (value != CLUSTER_UNTOLD)
        state_write_flag(writer, node, leaf, value == CLUSTER_YES);
}

static void add_link(struct state_writer *writer, const struct cluster_link *link,
                     struct lyd_node *node)
{
    char number[16];
    snprintf(number, sizeof(number), "%u", link->number);
    struct lyd_node *row = state_write_row(writer, node, "link", number, NULL);
    state_write(writer, row, "address", link->address);
    state_write_flag(writer, row, "connected", link->connected);
    put_some(writer, row, "mtu", link->mtu);
}

static void add_node(struct state_writer *writer, struct cluster *cluster,
                     const struct cluster_node *node, struct lyd_node *status)
{
    struct lyd_node *row = state_write_row(writer, status, "node", node->name, NULL);
    put_some(writer, row, "id", node->id);
    state_write_flag(writer, row, "local", node->local);
    put_truth(writer, row, "member", node->member);
    state_write(writer, row, "state", cluster_node_state_name(node->state));
    put_some(writer, row, "votes", node->votes);
    if (node->managed)
        state_write_number(writer, row, "resources", node->resources);
    for (size_t i = 0; i < node->link_count; i++)
        add_link(writer, &node->links[i], row);
    if (writer->outcome == DONE)
        writer->outcome = cluster_order_add(cluster, false, node->name, NULL, row, writer->err);
}

static void add_place(struct state_writer *writer, const struct cluster_place *place,
                      struct lyd_node *resource)
{
    struct lyd_node *row = state_write_row(writer, resource, "on-node", place->node, NULL);
    state_write(writer, row, "state", cluster_resource_state_name(place->state));
    state_write_number(writer, row, "fail-count", place->fail_count);
    state_write(writer, row, "last-failure", place->last_failure);
}

static void add_resource(struct state_writer *writer, struct cluster *cluster,
                         const struct cluster_resource *resource, struct lyd_node *status)
{
    struct lyd_node *row = state_write_row(writer, status, "resource", resource->name, NULL);
    state_write_number(writer, row, "number", resource->number);
    state_write(writer, row, "agent", resource->agent);
    state_write(writer, row, "member-of", resource->member_of);
    state_write(writer, row, "state", cluster_resource_state_name(resource->state));
    state_write_flag(writer, row, "disabled", resource->disabled);
    state_write_flag(writer, row, "managed", resource->managed);
    state_write_flag(writer, row, "failed", resource->failed);
    state_write_flag(writer, row, "blocked", resource->blocked);
    state_write_flag(writer, row, "orphaned", resource->orphaned);
    for (size_t i = 0; i < resource->place_count; i++)
        add_place(writer, &resource->places[i], row);
    if (writer->outcome == DONE)
        writer->outcome =
            cluster_order_add(cluster, true, resource->name, resource->member_of, row, writer->err);
}

static void add_failure(struct state_writer *writer, const struct cluster_failure *failure,
                        struct lyd_node *status)
{
    struct lyd_node *row =
        state_write_row(writer, status, "failure", failure->operation, failure->node);
    state_write_number(writer, row, "code", failure->code);
    state_write(writer, row, "result", failure->result);
    state_write(writer, row, "reason", failure->reason);
    state_write(writer, row, "time", failure->time);
}

static void add_fencing(struct state_writer *writer, const struct cluster_fencing *fencing,
                        size_t number, struct lyd_node *status)
{
    char text[24];
    snprintf(text, sizeof(text), "%zu", number);
    struct lyd_node *row = state_write_row(writer, status, "fencing-event", text, NULL);
    state_write(writer, row, "target", fencing->target);
    state_write(writer, row, "action", fencing->action);
    state_write(writer, row, "client", fencing->client);
    state_write(writer, row, "origin", fencing->origin);
    state_write(writer, row, "delegate", fencing->delegate);
    state_write(writer, row, "result", fencing->result);
    state_write(writer, row, "reason", fencing->reason);
    state_write(writer, row, "time", fencing->time);
}

static void put_summary(struct state_writer *writer, struct lyd_node *node,
                        const struct cluster_state *state)
{
    state_write(writer, node, "name", state->name);
    state_write(writer, node, "membership", cluster_service_name(state->membership));
    state_write(writer, node, "manager", cluster_service_name(state->manager));
    state_write(writer, node, "reason", state->reason);
    state_write_time(writer, node, "last-change", state->last_change);
    put_truth(writer, node, "quorate", state->quorate);
    put_some(writer, node, "votes/expected", state->votes_expected);
    put_some(writer, node, "votes/total", state->votes_total);
    put_some(writer, node, "votes/needed", state->votes_needed);
    state_write(writer, node, "votes/device", state->quorum_device);
    state_write(writer, node, "votes/device-state", state->device_state);
    state_write(writer, node, "coordinator", state->coordinator);
    put_truth(writer, node, "maintenance", state->maintenance);
    put_truth(writer, node, "fencing", state->fencing);
}

static enum outcome add_state(struct cluster *cluster, const struct cluster_state *state,
                              struct lyd_node *node, struct error *err)
{
    struct lyd_node *status = (struct lyd_node *)child_node(node, "status");
    if (!state)
        return DONE;
    struct state_writer writer = {.err = err};
    if (!status)
        status = state_write_container(&writer, node, "status");
    state_write(&writer, status, "engine", state->engine ? state->engine : "none");
    if (!state->engine)
        return writer.outcome;
    put_summary(&writer, status, state);
    for (size_t i = 0; i < state->node_count; i++)
        add_node(&writer, cluster, &state->nodes[i], status);
    for (size_t i = 0; i < state->resource_count; i++)
        add_resource(&writer, cluster, &state->resources[i], status);
    for (size_t i = 0; i < state->failure_count; i++)
        add_failure(&writer, &state->failures[i], status);
    for (size_t i = 0; i < state->fencing_count; i++)
        add_fencing(&writer, &state->fencings[i], i + 1, status);
    return writer.outcome;
}

enum outcome cluster_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err)
{
    struct cluster_state *state = cluster_take_state(backend->data);
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++)
        if (!strcmp(request->entries[i]->unit->path, CLUSTER_TOP))
            outcome = add_state(backend->data, state, request->nodes[i], err);
    cluster_state_unref(state);
    return outcome;
}
