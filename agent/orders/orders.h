/*
 * An order is a temporary instruction from an operator, kept apart from the configuration: drain a
 * real server, make a VRRP instance give up its addresses, put a node on standby.
 *
 * An order has a target, a kind, an owner, a reason, a start time and optionally an end time. This
 * code is what all orders share. An order is written to disk before it takes effect and before the
 * operator gets a reply. It survives a restart of the agent, expires at its end time (term.h), and
 * is removed with its target. If the write fails, the order takes effect anyway, and the alarm
 * storage-failed is raised. Each engine defines what its orders mean, and its callback hold() puts
 * them into effect.
 *
 * Each engine has its own orders in its own file. Core thread, unless stated otherwise.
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

/** The buffer sizes of the strings, including the terminating NUL. */
#define ORDER_TARGET_SIZE 320
#define ORDER_OWNER_SIZE 64
#define ORDER_REASON_SIZE 256

/** The kind that means "no order". */
#define ORDER_NONE 0

/** An order, as a plain value. All zero means no order. */
struct order {
    unsigned kind;                /**< The index into the engine's kinds, or ORDER_NONE. */
    int32_t value;                /**< A parameter of some kinds, such as a weight or a priority. */
    uint32_t marks;               /**< Flags that the engine defines. */
    int64_t since;                /**< When the order was given, in nanoseconds since 1970 UTC. */
    int64_t until;                /**< When the order expires, or 0 for never. */
    char owner[ORDER_OWNER_SIZE]; /**< The login name of the user who gave the order. */
    char reason[ORDER_REASON_SIZE]; /**< The reason that the user gave. */
};

/** Why the order in force on a target has changed. */
enum order_cause {
    ORDER_STORED, /**< The order was restored from the state file at the agent's start. */
    ORDER_GIVEN,  /**< An order was given or cancelled. */
    ORDER_ENDED,  /**< The previous order has expired. */
};

/** A kind of order. */
struct order_kind {
    const char *name; /**< The name for the log and events, such as "drain". */
    bool lasts;       /**< Orders of this kind do not expire; the engine ends them. */
};

/** The constant description of an engine's orders: their kinds, targets and callbacks. */
struct orders_type {
    const char *file;      /**< Name of the file in the state folder. */
    struct log_area *area; /**< The engine's log area. */
    /**
     * The kinds of order. The first is ORDER_NONE, and an element without a name ends the array.
     * Files store the index, so add new kinds at the end.
     */
    const struct order_kind *kinds;
    /**
     * Path of the configuration list (the unit) whose entries are the targets, identified by their
     * key "name". An order is then dropped or renamed together with its entry, and is reported as
     * the event resource-order. If NULL, the engine does all that itself.
     */
    const char *unit;
    /**
     * The path of a state list whose entries are the targets, named by their key "name", or NULL.
     * Each order is then reported as an event, but the engine must say which targets are gone.
     */
    const char *list;
    const char *key; /**< The key of the state list, if it is not "name". */
    /**
     * Put an order into effect on a target. The kind ORDER_NONE means that no order applies any
     * more.
     * @return false if the target is gone. The order is then dropped.
     */
    bool (*hold)(void *arg, const char *target, const struct order *order, enum order_cause cause);
    /**
     * Get the order that the configuration implies, which takes effect when another order expires.
     * May be NULL.
     */
    void (*configured)(void *arg, const char *target, struct order *order);
    /**
     * Start to end an expired order. The order stays in force until orders_ended() is called, and
     * until then this callback is retried periodically. If it is NULL, the order ends at once
     * through hold().
     */
    void (*end)(void *arg, const char *target);
    /** Refuse an order that cannot be stored: its loss in a restart would endanger data. */
    bool only_stored;

    /* These fields exist only for the file formats of the first release: */

    bool text; /**< The file is plain text, not a record. */
    /** Print an order as a line. If this is NULL, the common format is used. */
    void (*print)(FILE *stream, const char *target, const struct order *order);
    /**
     * Parse a line that print() wrote. Return the start of the next line, or NULL on a syntax
     * error.
     */
    const char *(*parse)(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                         struct order *order);
};

/** The orders on an engine's targets. */
struct orders;

/**
 * Load an engine's stored orders, and call hold() for each.
 * @param arg Passed to the type's callbacks.
 * @return The orders, to be closed with orders_close(), or NULL if out of memory.
 */
struct orders *orders_open(const struct orders_type *type, struct agent *agent, void *arg);

/** Write pending changes and free the orders, which may be NULL. It may still call hold(). */
void orders_close(struct orders *orders);

/**
 * Give an order, or cancel one with the kind ORDER_NONE. It takes effect when its write has
 * finished.
 * @param target The target's name. It is refused unless it is shorter than ORDER_TARGET_SIZE and
 *     free of control characters.
 * @param done Called from the event loop after the write, or at once on refusal or if out of
 *     memory. The callback may take over the error, but need not.
 */
void orders_give(struct orders *orders, const char *target, const struct order *order,
                 void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/**
 * Call orders_give() for a YANG action, and reply with call_done() when the order has taken effect.
 */
void orders_give_call(struct orders *orders, const char *target, const struct order *order,
                      struct backend_call *call);

/**
 * Record an order that comes from the engine itself or from the configuration. It takes effect at
 * once, and is stored soon after.
 * @param done As for orders_give(), or NULL. The order stays in force even if it cannot be stored.
 */
void orders_set(struct orders *orders, const char *target, const struct order *order,
                void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/**
 * Report that the engine has finished what end() started. It has no effect if a newer order is in
 * force.
 */
void orders_ended(struct orders *orders, const char *target);

/** Whether an order on the target is waiting to be written. */
bool orders_is_coming(const struct orders *orders, const char *target);

/** Whether the target's order has expired and the type's end() has been called. */
bool orders_is_over(const struct orders *orders, const char *target);

/**
 * Return why some orders in force are not stored, or NULL if all are. The string is borrowed until
 * the next pass of the event loop.
 */
const char *orders_why_unstored(const struct orders *orders);

/**
 * Copy the order of a target that is being renamed to the new name. hold() is called with
 * ORDER_STORED, and no event is sent. An engine that sets orders_type.unit needs neither this
 * function nor orders_update_copy().
 */
void orders_copy(struct orders *orders, const char *from, const char *to);

/**
 * Update the copy under the name 'to' if the order under 'from' has changed since orders_copy(). Do
 * nothing if 'to' has received an order of its own.
 */
void orders_update_copy(struct orders *orders, const char *from, const char *to);

/** Drop the order of a target that is gone, without calling hold(). */
void orders_forget(struct orders *orders, const char *target);

/** Get the order in force on a target. Any thread. @param[out] order Zeroed if there is none. */
void orders_read(struct orders *orders, const char *target, struct order *order);

/**
 * Initialise an order from an action's user and its optional input leaves "reason", "duration" and
 * "until". Any thread.
 * @return REFUSED, with call->error set, if the input is invalid.
 */
enum outcome order_of_call(struct backend_call *call, unsigned kind, struct order *order);

/**
 * Add an order's leaves kind, owner, reason, since and until to the container "order" in the node's
 * own module. It adds nothing if there is no order. Any thread.
 * @param kind The name of the order's kind in the YANG model.
 */
enum outcome order_add_state(const struct order *order, const char *kind, struct lyd_node *node,
                             struct error *err);

#endif
