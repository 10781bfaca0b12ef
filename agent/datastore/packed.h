/*
 * Packed trees: a copy of a tree in one block of memory, with other values in some leaves.
 *
 * libyang reads, compares and copies a packed tree like any other, and may add nodes to it. It must
 * never change or free a packed node. A leaf that keeps its value borrows it, so the original has
 * to outlive the copy. Any thread.
 */
#ifndef NORIA_DATASTORE_PACKED_H
#define NORIA_DATASTORE_PACKED_H

#include <libyang/libyang.h>
#include <stdbool.h>

#include "agent/datastore/span.h"

/** The bytes of a packed copy of a tree; 0 if it has metadata, anydata or opaque nodes. */
size_t packed_size(const struct lyd_node *tree);

/**
 * Make a packed copy.
 * @param tree Without hash tables (plain.h).
 * @param size Its packed_size().
 * @param leaves Leaves of the tree in its order, whose types need neither prefixes nor other nodes.
 *        NULL: the copy is an exact one.
 * @param values For each of them the text of its new value; without a text it keeps its own.
 * @return To be freed with packed_free(). NULL if a value does not fit its type, if two instances
 * of a list may have the same keys or are not in libyang's order, or for want of memory.
 */
struct lyd_node *packed_copy(const struct lyd_node *tree, size_t size,
                             const struct lyd_node *const *leaves, const struct span *values,
                             size_t count);

/** Whether a tree is a packed one. */
static inline bool is_packed(const struct lyd_node *tree)
{
    return tree && tree->priv;
}

/** Free a packed tree, with what was added to it. */
void packed_free(struct lyd_node *tree);

#endif
