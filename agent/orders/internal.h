/*
 * The inside of orders, for their files.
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

/** An order that is being stored. */
struct order_giving {
    struct state_file_waiter waiter;
    struct orders *orders;
    uint64_t number;     /**< Its place among all that was ordered. */
    char *target;        /**< Owned, as the next. */
    struct order *order; /**< NULL: it holds already. */
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

/** A target that something is or will be ordered of. */
struct order_target {
    struct hash_link link; /**< First. */
    char *name;            /**< Owned. */
    struct order *order;   /**< What holds, or NULL. Owned. */
    int64_t due;     /**< When it is to be ended, by milliseconds_now(); 0: not after a span. */
    bool over;       /**< Its engine was asked to end it. */
    bool copied;     /**< What holds is a copy for a rename (orders_copy()). */
    uint64_t number; /**< Its place, or that of the end of the last one. */
    struct order_giving *newest; /**< What will hold when it is stored, or NULL. */
};

/** All of an engine. */
struct orders {
    const struct orders_type *type;
    struct agent *agent;
    void *arg;
    struct state_file_type file_type;
    struct state_file *file;
    uv_mutex_t lock; /**< Guards the tree and what holds. The core thread reads without it. */
    struct hash_table targets;
    uint64_t last;      /**< The highest number that was given. */
    uv_timer_t due;     /**< Runs until an order is to end. */
    uv_timer_t loss;    /**< Runs while the alarm orders-lost stands. */
    int64_t next_end;   /**< When the timer fires, by milliseconds_now(); or 0. */
    char unstored[256]; /**< See orders_why_unstored(); or "". */
    struct transactions_follower follower;
    struct rename_follower renames;
};

/* orders.c */

/** Take what was stored. @return false for want of memory. */
bool orders_recall(struct orders *orders, const char *target, const struct order *order);

/* lines.c: the file. As in struct state_file_type, the argument is the orders. */

bool orders_write(FILE *stream, const void *arg);
enum outcome orders_read_file(void *arg, char *data, size_t size, struct error *err);

/** An order in the common format: struct orders_type. */
void orders_print(FILE *stream, const char *target, const struct order *order);
const char *orders_parse(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                         struct order *order);

/* notices.c */

/** Tell what holds for an entry of the type's unit or list. */
void orders_notify(const struct orders *orders, const char *target, const struct order *order,
                   enum order_cause cause);

#endif
