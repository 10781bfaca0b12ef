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

#include <stdint.h>
#include <stdio.h>

#include "base/log.h"
#include "base/outcome.h"

struct agent;
struct backend_call;
struct json_t;
struct lyd_node;
struct metric_table;

/** The buffer sizes of the strings, including the terminating NUL. */
#define ORDER_TARGET_SIZE 384
#define ORDER_OWNER_SIZE 64
#define ORDER_REASON_SIZE 256

/** The value of order.kind that means "no order". */
#define ORDER_NONE 0

/** An operator's temporary override, such as a drain, as a plain value. All zero means no order. */
struct order {
    unsigned kind;                /**< The index into orders_type.kinds, or ORDER_NONE. */
    int32_t value;                /**< A parameter of some kinds, such as a weight or a priority. */
    uint32_t marks;               /**< Flags that the engine defines. */
    int64_t since;                /**< When the order was given, in nanoseconds since 1970 UTC. */
    int64_t until;                /**< When the order expires, or 0 for never. */
    char owner[ORDER_OWNER_SIZE]; /**< The login name of the user who gave the order. */
    char reason[ORDER_REASON_SIZE]; /**< The reason that the user gave. */
};

/** Why the operator's order (such as a drain) on a target has changed. */
enum order_cause {
    ORDER_STORED, /**< The order was restored from the state file at the agent's start. */
    ORDER_GIVEN,  /**< An order was given or cancelled. */
    ORDER_ENDED,  /**< The previous order has expired. */
};

/** A kind of operator's order, such as "drain". */
struct order_kind {
    const char *name; /**< The name for the log and events, such as "drain". */
    bool lasts;       /**< Orders of this kind do not expire; the engine ends them. */
};

/**
 * Describes the operator orders (temporary overrides) that an engine supports: their kinds, their
 * targets and the engine's callbacks. It is constant.
 */
struct orders_type {
    const char *file; /**< Name of the file in the state folder. */
    /** The kind of the targets, as in "real-server", for the metrics. NULL leaves them out. */
    const char *object;
    /** Add the engine's own rows to the metrics, by orders_add_age(). May be NULL. Any thread. */
    void (*add_ages)(void *arg, struct metric_table *table);
    struct log_area *area; /**< The engine's log area. */
    /**
     * The kinds of order. The first is ORDER_NONE, and an element without a name ends the array.
     * Files store the index, so add new kinds at the end.
     */
    const struct order_kind *kinds;
    /**
     * The schema path of the configuration list whose entries are the targets of orders, identified
     * by their key "name". An order is then deleted or renamed together with its list entry, and
     * its changes are reported as the event resource-order. If this field is NULL, the engine must
     * delete, rename and report orders itself.
     */
    const char *unit;
    /**
     * The schema path of an operational state list whose entries are the targets of orders,
     * identified by their key "name". May be NULL. If it is set, orders are reported as events, but
     * the engine must report deleted targets itself.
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
     * Start to undo an operator's order that has expired. The order stays in force until the engine
     * calls orders_ended(), and until then this callback is retried periodically. If the callback
     * is NULL, an expired order ends at once through hold().
     */
    void (*end)(void *arg, const char *target);
    /**
     * If true, an order is refused if it cannot be written to disk, because losing the order in a
     * restart would endanger data.
     */
    bool only_stored;
    /**
     * A cluster manager's resource agent gives some of these orders. Such an order has the node's
     * boot in order.marks, and becomes one of `stopped_kind` at the next boot.
     */
    bool clustered;
    unsigned stopped_kind; /**< What a stop of the cluster's resource leaves, or ORDER_NONE. */

    /* These fields exist only for the file formats of the first release: */

    bool text; /**< The state file is plain text, not in the format of base/record.h. */
    /**
     * Print an order as one line of the state file. If NULL, the default tab-separated format is
     * used.
     */
    void (*print)(FILE *stream, const char *target, const struct order *order);
    /**
     * Parse a line that print() wrote. Return the start of the next line, or NULL on a syntax
     * error.
     */
    const char *(*parse)(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                         struct order *order);
};

