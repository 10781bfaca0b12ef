/*
 * The nodes of two trees that stand for the same: by them trees are compared. Pure functions.
 */
#ifndef NORIA_CLI_PAIRS_H
#define NORIA_CLI_PAIRS_H

#include <libyang/libyang.h>
#include <stdbool.h>

/**
 * The node among others that stands for the same: the leaf whatever its value, the value of a
 * leaf-list, the entry with the same keys.
 * @param siblings Any of the others; may be NULL.
 */
struct lyd_node *pair_of(const struct lyd_node *siblings, const struct lyd_node *node);

/** The same of a leaf or a value of a leaf-list, if the value is the same, too. */
struct lyd_node *pair_same(const struct lyd_node *siblings, const struct lyd_node *node);

/**
 * Whether entries or values that their users order are in another order among the others.
 * @param first The first of them. Those that are on one side alone do not count.
 */
bool pair_reordered(const struct lyd_node *siblings, const struct lyd_node *first);

#endif
