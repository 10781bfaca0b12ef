/*
 * Operators' orders on the cluster's nodes and resources. An order is a temporary override, such as
 * standby, stop or move.
 */
#ifndef NORIA_CLUSTER_ORDERS_H
#define NORIA_CLUSTER_ORDERS_H

#include "agent/core/backend.h"
#include "agent/orders/orders.h"

struct cluster;
struct cluster_state;

/**
 * The collections ("books") in which operators' overrides are stored, one for each kind of
 * override. A node or resource can have one override in each collection at a time.
 */
enum cluster_book {
    CLUSTER_BOOK_STANDBY,
    CLUSTER_BOOK_MAINTENANCE,
    CLUSTER_BOOK_STOP,
    CLUSTER_BOOK_MOVE,
    CLUSTER_BOOK_BAN,
    CLUSTER_BOOKS
};

/**
 * The kinds of operator's override for a node. These numbers are stored in files, so add new kinds
 * at the end.
 */
enum { NODE_STANDBY = 1, NODE_MAINTENANCE };

/**
 * The operators' overrides, such as standby or stop, that are in force, with one collection for
 * each kind.
 */
struct cluster_orders {
    struct cluster_order_book {
        struct cluster *cluster;
        struct orders *orders;
    } books[CLUSTER_BOOKS];
    unsigned moving; /**< How many actions wait for resources to move. */
};

/** The backend's YANG actions and rpcs. The array ends with an element whose path is NULL. */
extern const struct backend_operation cluster_operations[];

/** Load the stored operators' overrides, such as standby or stop. */
void cluster_orders_open(struct cluster *cluster);

/** Store any unsaved operators' overrides, such as standby or stop, and close their files. */
void cluster_orders_close(struct cluster *cluster);

/**
 * Update the stored operators' overrides, such as standby or stop, after the cluster's state has
 * changed. This removes overrides that were cancelled outside the agent, and those whose node or
 * resource is gone.
 */
void cluster_orders_follow(struct cluster *cluster, const struct cluster_state *before,
                           const struct cluster_state *now);

/**
 * Add the newest active operator's override on a node or a resource, such as standby or stop, to
 * `node` in the operational state. Any thread.
 * @param member_of The group, clone or bundle of the resource, whose overrides count too. May be
 *     NULL.
 */
void cluster_order_add(struct cluster *cluster, bool resource, const char *name,
                       const char *member_of, struct lyd_node *node);

#endif
