/*
 * Shares operators' orders (temporary overrides, such as drains) in a device group, so that they
 * apply on all members.
 *
 * The member that receives an order applies and stores it as a single node would. It also records
 * the order in its order book, its copy of the whole group's orders (order_book.h), and sends the
 * changed records to the other members. They merge the records, apply and store the order, and
 * acknowledge it. When members reconnect, they exchange their whole books. No majority is
 * needed.
 *
 * Core thread.
 */
#ifndef NORIA_STEERING_SHARED_H
#define NORIA_STEERING_SHARED_H

#include "agent/group/group.h"
#include "agent/replica/orders.h"
#include "agent/steering/order_book.h"

struct steering;

/**
 * The device group's record of operators' orders, such as drains, and the state of synchronising it
 * with the other members.
 */
struct shared_orders;

/**
 * Load the stored record of the group's operators' orders, such as drains, and start listening to
 * the group's messages. Call it once agent->group is set.
 */
void shared_orders_open(struct steering *steering);

/**
 * Complete the waiting calls, and store the record of the group's operators' orders. Call it after
 * steering_orders_close().
 */
void shared_orders_close(struct steering *steering);

/**
 * Apply the other members' orders, such as drains, that were waiting for their real servers to be
 * configured on this node, and report the progress of drains. Call it once per iteration of the
 * event loop.
 */
void shared_orders_turn(struct steering *steering);

/**
 * Record that the order of a target has ended on this node, without an operator's word. The group's
 * order then ends on all members.
 * @param is_sure If false, that happens only if this member has given the group's order.
 */
void shared_orders_note_end(struct steering *steering, enum order_scope scope, const char *target,
                            bool is_sure);

/**
 * Record that an operator's order, such as a drain, has been dropped because its target is gone
 * from this node. `is_elsewhere` means that the target is still configured for other members.
 */
void shared_orders_forget(struct steering *steering, enum order_scope scope, const char *target,
                          bool is_elsewhere);

/**
 * After a virtual server has been renamed, record an operator's order in it under the new name
 * `target`, and send that record to the other members.
 */
void shared_orders_adopt(struct steering *steering, enum order_scope scope, const char *target);

/** What one call of an operator changes. */
struct order_edits {
    struct order_edit {
        enum order_scope scope;
        char *name;         /**< Of the target. Owned. */
        struct order order; /**< The kind ORDER_NONE ends the target's order. */
    } *all;
    size_t count, room;
    uint32_t excused[GROUP_MEMBERS_MAX]; /**< The call has waited for these members in vain. */
    size_t excused_count;
};

/**
 * Send the changes of an operator's call to the other members. They must already be in force and
 * stored on this node.
 * @param reply Gets the names of the members that lack the changes.
 * @param done Called when all present members have acknowledged them, or after two seconds. That
 *     may be before the function returns.
 */
void shared_orders_give(struct steering *steering, const struct order_edits *edits,
                        struct lyd_node *reply, void (*done)(void *arg), void *arg);

/** Return whether a member runs release 0.8.0, which knows only one order for each server. */
[[nodiscard]] bool shared_orders_is_older(struct group *group, uint32_t member);

/** Return the name of such a member, or NULL. The result is borrowed until the loop's next turn. */
const char *shared_orders_find_older(const struct steering *steering);

/**
 * Return this node's record of the operators' orders, such as drains, in the whole group. The
 * result is borrowed.
 */
const struct order_book *shared_orders_book(const struct steering *steering);

/**
 * Put an operator's order, such as a drain, into force, and send it to any other members without
 * waiting for them. An order of the kind ORDER_NONE ends the current order.
 */
void shared_orders_impose(struct steering *steering, enum order_scope scope, const char *target,
                          const struct order *order);

/**
 * The callbacks that compare operators' orders, such as drains, between two members when a member
 * joins or is synchronised (comparison.c).
 */
extern const struct replica_orders shared_comparison;

/**
 * The result of applying on this node an operator's order, such as a drain, that was given on
 * another member.
 */
enum shared_result {
    SHARED_HELD,
    SHARED_LATER,   /**< The target is not in the datastore yet. */
    SHARED_EXPIRED, /**< The order has ended by this member's clock. */
    SHARED_INVALID, /**< No such order can be given. */
};

/* The following functions, in orders.c, read and change the orders that this node has stored. */

/** Get the operator's order that is stored under a name. Return false if there is none. */
bool shared_held(struct steering *steering, enum order_scope scope, const char *name,
                 struct order *order);

/** Call `function` for each name of a scope that might have an operator's order. */
void shared_each(struct steering *steering, enum order_scope scope,
                 void (*function)(void *arg, const char *name), void *arg);

/**
 * Put an operator's order, such as a drain, into force immediately. The kind ORDER_NONE ends the
 * target's order.
 * @param done As in orders_set(). It is called only if the result is SHARED_HELD.
 */
enum shared_result shared_put(struct steering *steering, enum order_scope scope, const char *name,
                              const struct order *given,
                              void (*done)(void *arg, enum outcome outcome, struct error *err),
                              void *arg);

#endif
