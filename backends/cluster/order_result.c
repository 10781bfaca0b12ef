/*
 * Checks whether an operator's command, such as stop or move, had the intended effect. A cluster
 * may accept a command and still not obey it, for example because a resource is unmanaged or has no
 * node to run on.
 */
#include "backends/cluster/order_result.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/string_match.h"

bool cluster_is_of_target(const struct cluster_resource *resource, const char *target)
{
    return !strcmp(resource->name, target) || same_string(resource->member_of, target);
}

bool cluster_has_target(const struct cluster_state *state, const char *target)
{
    for (size_t i = 0; i < state->resource_count; i++)
        if (cluster_is_of_target(&state->resources[i], target))
            return true;
    return false;
}

/* Set the result's warning, unless it already has one. */
__attribute__((format(printf, 2, 3))) static void warn(struct cluster_result *result,
                                                       const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    if (!*result->warning)
        vsnprintf(result->warning, sizeof(result->warning), format, arguments);
    va_end(arguments);
}

static bool runs_dlm(const struct cluster_state *state)
{
    for (size_t i = 0; i < state->resource_count; i++)
        if (state->resources[i].state != CLUSTER_RESOURCE_STOPPED &&
            same_string(state->resources[i].agent, "ocf:pacemaker:controld"))
            return true;
    return false;
}

static void look_at_node(const struct cluster_state *state, const struct cluster_node *node,
                         enum cluster_verb verb, bool settled, struct cluster_result *result)
{
    snprintf(
        result->outcome, sizeof(result->outcome), "%s is %s%s, and runs %u resource%s.", node->name,
        node->state == CLUSTER_NODE_STANDBY || node->state == CLUSTER_NODE_MAINTENANCE ? "in " : "",
        cluster_node_state_name(node->state), node->resources, node->resources == 1 ? "" : "s");
    if (verb == CLUSTER_MAINTENANCE && runs_dlm(state))
        warn(result, "dlm runs in this cluster: a node whose pacemaker is stopped during "
                     "maintenance is fenced.");
    if (settled && verb == CLUSTER_STANDBY && node->resources)
        warn(result, "%s still runs resources: they are not managed, or cannot be stopped.",
             node->name);
    if (settled && verb == CLUSTER_ONLINE && node->state == CLUSTER_NODE_STANDBY)
        warn(result, "%s stays in standby, as a resource has failed there: clean that up.",
             node->name);
    else if (settled && verb == CLUSTER_ONLINE && node->state != CLUSTER_NODE_ONLINE)
        warn(result, "%s is not online.", node->name);
}

/*
 * Return the most active state (the highest enum value) that the resource `target`, or any member
 * of it, has on the node.
 */
static enum cluster_resource_state state_on(const struct cluster_state *state, const char *target,
                                            const char *node)
{
    enum cluster_resource_state most = CLUSTER_RESOURCE_STOPPED;
    for (size_t i = 0; i < state->resource_count; i++) {
        const struct cluster_place *place = cluster_is_of_target(&state->resources[i], target)
                                                ? cluster_place_find(&state->resources[i], node)
                                                : NULL;
        if (place && place->state > most)
            most = place->state;
    }
    return most;
}

static void add_places(const struct cluster_state *state, const char *target,
                       struct cluster_result *result)
{
    char nodes[256] = "";
    for (size_t i = 0; i < state->node_count; i++) {
        const enum cluster_resource_state found = state_on(state, target, state->nodes[i].name);
        const size_t length = strlen(nodes);
        if (found != CLUSTER_RESOURCE_STOPPED)
            snprintf(nodes + length, sizeof(nodes) - length, "%s%s%s", length ? ", " : "",
                     state->nodes[i].name, found == CLUSTER_RESOURCE_PROMOTED ? " (promoted)" : "");
    }
    snprintf(result->outcome, sizeof(result->outcome), "%.200s %s%s.", target,
             *nodes ? "runs on " : "does not run", nodes);
}

static void look_at_resource(const struct cluster_state *state,
                             const struct cluster_resource *resource, enum cluster_verb verb,
                             struct cluster_result *result)
{
    const bool stopped = resource->state == CLUSTER_RESOURCE_STOPPED;
    const char *name = resource->name;
    if (verb == CLUSTER_STOP && !stopped)
        warn(result, "%s still runs: it is not managed, or cannot be stopped.", name);
    else if (verb == CLUSTER_STOP && state->fencing == CLUSTER_NO && resource->agent &&
             starts_with(resource->agent, "stonith:"))
        warn(result, "No node can be fenced now.");
    else if (verb != CLUSTER_STOP && stopped && resource->disabled && verb != CLUSTER_CLEANUP)
        warn(result, "%s stays stopped until 'noria call cluster resource %s start'.", name, name);
    else if (verb != CLUSTER_STOP && stopped && !resource->disabled)
        warn(result, "%s does not run; 'crm_resource --why --resource %s' tells why.", name, name);
}

static void look_at_place(const struct cluster_state *state, const struct cluster_command *order,
                          struct cluster_result *result)
{
    const enum cluster_resource_state found = state_on(state, order->target, order->node);
    if (order->verb == CLUSTER_BAN && found != CLUSTER_RESOURCE_STOPPED)
        warn(result, "%s still runs on %s: it is not managed, or cannot be stopped.", order->target,
             order->node);
    if (order->verb == CLUSTER_MOVE &&
        (found == CLUSTER_RESOURCE_STOPPED || found == CLUSTER_RESOURCE_UNPROMOTED))
        warn(result,
             "%s has not moved to %s: that node is not online, or a constraint, a failure "
             "or its stickiness keeps it away.",
             order->target, order->node);
}

void cluster_order_result(const struct cluster_state *state, const struct cluster_command *order,
                          bool settled, struct cluster_result *result)
{
    *result = (struct cluster_result){0};
    if (!state || !order->target)
        return;
    if (order->verb < CLUSTER_STOP) {
        const struct cluster_node *node = cluster_node_find(state, order->target);
        if (node)
            look_at_node(state, node, order->verb, settled, result);
        return;
    }
    add_places(state, order->target, result);
    for (size_t i = 0; i < state->resource_count; i++) {
        const struct cluster_resource *resource = &state->resources[i];
        if (!cluster_is_of_target(resource, order->target))
            continue;
        result->failed = result->failed || resource->failed;
        for (size_t j = 0; j < resource->place_count; j++)
            result->failed = result->failed || resource->places[j].fail_count;
        if (settled)
            look_at_resource(state, resource, order->verb, result);
    }
    if (settled && order->node)
        look_at_place(state, order, result);
}