/** The operator orders (temporary overrides, such as drains) of one engine. */
struct orders;

/**
 * Load an engine's operator orders from their state file, and put each into effect with
 * type->hold().
 * @param arg Passed to the callbacks in `type`.
 * @return The orders, to be closed with orders_close().
 */
struct orders *orders_open(const struct orders_type *type, struct agent *agent, void *arg);

/**
 * Write pending changes to disk and free `orders`, which may be NULL. The engine's callback hold()
 * may still be called during this call.
 */
void orders_close(struct orders *orders);

/**
 * Issue an operator's order, such as a drain, or cancel the target's order with the kind
 * ORDER_NONE. The change takes effect when its write to disk has finished.
 * @param target The target's name. It is refused unless it is shorter than ORDER_TARGET_SIZE and
 *     free of control characters.
 * @param done Called from the event loop after the write, or at once on refusal. The callback may
 *     take ownership of the error, but need not.
 */
void orders_give(struct orders *orders, const char *target, const struct order *order,
                 void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/**
 * Like orders_give(), for each key of a JSON object. `done` is called once, when all have the
 * order.
 * @param targets Has at least one key, and only such as orders_give() accepts. Borrowed.
 */
void orders_give_all(struct orders *orders, struct json_t *targets, const struct order *order,
                     void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);

/** A callback `done` for these functions, which ends the struct backend_call `arg`. */
void orders_answer(void *arg, enum outcome outcome, struct error *err);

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
 * Report that the engine has finished undoing the target's expired order, as orders_type.end()
 * requested. The call has no effect if a newer order is in force.
 */
void orders_ended(struct orders *orders, const char *target);

/** Return the kind of an order on the target that still waits for the disk, or ORDER_NONE. */
unsigned orders_coming_kind(const struct orders *orders, const char *target);

/** Like orders_read(), but an order or its end that still waits for the disk counts. */
void orders_read_coming(struct orders *orders, const char *target, struct order *order);

/** Call `function` for each target that has an order. The function must change none. */
void orders_each(const struct orders *orders, void (*function)(void *arg, const char *target),
                 void *arg);

/**
 * Whether the operator's order on the target has expired, and orders_type.end() has been called to
 * undo it.
 */
bool orders_is_over(const struct orders *orders, const char *target);

/**
 * Return why some of the operator orders in force could not be written to disk, or NULL if all are
 * stored. The string is borrowed until the next pass of the event loop.
 */
const char *orders_why_unstored(const struct orders *orders);

/**
 * Prepare the rename of a target: copy the operator's order from the name `from` to the name `to`.
 * The engine's hold() is called with ORDER_STORED, and no event is sent. An engine that sets
 * orders_type.unit needs neither this function nor orders_update_copy().
 */
void orders_copy(struct orders *orders, const char *from, const char *to);

/**
 * Update the copy that orders_copy() made under the name `to`, if the order under `from` has
 * changed since. Do nothing if `to` has received an order of its own.
 */
void orders_update_copy(struct orders *orders, const char *from, const char *to);

/** Discard the operator's order on a deleted target, without calling the engine's hold(). */
void orders_forget(struct orders *orders, const char *target);

/**
 * Copy the operator's order that is in force on a target into `order`, or zero `order` if there is
 * no such order. Any thread.
 */
void orders_read(struct orders *orders, const char *target, struct order *order);

/**
 * Initialise an order from an action's user and its optional input leaves "reason", "duration" and
 * "until". Any thread.
 * @return REFUSED, with call->error set, if the input is invalid.
 */
enum outcome order_of_call(struct backend_call *call, unsigned kind, struct order *order);

/**
 * Add an operator's order to the operational state, as the container "order" below `node` and in
 * the same YANG module. Its leaves are kind, owner, reason, since and until. Nothing is added for
 * ORDER_NONE. Any thread.
 * @param kind The name of the order's kind in the YANG model.
 */
void order_add_state(const struct order *order, const char *kind, struct lyd_node *node);

/** Return a number that identifies the node's present boot, or 0 if it is unknown. Any thread. */
uint32_t orders_read_boot(void);

#endif
