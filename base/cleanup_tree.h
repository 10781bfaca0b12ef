/*
 * The macros of cleanup.h for libyang's types.
 */
#ifndef NORIA_CLEANUP_TREE_H
#define NORIA_CLEANUP_TREE_H

#include <libyang/libyang.h>

#include "base/cleanup.h"

/** For a data node to lyd_free_all(), which also frees its parents and siblings. */
#define AUTO_TREE CLEANUP(cleanup_tree)

/** The function behind AUTO_TREE. */
static inline void cleanup_tree(struct lyd_node *const *variable)
{
    lyd_free_all(*variable);
}

#endif
