/*
 * Declarations that the files of agent/orders share.
 */
#ifndef NORIA_ORDERS_INTERNAL_H
#define NORIA_ORDERS_INTERNAL_H

#include <uv.h>

#include "agent/core/agent.h"
#include "agent/orders/orders.h"
#include "agent/transaction/renames.h"
#include "agent/transaction/transaction.h"
#include "base/hash_table.h"
#include "base/state_file.h"

/** An operator's order, such as a drain, that is waiting to be written to the state file. */
struct order_giving {
    struct state_file_waiter waiter;
    struct orders *orders;
    uint64_t number; /**< A sequence number that shows which of two orders is newer. */
    char *target;    /**< The target's name. Owned. */
    /** The order to put into effect after the write, or NULL if it is already in force. Owned. */
    struct order *order;
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

/** An object, such as a real server, on which an operator's order is in force or pending. */
struct order_target {
    struct hash_link link; /**< Must be the first field. */
    char *name;            /**< Owned. */
    struct order *order;   /**< The order in force, or NULL. Owned. */
    /**
     * When the order expires, on the clock of milliseconds_now(). It is 0 for an order that was
     * given without a duration.
     */
    int64_t due;
    bool over;       /**< The order has expired, and the engine has been asked to undo it. */
    bool copied;     /**< The order is a copy that orders_copy() made for a rename. */
    uint64_t number; /**< The sequence number of the last order, or of its cancellation. */
    struct order_giving *newest; /**< The newest order still waiting for its write, or NULL. */
};

/** All operator orders (temporary overrides, such as drains) of one engine. */
struct orders {
    struct orders *next; /**< In the list that begins at agent->orders. */
    const struct orders_type *type;
    struct agent *agent;
    void *arg;
    struct state_file_type file_type;
    struct state_file *file;
    /**
     * Guards the table `targets` and each target's field `order`. The core thread reads both
     * without taking this lock.
     */
    uv_mutex_t lock;
    struct hash_table targets;
    uint64_t last;      /**< The highest sequence number so far. */
    uv_timer_t due;     /**< Fires when the next order expires. */
    uv_timer_t loss;    /**< Runs while the alarm orders-lost is active. */
    int64_t next_end;   /**< When the timer `due` fires, by milliseconds_now(), or 0. */
    char unstored[256]; /**< Why the latest orders could not be written to disk, or "". */
    uint32_t boot;      /**< From orders_read_boot() if type->clustered is set, and otherwise 0. */
    bool outdated;      /**< orders_recall() has changed an order, so the file must be written. */
    struct transactions_follower follower;
    struct rename_follower renames;
};

/* Functions of orders.c. */

/** Restore an operator's order that was read from the state file. May change `order`. */
void orders_recall(struct orders *orders, const char *target, struct order *order);

/* Functions of boot.c. */

/**
 * Mark a cluster manager's order with the present boot. If it has the mark of another boot, give it
 * type->stopped_kind. New orders, and those that version 0.3.0 has stored, have no mark.
 * @return Whether the order has changed.
 */
bool orders_follow_boot(const struct orders *orders, struct order *order);

/*
 * Functions of lines.c. These two are the callbacks of struct state_file_type that write and read
 * the file of orders. `arg` is the struct orders.
 */

bool orders_write(FILE *stream, const void *arg);
enum outcome orders_read_file(void *arg, char *data, size_t size, struct error *err);

/**
 * Print or parse one order as a line of tab-separated fields. These functions are used if struct
 * orders_type has no callbacks `print` and `parse`.
 */
void orders_print(FILE *stream, const char *target, const struct order *order);
const char *orders_parse(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                         struct order *order);

/* Functions of metrics.c. */

/** Add a set of orders to the list that the metrics read, or remove the set from that list. */
void orders_list(struct orders *orders);
void orders_unlist(struct orders *orders);

/* Functions of notices.c. */

/**
 * Log that the operator's order on `target` has changed, and emit the event resource-order.
 * `target` is a key in the YANG list that orders_type.unit or orders_type.list names.
 */
void orders_notify(const struct orders *orders, const char *target, const struct order *order,
                   enum order_cause cause);

#endif
