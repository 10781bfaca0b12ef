/*
 * Compares the order of two versions of a user-ordered list. Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_EDIT_ORDER_H
#define NORIA_DATASTORE_EDIT_ORDER_H

#include <libyang/libyang.h>

/**
 * Find the next instance that two versions of a user-ordered list have in the same relative order.
 * Starting at `node`, skip each instance that the other version lacks or has before `other`.
 * @param node,other The current position in each version; NULL means the end.
 * @return `node` or a later instance, or NULL if none is left.
 */
const struct lyd_node *edit_next_kept(const struct lyd_node *node, const struct lyd_node *other);

#endif
