/*
 * Orders of operators on nodes and resources of the cluster.
 */
#ifndef NORIA_CLUSTER_ORDERS_H
#define NORIA_CLUSTER_ORDERS_H

#include "agent/core/backend.h"
#include "agent/orders/orders.h"

struct cluster;
struct cluster_state;

/** A target can have one order of each of these at a time. */
enum cluster_book {
    CLUSTER_BOOK_STANDBY,
    CLUSTER_BOOK_MAINTENANCE,
    CLUSTER_BOOK_STOP,
    CLUSTER_BOOK_MOVE,
    CLUSTER_BOOK_BAN,
    CLUSTER_BOOKS
};

/** The kinds of orders on nodes. Files have these numbers: new ones go to the end. */
enum { NODE_STANDBY = 1, NODE_MAINTENANCE };

/** The orders that hold. */
struct cluster_orders {
    struct cluster_order_book {
        struct cluster *cluster;
        struct orders *orders;
    } books[CLUSTER_BOOKS];
};

/** The actions and rpcs, ended by one without a path. */
extern const struct backend_operation cluster_operations[];

/** Read what is stored. @return false for want of memory. */
bool cluster_orders_open(struct cluster *cluster);

/** Store what is left, and end. */
void cluster_orders_close(struct cluster *cluster);

/** Forget orders that others have taken back, and those on what is gone, by a new state. */
void cluster_orders_follow(struct cluster *cluster, const struct cluster_state *before,
                           const struct cluster_state *now);

/**
 * Add the newest order that holds to a node or a resource in the state. Any thread.
 * @param member_of What the resource is in, whose orders count, too; or NULL.
 */
enum outcome cluster_order_add(struct cluster *cluster, bool resource, const char *name,
                               const char *member_of, struct lyd_node *node, struct error *err);

#endif
