/*
 * Keeps the node in standby while its member of the device group is in maintenance.
 *
 * The standby is a stored order like an operator's, with an owner of its own. The end of the
 * maintenance ends only that order. Core thread.
 */
#ifndef NORIA_CLUSTER_MAINTENANCE_H
#define NORIA_CLUSTER_MAINTENANCE_H

#include "agent/orders/orders.h"
#include "agent/readiness/readiness.h"

struct cluster;

/** The order that is under way, or was the last. */
struct cluster_maintenance {
    struct readiness_follower follower;
    char node[ORDER_TARGET_SIZE];
    bool standby; /**< The node goes into standby; false: the node leaves standby. */
    bool busy;
    int64_t again; /**< The same order is not repeated before, by milliseconds_now(). */
};

/** Give the order that the present state needs, and report what remains. @param arg The cluster. */
void cluster_maintenance_follow(void *arg);

#endif
