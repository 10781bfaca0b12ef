/*
 * Orders: what an operator wants for a while, beside the configuration.
 *
 * A real server drains, an instance of VRRP gives its addresses away, a node stands by: an order
 * has a target, a kind, an owner, a reason, a beginning and, if it is to end by itself, an end.
 * This is the part that all orders share. An order is written before it holds and before its giver
 * is answered; it outlives the agent; it ends at its time (term.h); it is forgotten with its
 * target. If the write fails, the order holds anyway, and the alarm storage-failed says so. What an
 * order means is the engine's matter, which is told what holds (hold()).
 *
 * Each engine has orders of its own, in a file of its own. Core thread, where nothing else is said.
 */
#ifndef NORIA_ORDERS_ORDERS_H
#define NORIA_ORDERS_ORDERS_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "base/log.h"
#include "base/outcome.h"

struct agent;
struct backend_call;
struct lyd_node;

/** Room for texts, with the zero byte that ends them. */
#define ORDER_TARGET_SIZE 320
#define ORDER_OWNER_SIZE 64
#define ORDER_REASON_SIZE 256

/** The kind of no order. */
#define ORDER_NONE 0

/** An order. A plain value; {0}: there is none. */
struct order {
    unsigned kind;  /**< Its place in the kinds of its engine; ORDER_NONE: there is none. */
    int32_t value;  /**< Of kinds that have one: a weight, a priority. */
    uint32_t marks; /**< Bits that the engine gives a meaning. */
    int64_t since;  /**< Nanoseconds since 1970 UTC. */
    int64_t until;  /**< When it ends by itself, or 0. */
    char owner[ORDER_OWNER_SIZE];   /**< Login name of who gave it. */
    char reason[ORDER_REASON_SIZE]; /**< Why, in the giver's words. */
};

/** Why something holds from now on. */
enum order_cause {
    ORDER_STORED, /**< It held before the agent was started. */
    ORDER_GIVEN,  /**< It was given, or, if there is none, taken back. */
    ORDER_ENDED,  /**< The time of the one before is over. */
};

/** A kind of order. */
struct order_kind {
    const char *name; /**< For the log and events: "drain". */
    bool lasts;       /**< The engine ends it, not its time. */
};

/** What can be ordered of an engine's targets. Constant. */
struct orders_type {
    const char *file;      /**< Name of the file in the state folder. */
    struct log_area *area; /**< Of the engine. */
    /** The kinds; the first is that of no order, the last has no name. Files have their places, so
     * new kinds go to the end. */
    const struct order_kind *kinds;
    /**
     * Path of the unit whose entries, by their key "name", are the targets. Orders are forgotten
     * and renamed with them, and each is told as the event resource-order. NULL: the engine sees to
     * all that.
     */
    const char *unit;
    /**
     * Path of a list of state whose entries, by their key "name", are the targets: each order is
     * told, and the engine says which targets are gone. NULL: there is none.
     */
    const char *list;
    const char *key; /**< Of that list, where it is not "name". */
    /**
     * Bring about what holds for a target from now on; kind ORDER_NONE: no order does.
     * @return false: the target is gone, and the order is forgotten.
     */
    bool (*hold)(void *arg, const char *target, const struct order *order, enum order_cause cause);
    /** What the configuration orders, which holds when another order ends. May be NULL. */
    void (*configured)(void *arg, const char *target, struct order *order);
    /**
     * Begin to end an order whose time is over. It holds until orders_ended(), and without that is
     * ended again and again. NULL: it ends at once, by hold().
     */
    void (*end)(void *arg, const char *target);
    /** Refuse an order that cannot be stored: its loss in a restart would endanger data. */
    bool only_stored;

    /* Files of the first release alone: */

    bool text; /**< The file is text, and no record. */
    /** Print an order as a line. NULL: in the common format. */
    void (*print)(FILE *stream, const char *target, const struct order *order);
    /** Read such a line. @return Where the next one begins; NULL: it is not understood. */
    const char *(*parse)(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                         struct order *order);
};

/** The orders on an engine's targets. */
struct orders;

/**
 * Read what is stored; hold() is called for each order.
 * @param arg For the functions of the type.
 * @return To be ended with orders_close(); NULL for want of memory.
 */
struct orders *orders_open(const struct orders_type *type, struct agent *agent, void *arg);

/** Store what is left, and end; NULL is legal. hold() may be called before the return. */
void orders_close(struct orders *orders);

/**
 * Give an order, or take one back with kind ORDER_NONE. It holds when its write has ended.
 * @param target A name below ORDER_TARGET_SIZE, without control characters; else it is refused.
 * @param done Called then, from the event loop; at once if it is refused or memory is short. The
 *        error is the caller's to take or leave.
 */
void orders_give(struct orders *orders, const char *target, const struct order *order,
                 void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/** orders_give() for an action, which is answered (call_done()) when the order holds. */
void orders_give_call(struct orders *orders, const char *target, const struct order *order,
                      struct backend_call *call);

/**
 * Note what the engine itself finds, or the configuration says: it holds at once, and is stored
 * soon.
 * @param done As of orders_give(), or NULL. What cannot be stored holds all the same.
 */
void orders_set(struct orders *orders, const char *target, const struct order *order,
                void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/** What the type's end() began has come to its end. Nothing, if a newer order holds by now. */
void orders_ended(struct orders *orders, const char *target);

/** Whether an order on a target waits for its write. */
bool orders_is_coming(const struct orders *orders, const char *target);

/** Whether the time of a target's order is over, and the type's end() was called. */
bool orders_is_over(const struct orders *orders, const char *target);

/** Why orders that hold are not stored; NULL if all are. Borrowed until the next turn. */
const char *orders_why_unstored(const struct orders *orders);

/**
 * Give a target that is being renamed its order under the new name, too. hold() is called as for a
 * stored order, and nobody is told. A type with a unit does not need this, or the next function.
 */
void orders_copy(struct orders *orders, const char *from, const char *to);

/** Have the new name follow what was ordered under the old one since, unless it has its own order.
 */
void orders_update_copy(struct orders *orders, const char *from, const char *to);

/** Forget a target that is gone; hold() is not called. */
void orders_forget(struct orders *orders, const char *target);

/** What holds for a target. Any thread. @param[out] order Zeroed if there is none. */
void orders_read(struct orders *orders, const char *target, struct order *order);

/**
 * Begin an order from an action: its giver, and the leaves "reason", "duration" and "until" of its
 * input, as far as it has them. Any thread.
 * @return REFUSED with what is wrong: call->error.
 */
enum outcome order_of_call(struct backend_call *call, unsigned kind, struct order *order);

/**
 * Add the leaves kind, owner, reason, since and until to the container "order" of a node's own
 * module; nothing if there is no order. Any thread.
 * @param kind Its name in the model.
 */
enum outcome order_add_state(const struct order *order, const char *kind, struct lyd_node *node,
                             struct error *err);

#endif
