/*
 * Apply the content of an <edit-config> to a snapshot of the configuration.
 *
 * These are pure functions of a snapshot and an edit, so any thread may call them. An edited
 * configuration entry is marked valid if it passes the agent's fast checks, which do not use
 * libyang's validation (entry_new_checked()). No other validation happens here.
 */
#ifndef NORIA_DATASTORE_EDIT_H
#define NORIA_DATASTORE_EDIT_H

#include "agent/datastore/snapshot.h"

/** The edit operations of RFC 6241, 7.2, including the default operations that a node inherits. */
enum edit_operation { EDIT_MERGE, EDIT_REPLACE, EDIT_CREATE, EDIT_DELETE, EDIT_REMOVE, EDIT_NONE };

/**
 * Apply an edit to a snapshot, giving a new snapshot.
 * @param base The snapshot to edit.
 * @param edit The first top-level node of the <config>, as libyang parses it with LYD_PARSE_ONLY |
 *     LYD_PARSE_OPAQ. NULL is an empty edit.
 * @param operation The default for nodes without an operation attribute: EDIT_MERGE, EDIT_NONE, or
 *     EDIT_REPLACE, which replaces the whole configuration.
 * @param[out] result The edited snapshot, with one reference. It shares the unchanged entries with
 *     'base'.
 * @return REFUSED with the path of the offending element; nothing is edited then.
 */
enum outcome edit_snapshot(const struct schema *schema, const struct snapshot *base,
                           const struct lyd_node *edit, enum edit_operation operation,
                           struct snapshot **result, struct error *err);

/**
 * Return the operation of a node of an edit.
 * @param inherited The result for a node without an operation attribute.
 */
enum edit_operation edit_operation_of(const struct lyd_node *node, enum edit_operation inherited);

/**
 * Apply the children of an edit node to the children of a target node (edit_tree.c).
 * @param target The node to change, in a tree that the caller owns.
 * @param edit The node of the edit that corresponds to `target`. Both have the same schema node.
 * @param skip Returns true for a child of `edit` that is handled elsewhere. May be NULL.
 */
enum outcome edit_children(struct lyd_node *target, const struct lyd_node *edit,
                           enum edit_operation operation,
                           bool (*skip)(const struct lyd_node *child, void *arg), void *arg,
                           struct error *err);

/**
 * Fill in the error for an element that libyang could not parse as data (an opaque node). @return
 * REFUSED.
 */
enum outcome edit_refuse_opaque(const struct lyd_node *node, struct error *err);

/**
 * Like refuse(), but take the error's path and its bad-element from a node of the edit. @return
 * REFUSED.
 */
enum outcome edit_refuse(const struct lyd_node *node, enum error_tag tag, struct error *err,
                         const char *format, ...) __attribute__((format(printf, 4, 5)));

/**
 * Whether a node exists in the sense of RFC 6243's explicit mode. A node that is only an implicit
 * default does not count as existing.
 */
bool edit_exists(const struct lyd_node *node);

/**
 * Free all descendants of a node that are only defaults (see edit_exists()). The node may be NULL.
 */
void edit_drop_defaults(struct lyd_node *parent);

/* The following functions are defined in edit_order.c. */

/** The value of an attribute of a node of an edit, or NULL. Borrowed. */
const char *edit_attribute(const struct lyd_node *node, const char *module, const char *name);

/**
 * Refuse an edit attribute that has no namespace. libyang would drop the attribute, so a node that
 * should be deleted would be merged instead.
 * @param name "operation" or "insert".
 * @return REFUSED (unknown-attribute).
 */
enum outcome edit_refuse_bare(const char *name, struct error *err);

/**
 * Refuse the attributes insert, key and value where they do not apply, as on a list that is not
 * user-ordered (RFC 7950, 8.3.1).
 * @param edit A node of the edit that has a schema node.
 * @return DONE, or REFUSED (unknown-attribute).
 */
enum outcome edit_check_order(const struct lyd_node *edit, struct error *err);

/**
 * Place an instance of a user-ordered list at the position that the edit asks for.
 * @param node A new instance, or an existing one. An existing instance stays in place if the edit
 *     gives no position.
 */
enum outcome edit_insert_ordered(struct lyd_node *target, struct lyd_node *node,
                                 const struct lyd_node *edit, struct error *err);

/* The following functions are defined in edit_tree.c. */

/**
 * Return the child of 'parent' that corresponds to a node of another tree. For a list or leaf-list
 * this is the same instance; otherwise it is the node with the same name, whatever its value.
 * Return NULL if there is none, or if 'parent' is NULL.
 */
struct lyd_node *edit_twin(const struct lyd_node *node, const struct lyd_node *parent);

/**
 * Whether two sibling schema nodes exclude each other, because they are in different cases of one
 * choice.
 */
bool edit_excludes(const struct lysc_node *schema, const struct lysc_node *other);

/** Whether `parent` has a child that is in another case of the choice that `node` is in. */
bool edit_is_ousted(const struct lyd_node *node, const struct lyd_node *parent);

/** Whether any node of an edit has the operation "replace". @param first May be NULL. */
bool edit_replaces(const struct lyd_node *first);

#endif
