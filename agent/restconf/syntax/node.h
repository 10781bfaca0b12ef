/*
 * Nodes by the names and values that a client gives, in a path or in a body. A bad value is refused
 * in the same words as by NETCONF. Any thread, on trees of its own.
 */
#ifndef NORIA_RESTCONF_NODE_H
#define NORIA_RESTCONF_NODE_H

#include "agent/schema/schema.h"

/** The most keys of a list. */
#define NODE_KEYS_MAX 8

/** The modules that a client can name. Borrowed. */
struct models {
    const struct ly_ctx *agent;
    const struct ly_ctx *own; /**< Those of RESTCONF itself (../api.h). */
};

/**
 * Find a child in the schema: data, an rpc or an action.
 * @param parent NULL: the top.
 * @param module Its name; NULL: that of the parent.
 * @return NULL with a refusal, unknown-element.
 */
const struct lysc_node *node_find(const struct models *models, const struct lysc_node *parent,
                                  const char *module, const char *name, struct error *err);

/** node_find() of "module:name" or "name". @param identifier Is changed. */
const struct lysc_node *node_find_qualified(const struct models *models,
                                            const struct lysc_node *parent, char *identifier,
                                            struct error *err);

/** How many keys a list has. */
size_t node_key_count(const struct lysc_node *list);

/**
 * Add an instance.
 * @param parent NULL: the top.
 * @param values The keys of a list entry, of which a missing one is NULL; or the value of a leaf.
 *        Prefixes are names of modules. NODE_KEYS_MAX of them.
 * @param[out] node The caller's if there is no parent.
 */
enum outcome node_add(struct lyd_node *parent, const struct lysc_node *schema,
                      const char *const *values, struct lyd_node **node, struct error *err);

/** Refuse the value of a leaf, as node_add() does. @return REFUSED, or FAILED. */
enum outcome node_refuse_value(struct lyd_node *parent, const struct lysc_node *leaf,
                               const char *value, struct error *err);

#endif
