/*
 * Edits: what edit-config says, made on a snapshot.
 *
 * Pure functions of a snapshot and an edit; any thread may call them. An edited entry is
 * valid if the quick validation finds it right (entry_new_checked()); no other is validated here.
 */
#ifndef NORIA_DATASTORE_EDIT_H
#define NORIA_DATASTORE_EDIT_H

#include "agent/datastore/snapshot.h"

/** The operations of RFC 6241, 7.2, and those that a node inherits. */
enum edit_operation { EDIT_MERGE, EDIT_REPLACE, EDIT_CREATE, EDIT_DELETE, EDIT_REMOVE, EDIT_NONE };

/**
 * Make an edit.
 * @param base What is edited.
 * @param edit First top-level node of the <config>, as libyang parses it with LYD_PARSE_ONLY |
 *        LYD_PARSE_OPAQ; NULL is an empty edit.
 * @param operation What nodes do that carry no operation: EDIT_MERGE, EDIT_NONE, or EDIT_REPLACE,
 *        which replaces the whole configuration.
 * @param[out] result The edited snapshot, with one reference; entries that did not change are
 * shared.
 * @return REFUSED with the path of the element that is wrong; nothing is edited then.
 */
enum outcome edit_snapshot(const struct schema *schema, const struct snapshot *base,
                           const struct lyd_node *edit, enum edit_operation operation,
                           struct snapshot **result, struct error *err);

/**
 * The operation of a node of an edit.
 * @param inherited For a node that carries none.
 */
enum edit_operation edit_operation_of(const struct lyd_node *node, enum edit_operation inherited);

/**
 * Edit the children of a node (edit_tree.c).
 * @param target Node to be changed, of a tree of the caller's own.
 * @param edit Node of the edit with the same schema.
 * @param skip Whether a child of edit is dealt with elsewhere; may be NULL.
 */
enum outcome edit_children(struct lyd_node *target, const struct lyd_node *edit,
                           enum edit_operation operation,
                           bool (*skip)(const struct lyd_node *child, void *arg), void *arg,
                           struct error *err);

/** Say what is wrong with an element that libyang could not make data of. @return REFUSED. */
enum outcome edit_refuse_opaque(const struct lyd_node *node, struct error *err);

/** refuse() with the path of a node of the edit and its name as the bad-element. @return REFUSED.
 */
enum outcome edit_refuse(const struct lyd_node *node, enum error_tag tag, struct error *err,
                         const char *format, ...) __attribute__((format(printf, 4, 5)));

/** Whether a node exists as RFC 6243's explicit mode sees it: defaults alone do not count. */
bool edit_exists(const struct lyd_node *node);

/** Free all below a node that does not exist as edit_exists() sees it. NULL is legal. */
void edit_drop_defaults(struct lyd_node *parent);

/* edit_order.c */

/** The value of an attribute of a node of an edit, or NULL. Borrowed. */
const char *edit_attribute(const struct lyd_node *node, const char *module, const char *name);

/**
 * Refuse an attribute of edits that has no namespace: libyang drops it, and what was to be deleted
 * would be merged.
 * @param name "operation" or "insert".
 * @return REFUSED (unknown-attribute).
 */
enum outcome edit_refuse_bare(const char *name, struct error *err);

/**
 * Refuse attributes that give a node its place where the order is not the user's (8.3.1).
 * @param edit A node of the edit with a schema.
 * @return DONE, or REFUSED (unknown-attribute).
 */
enum outcome edit_check_order(const struct lyd_node *edit, struct error *err);

/**
 * Put an instance of a list whose order is the user's where the edit wants it.
 * @param node A new one, or one that is there and stays if the edit says nothing of its place.
 */
enum outcome edit_insert_ordered(struct lyd_node *target, struct lyd_node *node,
                                 const struct lyd_node *edit, struct error *err);

/* edit_tree.c */

/**
 * The child of a parent that stands for a node of another tree: the same instance of a list or
 * leaf-list, or the node of that name, whatever its value. NULL if there is none, or parent is
 * NULL.
 */
struct lyd_node *edit_twin(const struct lyd_node *node, const struct lyd_node *parent);

/** Whether two children of one node cannot be there together: cases of one choice. */
bool edit_excludes(const struct lysc_node *schema, const struct lysc_node *other);

#endif
