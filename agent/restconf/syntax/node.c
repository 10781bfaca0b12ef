#include "agent/restconf/syntax/node.h"

#include <stdint.h>
#include <string.h>

#include "agent/datastore/edit.h"
#include "base/yang_string.h"

#define OWN_STATE "ietf-restconf-monitoring"
#define NAMEABLE ((LYD_NODE_INNER & ~LYS_NOTIF) | LYD_NODE_TERM | LYD_NODE_ANY)

/*
 * Find a child with the given name in any module, for a hint in an error message. Return NULL if
 * there is none.
 */
static const struct lysc_node *find_namesake(const struct ly_ctx *ctx,
                                             const struct lysc_node *parent, const char *name)
{
    const struct lys_module *module;
    const struct lysc_node *node = NULL;
    uint32_t index = 0;
    while (!node && (module = ly_ctx_get_module_iter(ctx, &index)))
        if (module->implemented)
            node = lys_find_child(parent, module, name, 0, NAMEABLE, 0);
    return node;
}

static const struct lys_module *find_module(const struct models *models,
                                            const struct lysc_node *parent, const char *name)
{
    if (parent && (!name || !strcmp(name, parent->module->name)))
        return parent->module;
    if (!name)
        return NULL;
    return ly_ctx_get_module_implemented(!parent && !strcmp(name, OWN_STATE) ? models->own
                                         : parent                            ? parent->module->ctx
                                                                             : models->agent,
                                         name);
}

const struct lysc_node *node_find(const struct models *models, const struct lysc_node *parent,
                                  const char *module, const char *name, struct error *err)
{
    const struct ly_ctx *ctx = parent ? parent->module->ctx : models->agent;
    const struct lys_module *owner = find_module(models, parent, module);
    const struct lysc_node *node =
        owner ? lys_find_child(parent, owner, name, 0, NAMEABLE, 0) : NULL;
    if (node)
        return node;
    node = find_namesake(ctx, parent, name);
    if (node)
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "%s needs the name of its module: write %s:%s.",
               name, node->module->name, name);
    else
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "There is no node \"%s\" %s %s.", name,
               parent ? "in" : "at", parent ? parent->name : "the top");
    return NULL;
}

const struct lysc_node *node_find_qualified(const struct models *models,
                                            const struct lysc_node *parent, char *identifier,
                                            struct error *err)
{
    char *colon = strchr(identifier, ':');
    if (!colon)
        return node_find(models, parent, NULL, identifier, err);
    *colon = '\0';
    return node_find(models, parent, identifier, colon + 1, err);
}

size_t node_key_count(const struct lysc_node *list)
{
    size_t count = 0;
    for (const struct lysc_node *key = lysc_node_child(list); lysc_is_key(key); key = key->next)
        count++;
    return count;
}

/*
 * Error reports. As in a NETCONF edit, an invalid value is put into an opaque (schema-less) libyang
 * node, from which edit_refuse_opaque() builds the error.
 */

static struct lyd_node *add_opaque(struct lyd_node *parent, const struct lysc_node *schema,
                                   const char *value)
{
    struct lyd_node *node = NULL;
    lyd_new_opaq2(parent, schema->module->ctx, schema->name, value, NULL, schema->module->ns,
                  &node);
    return node;
}

/* Report why an opaque node is invalid, and free the node. NULL is reported as out of memory. */
static enum outcome refuse_opaque(struct lyd_node *node, struct error *err)
{
    const enum outcome outcome = node ? edit_refuse_opaque(node, err) : fail_memory(err);
    lyd_free_tree(node);
    return outcome;
}

enum outcome node_refuse_value(struct lyd_node *parent, const struct lysc_node *leaf,
                               const char *value, struct error *err)
{
    return refuse_opaque(add_opaque(parent, leaf, value), err);
}

static enum outcome refuse_keys(struct lyd_node *parent, const struct lysc_node *list,
                                const char *const *values, struct error *err)
{
    struct lyd_node *node = add_opaque(parent, list, "");
    const struct lysc_node *key = lysc_node_child(list);
    for (size_t i = 0; node && i < NODE_KEYS_MAX && lysc_is_key(key); i++, key = key->next)
        if (values[i])
            add_opaque(node, key, values[i]);
    return refuse_opaque(node, err);
}

enum outcome node_add(struct lyd_node *parent, const struct lysc_node *schema,
                      const char *const *values, struct lyd_node **node, struct error *err)
{
    const struct lys_module *module = schema->module;
    const size_t keys = schema->nodetype == LYS_LIST ? node_key_count(schema) : 0;
    bool whole = keys <= NODE_KEYS_MAX;
    for (size_t i = 0; i < NODE_KEYS_MAX; i++) {
        /*
         * Reject control characters and invalid UTF-8: the configuration is stored as XML, which
         * cannot hold them.
         */
        if (values[i] && values[i][yang_string_length(values[i], SIZE_MAX)])
            return refuse(err, TAG_INVALID_VALUE, NULL,
                          "A value of %s has a control character, or is not UTF-8.", schema->name);
        whole = whole && (values[i] || i >= keys);
    }
    if (schema->nodetype & LYD_NODE_ANY)
        return refuse(err, TAG_INVALID_VALUE, NULL, "%s cannot be given by RESTCONF.",
                      schema->name);
    if (schema->nodetype & LYD_NODE_TERM)
        return lyd_new_term(parent, module, schema->name, values[0], 0, node)
                   ? node_refuse_value(parent, schema, values[0], err)
                   : DONE;
    if (schema->nodetype != LYS_LIST)
        return lyd_new_inner(parent, module, schema->name, 0, node) ? fail_memory(err) : DONE;
    return !whole || lyd_new_list(parent, module, schema->name, 0, node, values[0], values[1],
                                  values[2], values[3], values[4], values[5], values[6], values[7])
               ? refuse_keys(parent, schema, values, err)
               : DONE;
}
