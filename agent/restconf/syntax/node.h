/*
 * Finds schema nodes and creates data nodes from the names and values that a client gives in a path
 * or a body. A bad value gets the same error message as in NETCONF. Any thread may call the
 * functions on trees that it owns.
 */
#ifndef NORIA_RESTCONF_NODE_H
#define NORIA_RESTCONF_NODE_H

#include "agent/schema/schema.h"

/** The maximum number of keys that a list may have. */
#define NODE_KEYS_MAX 8

/** The libyang contexts with the modules that a client can name. Both are borrowed. */
struct models {
    const struct ly_ctx *agent;
    const struct ly_ctx *own; /**< RESTCONF's own modules (../api.h). */
};

/**
 * Find a child in the schema: a data node, an rpc or an action.
 * @param parent NULL searches the top level.
 * @param module The name of the child's module. NULL means the parent's module.
 * @return NULL if there is no such child. `err` then has the tag unknown-element.
 */
const struct lysc_node *node_find(const struct models *models, const struct lysc_node *parent,
                                  const char *module, const char *name, struct error *err);

/** Like node_find(), but for an identifier "module:name" or "name". The identifier is modified. */
const struct lysc_node *node_find_qualified(const struct models *models,
                                            const struct lysc_node *parent, char *identifier,
                                            struct error *err);

/** Return the number of keys of a list. */
size_t node_key_count(const struct lysc_node *list);

/**
 * Create a data node.
 * @param parent NULL creates a top-level node.
 * @param values An array of NODE_KEYS_MAX strings: the keys of a list entry (NULL for a missing
 *     key), or the value of a leaf. Prefixes in the values are module names.
 * @param[out] node The new node. The caller owns it if there is no parent.
 */
enum outcome node_add(struct lyd_node *parent, const struct lysc_node *schema,
                      const char *const *values, struct lyd_node **node, struct error *err);

/**
 * Report an invalid value of a leaf with the error that node_add() would give.
 * @return REFUSED or FAILED.
 */
enum outcome node_refuse_value(struct lyd_node *parent, const struct lysc_node *leaf,
                               const char *value, struct error *err);

#endif
