/*
 * Tells an operator that a new order has replaced a colleague's, or has dropped a reason. An order
 * replaces only the one of its sort on its own target. Main thread.
 */
#ifndef NORIA_CLIENT_REPLACED_ORDER_H
#define NORIA_CLIENT_REPLACED_ORDER_H

#include "cli/operate/target.h"

/** The orders that a new order may replace. */
struct replaced {
    struct lyd_node *data;          /**< The whole reply. Owned. */
    const struct lyd_node **orders; /**< The orders in `data`. The array is owned. */
    size_t count, room;
};

/**
 * Read the target's own orders of the new order's sort. Call it before the order is given.
 * @param replaced Is all zero. End it with replaced_clear().
 */
void replaced_read(struct session *session, const struct target *target, struct replaced *replaced);

/** After the order was given, name the first notable order that it has replaced, if any. */
void replaced_print(struct session *session, const struct target *target,
                    const struct replaced *before);

/** Free what the struct owns. */
void replaced_clear(struct replaced *replaced);

#endif
