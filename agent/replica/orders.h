/*
 * What a join and a sync need of the shared orders, which are on a higher floor (agent/steering).
 * Core thread.
 */
#ifndef NORIA_REPLICA_ORDERS_H
#define NORIA_REPLICA_ORDERS_H

#include "agent/core/agent.h"
#include "base/text.h"

/** What becomes of orders that differ from another member's. */
enum orders_rule {
    ORDERS_UNITE,    /**< A join: the orders of both sides hold on all members. */
    ORDERS_DROP_OWN, /**< A join: this node's orders end, and the ring brings the group's. */
    ORDERS_REPLACE,  /**< A sync: the other member's orders replace this node's. */
};

/** The list of a member without orders. */
#define ORDERS_NONE "[]"

/** The shared orders. */
struct replica_orders {
    /** This node's orders, for another member. @return To be freed; NULL for want of memory. */
    char *(*list)(struct agent *agent);
    /** Add a line for each order that differs from another member's list. */
    void (*compare)(struct agent *agent, const char *list, enum orders_rule rule,
                    struct text *lines);
    /** Do what those lines say. */
    void (*take)(struct agent *agent, const char *list, enum orders_rule rule, const char *user);
};

/** Make the orders known. @param replica May be NULL. @param orders Borrowed; NULL: they end. */
void replica_set_orders(struct replica *replica, const struct replica_orders *orders);

#endif
