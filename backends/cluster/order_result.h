/*
 * The result of an order, judged by the state after it. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_ORDER_RESULT_H
#define NORIA_CLUSTER_ORDER_RESULT_H

#include "backends/cluster/model/engine.h"

/** Sentences for the operator; "": there is nothing to say. */
struct cluster_result {
    char outcome[512]; /**< How the target is now. */
    char warning[768]; /**< What is not as it was ordered, or follows from it. */
    bool failed;       /**< A resource of the target has failed. */
};

/** Whether a resource is the target of an order, or a member of it. */
bool cluster_is_of_target(const struct cluster_resource *resource, const char *target);

/** Whether a state has a resource, a group, a clone or a bundle of a name. */
bool cluster_has_target(const struct cluster_state *state, const char *target);

/**
 * Look at the target of an order.
 * @param settled The cluster has done all that it will do.
 */
void cluster_order_result(const struct cluster_state *state, const struct cluster_command *order,
                          bool settled, struct cluster_result *result);

#endif
