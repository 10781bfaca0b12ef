/*
 * Weights or drains the real servers of a virtual server according to the state of the pool's
 * nodes, for example to balance distcc compilers.
 *
 * The agent uses the same overrides (orders) as an operator who drains or weights a real server,
 * but records "compute-pool" as their owner. Like an operator's, these overrides are visible, and
 * survive a restart of the agent. Overrides from other owners are left alone.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/compute/compute.h"
#include "base/clock.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/*
 * Return the override for the real server that has a compute node's address. This is a weight equal
 * to the number of CPUs if the node is in service, and a drain otherwise. If `node` is NULL, the
 * address is not in the pool, and the override is empty.
 */
static struct steering_order order_for(const struct compute_node *node)
{
    struct steering_order order = {
        .source = STEERING_OF_POOL, .since = clock_now(), .owner = STEERING_POOL_OWNER};
    if (node && compute_node_serves(node)) {
        order.kind = STEERING_ORDER_WEIGHT;
        order.weight = (int32_t)(node->cpus < 65535 ? node->cpus : 65535);
        snprintf(order.reason, sizeof(order.reason), "node %.60s has %u CPUs", node->name,
                 node->cpus);
    } else if (node) {
        order.kind = STEERING_ORDER_DRAIN;
        snprintf(order.reason, sizeof(order.reason), "node %.60s is %.60s", node->name,
                 node->state ? node->state : "unknown");
    }
    return order;
}

static void lead(struct agent *agent, const struct steering_key *key,
                 const struct compute_node *node)
{
    const struct steering_order next = order_for(node);
    const struct steering_order now = steering_get_pool_order(agent, key);
    if (now.kind != next.kind || now.weight != next.weight)
        steering_set_pool_order(agent, key, &next);
}

/*
 * Update the weight or drain overrides on all real servers of a virtual server.
 * @param state The pool's state. NULL removes the overrides, for a virtual server that stops
 *     following the pool.
 */
static void lead_all(struct compute *compute, const char *name, const struct compute_state *state)
{
    struct agent *agent = compute->backend->agent;
    const struct lyd_node *server =
        agent->running ? lookup_node(agent->schema, agent->running, SERVERS, name) : NULL;
    CHILDREN(server, "real-server", child) {
        const struct steering_key key = steering_key_of(child, name);
        lead(agent, &key, compute_node_at(state, key.address));
    }
}

void compute_lead_servers(struct compute *compute)
{
    for (size_t i = 0; compute->view.state && i < compute->followers.count; i++)
        lead_all(compute, compute->followers.names[i], compute->view.state);
}

void compute_release_servers(struct compute *compute, const struct lyd_node *top)
{
    for (size_t i = 0; i < compute->followers.count; i++) {
        bool stays = false;
        CHILDREN(leaf_value(top, "cluster-name") ? top : NULL, "follow-nodes", child)
            stays = stays || !strcmp(lyd_get_value(child), compute->followers.names[i]);
        if (!stays)
            lead_all(compute, compute->followers.names[i], NULL);
    }
}
