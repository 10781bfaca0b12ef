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

/** An order that is waiting for its write to the state file. */
struct order_giving {
    struct state_file_waiter waiter;
    struct orders *orders;
    uint64_t number;     /**< A sequence number that shows which of two orders is newer. */
    char *target;        /**< The target's name. Owned. */
    struct order *order; /**< Owned. NULL if the order is already in force. */
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

/** A target that has an order in force or pending. */
struct order_target {
    struct hash_link link; /**< Must be the first member. */
    char *name;            /**< Owned. */
    struct order *order;   /**< The order in force, or NULL. Owned. */
    /** When to end the order, by milliseconds_now(). 0 if it does not end after a duration. */
    int64_t due;
    bool over;       /**< The engine has been asked to end the order. */
    bool copied;     /**< The order is a copy that orders_copy() made for a rename. */
    uint64_t number; /**< The sequence number of the last order, or of its cancellation. */
    struct order_giving *newest; /**< The newest order still waiting for its write, or NULL. */
};

/** All orders of one engine. */
struct orders {
    const struct orders_type *type;
    struct agent *agent;
    void *arg;
    struct state_file_type file_type;
    struct state_file *file;
    /**
     * Guards the table of targets and their orders in force. The core thread reads them without it.
     */
    uv_mutex_t lock;
    struct hash_table targets;
    uint64_t last;      /**< The highest sequence number so far. */
    uv_timer_t due;     /**< Fires when the next order is due to end. */
    uv_timer_t loss;    /**< Runs while the alarm orders-lost is active. */
    int64_t next_end;   /**< When the timer `due` fires, by milliseconds_now(), or 0. */
    char unstored[256]; /**< The text for orders_why_unstored(), or "". */
    struct transactions_follower follower;
    struct rename_follower renames;
};

/* orders.c */

/** Restore an order that was read from the state file. Return false if out of memory. */
bool orders_recall(struct orders *orders, const char *target, const struct order *order);

/*
 * lines.c: the callbacks of struct state_file_type that write and read the file. arg is the struct
 * orders.
 */

bool orders_write(FILE *stream, const void *arg);
enum outcome orders_read_file(void *arg, char *data, size_t size, struct error *err);

/** Print or parse one line in the common format. These are the defaults for struct orders_type. */
void orders_print(FILE *stream, const char *target, const struct order *order);
const char *orders_parse(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                         struct order *order);

/* notices.c */

/**
 * Log a change of the order on a target, and emit the event resource-order. The target is an entry
 * of the type's unit or list.
 */
void orders_notify(const struct orders *orders, const char *target, const struct order *order,
                   enum order_cause cause);

#endif
