/*
 * Comparing the order of two versions of a user-ordered list. Pure; any thread.
 */
#ifndef NORIA_DATASTORE_EDIT_ORDER_H
#define NORIA_DATASTORE_EDIT_ORDER_H

#include <libyang/libyang.h>

/**
 * For a walk over both versions, side by side: skip the instances that the other version lacks, or
 * that the walk has passed there.
 * @param node, other Where the walk is in each version; NULL: at the end.
 * @return node or a later instance; NULL if none is left.
 */
const struct lyd_node *edit_next_kept(const struct lyd_node *node, const struct lyd_node *other);

#endif
