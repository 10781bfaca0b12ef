/*
 * The parameter fields (RFC 8040, 4.8.3): which nodes below a target are wanted. Any thread.
 */
#ifndef NORIA_RESTCONF_FIELDS_H
#define NORIA_RESTCONF_FIELDS_H

#include "agent/restconf/syntax/node.h"

/** A wanted node, as a tree. Its owner ends the top one with fields_clear(). */
struct fields {
    const struct lysc_node *schema; /**< NULL: the datastore. */
    bool whole;                     /**< All of it is wanted; else only the children that follow. */
    struct fields *child, *next;
};

/** Read an expression, "a(b;c/d);e". @param top Has the schema of the target, and nothing else. */
enum outcome fields_read(const struct models *models, const char *text, struct fields *top,
                         struct error *err);

/** What is wanted of a child, or NULL. Borrowed. */
const struct fields *fields_find(const struct fields *parent, const struct lysc_node *child);

/** Free what is not wanted below a node, but for keys. What is wanted whole gets filter_name(). */
void fields_apply(const struct fields *fields, struct lyd_node *node);

/** Free all below the top. */
void fields_clear(struct fields *top);

#endif
