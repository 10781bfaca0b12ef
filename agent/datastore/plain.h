/*
 * Trees that many threads read.
 *
 * libyang keeps a hash table of a node's children, and its look-ups write into it: they put another
 * function in for a while. So trees that threads share have none; libyang then looks at one child
 * after the other. Beside, the tables take more memory than the nodes of a small entry. So does
 * what libyang 3 keeps of the order of lists.
 */
#ifndef NORIA_DATASTORE_PLAIN_H
#define NORIA_DATASTORE_PLAIN_H

#include <libyang/libyang.h>
#include <stdbool.h>

/**
 * Take the hash table from one node, and the order of the lists below it.
 * @param node Of a tree of this thread's own, whose top is a container or a notification.
 * @return false for want of memory.
 */
bool plain_node(struct lyd_node *node);

/** plain_node() of a node and of all below it. */
bool plain_tree(struct lyd_node *tree);

/**
 * Whether two nodes are equal with all below them, in the same order and with the same defaults.
 * lyd_compare_single() of libyang 3 searches for each instance, which is quadratic in a plain tree.
 */
bool plain_same(const struct lyd_node *one, const struct lyd_node *other);

#endif
