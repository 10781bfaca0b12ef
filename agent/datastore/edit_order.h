/*
 * Compares the order of two versions of a user-ordered list. Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_EDIT_ORDER_H
#define NORIA_DATASTORE_EDIT_ORDER_H

#include <libyang/libyang.h>

/**
 * Advance a side-by-side walk over two versions of a list. Skip the instances that the other
 * version lacks, or that the walk has already passed in the other version.
 * @param node,other The current position in each version; NULL means the end.
 * @return 'node' or a later instance, or NULL if none is left.
 */
const struct lyd_node *edit_next_kept(const struct lyd_node *node, const struct lyd_node *other);

#endif
