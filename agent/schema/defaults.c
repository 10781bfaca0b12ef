/*
 * Shared defaults. The pointer 'priv' of a list's schema leads to them.
 */
#include "agent/schema/defaults.h"

#include <stdlib.h>

#include "agent/schema/node_hash.h"

/* The only list that has tens of thousands of instances. */
#define LONG_LIST "/noria-virtual-server:virtual-servers/virtual-server"

static struct lysc_node *long_list(const struct ly_ctx *ctx)
{
    if (!ly_ctx_get_module_implemented(ctx, "noria-virtual-server"))
        return NULL;
    return (struct lysc_node *)lys_find_path(ctx, NULL, LONG_LIST, 0);
}

/* Whether libyang may add a node that nobody has given. A choice counts, for its default case. */
static bool is_implicit(const struct lysc_node *schema)
{
    if (!(schema->flags & LYS_CONFIG_W) || lysc_is_key(schema))
        return false;
    if (schema->nodetype == LYS_LEAF)
        return ((const struct lysc_node_leaf *)schema)->dflt;
    if (schema->nodetype == LYS_LEAFLIST)
        return ((const struct lysc_node_leaflist *)schema)->dflts;
    return schema->nodetype == LYS_CHOICE || lysc_is_np_cont(schema);
}

/* Whether an implicit node is the same in every instance. */
static bool is_constant(const struct lysc_node *schema)
{
    if (lysc_node_when(schema) || !(schema->nodetype & (LYS_LEAF | LYS_CONTAINER)))
        return false;
    for (const struct lysc_node *child = lysc_node_child(schema); child; child = child->next)
        if (is_implicit(child) && !is_constant(child))
            return false;
    return true;
}

static void free_nodes(struct lyd_node *node)
{
    while (node) {
        struct lyd_node *next = node->next;
        free_nodes(lyd_child(node));
        free(node);
        node = next;
    }
}

/* libyang makes no node without its parent. A leaf borrows the value of its schema. */
static struct lyd_node *make_node(const struct lysc_node *schema)
{
    const bool leaf = schema->nodetype == LYS_LEAF;
    struct lyd_node *node =
        calloc(1, leaf ? sizeof(struct lyd_node_term) : sizeof(struct lyd_node_inner));
    if (!node)
        return NULL;
    node->schema = schema;
    node->flags = LYD_DEFAULT;
    node->hash = node_hash(node);
    if (leaf) {
        const struct lyd_value *value = ((const struct lysc_node_leaf *)schema)->dflt;
        (void)lyd_value_get_canonical(schema->module->ctx, value);
        ((struct lyd_node_term *)node)->value = *value;
    }
    return node;
}

/* @param[out] first To be freed with free_nodes(), also on failure. */
static bool make_children(const struct lysc_node *schema, struct lyd_node_inner *parent,
                          struct lyd_node **first)
{
    *first = NULL;
    for (const struct lysc_node *child = lysc_node_child(schema); child; child = child->next) {
        if (!is_implicit(child) || !is_constant(child))
            continue;
        struct lyd_node *node = make_node(child);
        struct lyd_node_inner *inner = (struct lyd_node_inner *)node;
        if (!node)
            return false;
        node->parent = parent;
        if (*first) {
            node->prev = (*first)->prev;
            node->prev->next = node;
        } else {
            *first = node;
        }
        (*first)->prev = node;
        if (child->nodetype == LYS_CONTAINER && !make_children(child, inner, &inner->child))
            return false;
    }
    return true;
}

static bool share_in(struct lysc_node *list)
{
    struct lyd_node *first;
    const bool made = make_children(list, NULL, &first);
    list->priv = first;
    return made;
}

static bool hashes_agree(const struct lysc_node *top)
{
    struct lyd_node *node = NULL;
    const bool agree =
        !lyd_new_inner(NULL, top->module, top->name, 0, &node) && node->hash == node_hash(node);
    lyd_free_tree(node);
    return agree;
}

bool defaults_share(const struct ly_ctx *ctx)
{
    struct lysc_node *list = long_list(ctx);
    if (!list || !hashes_agree(list->parent))
        return true;
    for (const struct lysc_node *child = lysc_node_child(list); child; child = child->next)
        if (child->nodetype == LYS_LIST && !share_in((struct lysc_node *)child))
            return false;
    return share_in(list);
}

void defaults_free(const struct ly_ctx *ctx)
{
    const struct lysc_node *list = long_list(ctx);
    if (!list)
        return;
    for (const struct lysc_node *child = lysc_node_child(list); child; child = child->next)
        free_nodes(child->priv);
    free_nodes(list->priv);
}

/* The first of some siblings that has a schema, or NULL. */
static const struct lyd_node *find(const struct lyd_node *node, const struct lysc_node *schema)
{
    while (node && node->schema != schema)
        node = node->next;
    return node;
}

void defaults_leave_out(struct lyd_node *instance)
{
    const struct lyd_node *shared = defaults_of(instance);
    struct lyd_node *child, *next;
    LY_LIST_FOR_SAFE(shared ? lyd_child(instance) : NULL, next, child)
    {
        if (!(child->flags & LYD_DEFAULT))
            defaults_leave_out(child);
        else if (find(shared, child->schema))
            lyd_free_tree(child);
    }
}

bool defaults_put_back(struct lyd_node *instance)
{
    const struct lyd_node *shared = defaults_of(instance);
    struct lyd_node *child;
    LY_LIST_FOR(shared ? lyd_child(instance) : NULL, child)
    {
        if (!defaults_put_back(child))
            return false;
    }
    for (; shared; shared = shared->next)
        if (!find(lyd_child(instance), shared->schema) &&
            lyd_dup_single(shared, (struct lyd_node_inner *)instance,
                           LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, NULL))
            return false;
    return true;
}
