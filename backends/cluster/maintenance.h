/*
 * Keeps this cluster node in standby while this member of the device group is in maintenance.
 *
 * The standby is stored as an order, like an operator's, but with a special owner. When the
 * maintenance ends, only that order is cancelled. Core thread.
 */
#ifndef NORIA_CLUSTER_MAINTENANCE_H
#define NORIA_CLUSTER_MAINTENANCE_H

#include "agent/orders/orders.h"
#include "agent/readiness/readiness.h"

struct cluster;

/** The standby order that is being carried out, or else the most recent one. */
struct cluster_maintenance {
    struct readiness_follower follower;
    char node[ORDER_TARGET_SIZE];
    bool standby; /**< The node goes into standby; false: the node leaves standby. */
    bool busy;
    /** The earliest time to repeat the same order, on the clock of milliseconds_now(). */
    int64_t again;
};

/**
 * Put the node into standby or back online, as the maintenance state requires, and report what the
 * node has yet to hand over.
 * @param arg The struct cluster.
 */
void cluster_maintenance_follow(void *arg);

#endif
