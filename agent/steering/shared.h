/*
 * Shares orders in a device group, so that orders on real servers and hosts apply on all members.
 *
 * The member that receives an order applies and stores it as a single node would, records it in its
 * order book (order_book.h), and sends the book's page to the others. They merge the page, apply
 * and store the order, and acknowledge it. When members reconnect, they exchange their whole books.
 * No member can veto an order, and no majority is needed.
 *
 * Core thread.
 */
#ifndef NORIA_STEERING_SHARED_H
#define NORIA_STEERING_SHARED_H

#include "agent/replica/orders.h"
#include "agent/steering/order_book.h"

struct backend_call;
struct steering;

/** The order book, and the state of its exchange with the other members. */
struct shared_orders;

/**
 * Load the order book, and start listening to the group's messages. Call it once agent->group is
 * set.
 * @return false if out of memory.
 */
bool shared_orders_open(struct steering *steering);

/**
 * Complete the waiting calls, and store the order book. Call it after the orders have been closed.
 */
void shared_orders_close(struct steering *steering);

/**
 * Apply the orders that were waiting for their real servers to be configured. Call it once per
 * iteration of the event loop.
 */
void shared_orders_turn(struct steering *steering);

/**
 * Record which order is now in force for a target.
 * @param since The timestamp of the operator's order in force, or 0 if there is none.
 */
void shared_orders_note(struct steering *steering, enum order_scope scope, const char *target,
                        int64_t since);

/** Record that an order has been dropped together with its real server. */
void shared_orders_forget(struct steering *steering, const char *target, bool is_elsewhere);

/**
 * Record in the order book that a rename has moved a real server's order to 'target', and send that
 * record to the other members.
 */
void shared_orders_adopt(struct steering *steering, const char *target);

/**
 * Send the order of a call to the other members, and complete the call. The order must already be
 * in force and stored on this node.
 *
 * The call completes when the local backends have carried the order out, and either all present
 * members have acknowledged it or two seconds have passed. The call's output names the members that
 * lack the order.
 * @param targets Consecutive NUL-terminated strings, `size` bytes in total.
 */
void shared_orders_give(struct steering *steering, struct backend_call *call,
                        enum order_scope scope, const char *targets, size_t size,
                        const struct order *order);

/** Return the order book. The result is borrowed. */
const struct order_book *shared_orders_book(const struct steering *steering);

/**
 * Put an order into force, or end one if the kind is ORDER_NONE, and send it to the other members
 * without waiting for them.
 */
void shared_orders_impose(struct steering *steering, enum order_scope scope, const char *target,
                          const struct order *order);

/** The callbacks that compare orders when a member joins or is synchronised (comparison.c). */
extern const struct replica_orders shared_comparison;

/** The result of applying another member's order on this node. */
enum shared_result {
    SHARED_HELD,
    SHARED_LATER,     /**< The real server is not configured on this node, or is being removed. */
    SHARED_OVERRULED, /**< The order has expired, or a later order for its host replaces it. */
};

/** The callbacks that read and apply the orders of one scope: hosts or real servers. */
struct shared_scope {
    /** Get the operator's order that is in force for a target. Return false if there is none. */
    bool (*held)(struct steering *steering, const char *target, struct order *order);
    /** Call a function for each target that may have an order. */
    void (*each)(struct steering *steering, void (*function)(void *arg, const char *target),
                 void *arg);
    /**
     * Put an order into force immediately. The kind ORDER_NONE ends the current order.
     * @param done As in orders_set(). It is called only if the result is SHARED_HELD.
     */
    enum shared_result (*put)(struct steering *steering, const char *target,
                              const struct order *order,
                              void (*done)(void *arg, enum outcome outcome, struct error *err),
                              void *arg);
};

/** The callbacks for hosts (hosts.c) and for real servers (orders.c). */
extern const struct shared_scope shared_hosts, shared_reals;

#endif
