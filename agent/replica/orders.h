/*
 * The callbacks through which a join and the rpc sync-from access the operator orders (such as
 * drains) that the group shares. The orders are implemented in a higher layer, agent/steering,
 * whose headers this folder must not include. Core thread.
 */
#ifndef NORIA_REPLICA_ORDERS_H
#define NORIA_REPLICA_ORDERS_H

#include "agent/core/agent.h"
#include "base/text.h"

/**
 * How to treat this node's operator orders (such as drains) if they differ from another member's.
 */
enum orders_rule {
    ORDERS_UNITE, /**< For a join: the orders of both sides apply on all members. */
    /**
     * For a join: this node's orders are cancelled, and the group's orders arrive later as group
     * messages.
     */
    ORDERS_DROP_OWN,
    ORDERS_REPLACE, /**< For sync-from: the other member's orders replace this node's. */
};

/** The serialised form of an empty list of operator orders. */
#define ORDERS_NONE "[]"

/** The callbacks for the operator orders (such as drains) that the members of a group share. */
struct replica_orders {
    /**
     * Serialise this node's operator orders for another member. Return a string to be freed, or
     * NULL if out of memory.
     */
    char *(*list)(struct agent *agent);
    /**
     * Compare this node's operator orders with `list`, another member's serialised orders. Append
     * one line to `lines` for each difference.
     */
    void (*compare)(struct agent *agent, const char *list, enum orders_rule rule,
                    struct text *lines);
    /**
     * Change this node's operator orders according to `rule`, given another member's serialised
     * orders in `list`. compare() previews these changes.
     */
    void (*take)(struct agent *agent, const char *list, enum orders_rule rule, const char *user);
};

/**
 * Register the callbacks for the operator orders (such as drains) that the group shares.
 * @param replica May be NULL.
 * @param orders Borrowed. NULL unregisters the callbacks.
 */
void replica_set_orders(struct replica *replica, const struct replica_orders *orders);

#endif
