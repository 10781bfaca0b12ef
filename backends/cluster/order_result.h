/*
 * Derives the result of an operator's command, such as standby or move, from the cluster state
 * after the command. Pure functions. Any thread.
 */
#ifndef NORIA_CLUSTER_ORDER_RESULT_H
#define NORIA_CLUSTER_ORDER_RESULT_H

#include "backends/cluster/model/engine.h"

/**
 * The result of an operator's command, such as standby or move, as sentences for the operator. A
 * string is empty if there is nothing to say.
 */
struct cluster_result {
    char outcome[512]; /**< The current state of the node or resource that the command was for. */
    char warning[768]; /**< What has not gone as requested, or a side effect of the command. */
    bool failed;       /**< A resource of the target has failed. */
};

/**
 * Return whether `target` is the name of the resource, or of the group, clone or bundle that
 * contains it.
 */
bool cluster_is_of_target(const struct cluster_resource *resource, const char *target);

/** Return whether the state has a resource, a group, a clone or a bundle with the given name. */
bool cluster_has_target(const struct cluster_state *state, const char *target);

/**
 * Fill in the result of an operator's command, such as standby or move, from the state of the node
 * or resource that it was for.
 * @param settled Whether the cluster has finished all resulting actions.
 */
void cluster_order_result(const struct cluster_state *state, const struct cluster_command *order,
                          bool settled, struct cluster_result *result);

#endif
