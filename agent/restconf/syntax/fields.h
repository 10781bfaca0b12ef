/*
 * The query parameter "fields" (RFC 8040, 4.8.3), which selects nodes below the target. Any thread.
 */
#ifndef NORIA_RESTCONF_FIELDS_H
#define NORIA_RESTCONF_FIELDS_H

#include "agent/restconf/syntax/node.h"

/**
 * A node in the tree of selected fields. The owner frees the tree by calling fields_clear() on its
 * root.
 */
struct fields {
    const struct lysc_node *schema; /**< NULL stands for the datastore. */
    bool whole; /**< The whole subtree is selected. If false, only the nodes in `child` are. */
    struct fields *child, *next;
};

/**
 * Parse a fields expression such as "a(b;c/d);e".
 * @param top The root of the result. The caller sets its schema to the target's, and zeroes the
 *     rest.
 */
enum outcome fields_read(const struct models *models, const char *text, struct fields *top,
                         struct error *err);

/**
 * Return the selection for a child node, or NULL if the child is not selected. The result is
 * borrowed.
 */
const struct fields *fields_find(const struct fields *parent, const struct lysc_node *child);

/**
 * Free the nodes below `node` that are not selected, except list keys. Each node that is selected
 * with its whole subtree is marked with filter_name() as explicitly requested.
 */
void fields_apply(const struct fields *fields, struct lyd_node *node);

/** Free all of a tree of fields except its root, `top`. */
void fields_clear(struct fields *top);

#endif
