/*
 * The callbacks through which a join and a sync reach the shared orders. Those live in a higher
 * layer (agent/steering), which this folder must not include. Core thread.
 */
#ifndef NORIA_REPLICA_ORDERS_H
#define NORIA_REPLICA_ORDERS_H

#include "agent/core/agent.h"
#include "base/text.h"

/** What happens to orders that differ from another member's. */
enum orders_rule {
    ORDERS_UNITE, /**< For a join: the orders of both sides apply on all members. */
    /** For a join: this node's orders end, and the group's arrive over the ring. */
    ORDERS_DROP_OWN,
    ORDERS_REPLACE, /**< For a sync: the other member's orders replace this node's. */
};

/** The serialised form of an empty list of orders. */
#define ORDERS_NONE "[]"

/** The callbacks for the shared orders. */
struct replica_orders {
    /**
     * Serialise this node's orders for another member. Return a string to be freed, or NULL if out
     * of memory.
     */
    char *(*list)(struct agent *agent);
    /** Add a line for each order that differs from another member's list. */
    void (*compare)(struct agent *agent, const char *list, enum orders_rule rule,
                    struct text *lines);
    /** Make the changes that compare() describes. */
    void (*take)(struct agent *agent, const char *list, enum orders_rule rule, const char *user);
};

/**
 * Register the callbacks for the shared orders.
 * @param replica May be NULL.
 * @param orders Borrowed. NULL unregisters the callbacks.
 */
void replica_set_orders(struct replica *replica, const struct replica_orders *orders);

#endif
