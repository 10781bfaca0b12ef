/*
 * Operators' orders, such as standby, stop and move, on the cluster's nodes and resources.
 */
#ifndef NORIA_CLUSTER_ORDERS_H
#define NORIA_CLUSTER_ORDERS_H

#include "agent/core/backend.h"
#include "agent/orders/orders.h"

struct cluster;
struct cluster_state;

/**
 * Each kind of order is stored in a collection of its own, called a book. A target can have one
 * order in each book at a time.
 */
enum cluster_book {
    CLUSTER_BOOK_STANDBY,
    CLUSTER_BOOK_MAINTENANCE,
    CLUSTER_BOOK_STOP,
    CLUSTER_BOOK_MOVE,
    CLUSTER_BOOK_BAN,
    CLUSTER_BOOKS
};

/** The kinds of orders on nodes. These numbers are stored in files, so add new kinds at the end. */
enum { NODE_STANDBY = 1, NODE_MAINTENANCE };

/** The orders that are in force. */
struct cluster_orders {
    struct cluster_order_book {
        struct cluster *cluster;
        struct orders *orders;
    } books[CLUSTER_BOOKS];
};

/** The backend's YANG actions and rpcs. The array ends with an element whose path is NULL. */
extern const struct backend_operation cluster_operations[];

/** Load the stored orders. @return false if out of memory. */
bool cluster_orders_open(struct cluster *cluster);

/** Store any unsaved orders, and close all order books. */
void cluster_orders_close(struct cluster *cluster);

/**
 * Update the stored orders after the cluster's state has changed. This removes orders that somebody
 * else has cancelled, and orders whose target is gone.
 */
void cluster_orders_follow(struct cluster *cluster, const struct cluster_state *before,
                           const struct cluster_state *now);

/**
 * Add the newest active order on a node or a resource to its YANG node in the operational state.
 * Any thread.
 * @param member_of The container of the resource, whose orders count too. May be NULL.
 */
enum outcome cluster_order_add(struct cluster *cluster, bool resource, const char *name,
                               const char *member_of, struct lyd_node *node, struct error *err);

#endif
