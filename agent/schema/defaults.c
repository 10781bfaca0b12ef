/*
 * Default values that the instances of a list or container share. The `priv` pointer of its schema
 * node points to them.
 */
#include "agent/schema/defaults.h"

#include "agent/schema/libyang_fields.h"
#include "agent/schema/schema.h"
#include "base/cleanup_tree.h"

/* The only list that has tens of thousands of instances. */
#define LONG_LIST "/noria-virtual-server:virtual-servers/virtual-server"

/*
 * A sample virtual server, with one instance of each inner list and container that shares its
 * defaults. libyang adds the default nodes to this sample. The type of a check must keep its own
 * defaults, because the checkers get it as XML.
 */
#define SAMPLE                                                                                     \
    "<virtual-servers xmlns='urn:noria:yang:noria-virtual-server'><virtual-server><name>x</name>"  \
    "<real-server><address>192.0.2.1</address><port>0</port></real-server>"                        \
    "<sorry-server><address>192.0.2.1</address><port>0</port></sorry-server>"                      \
    "<health xmlns='urn:noria:yang:noria-health'><check><name>x</name></check></health>"           \
    "</virtual-server></virtual-servers>"

static struct lysc_node *long_list(const struct ly_ctx *ctx)
{
    if (!ly_ctx_get_module_implemented(ctx, "noria-virtual-server"))
        return NULL;
    return (struct lysc_node *)lys_find_path(ctx, NULL, LONG_LIST, 0);
}

/*
 * Return whether libyang may add this node although nobody has set it. A choice counts, because it
 * may have a default case.
 */
static bool is_implicit(const struct lysc_node *schema)
{
    if (!(schema->flags & LYS_CONFIG_W) || lysc_is_key(schema))
        return false;
    if (schema->nodetype == LYS_LEAF)
        return libyang_has_default(schema);
    if (schema->nodetype == LYS_LEAFLIST)
        return ((const struct lysc_node_leaflist *)schema)->dflts;
    return schema->nodetype == LYS_CHOICE || lysc_is_np_cont(schema);
}

/*
 * Whether a node that libyang adds by default is the same in every list instance, regardless of
 * other configuration.
 */
static bool is_constant(const struct lysc_node *schema)
{
    if (lysc_node_when(schema) || !(schema->nodetype & (LYS_LEAF | LYS_CONTAINER)))
        return false;
    for (const struct lysc_node *child = lysc_node_child(schema); child; child = child->next)
        if (is_implicit(child) && !is_constant(child))
            return false;
    return true;
}

void values_settle(const struct lyd_node *tree)
{
    const struct lyd_node *node;
    LYD_TREE_DFS_BEGIN(tree, node)
    {
        if (node->schema && (node->schema->nodetype & LYD_NODE_TERM))
            (void)lyd_get_value(node);
        LYD_TREE_DFS_END(tree, node);
    }
}

/*
 * Move the constant default nodes of `instance`, a node that SAMPLE names, to its schema node,
 * where all instances share them. Do the same for the nodes that SAMPLE names below it.
 */
static bool move_defaults_to_schema(struct lyd_node *instance)
{
    struct lyd_node **shared = (struct lyd_node **)&((struct lysc_node *)instance->schema)->priv;
    struct lyd_node *child, *next;
    LY_LIST_FOR_SAFE(lyd_child(instance), next, child)
    {
        if (!(child->flags & LYD_DEFAULT) && !move_defaults_to_schema(child))
            return false;
        if (child->schema->parent != instance->schema || !is_implicit(child->schema) ||
            !is_constant(child->schema))
            continue;
        values_settle(child);
        lyd_unlink_tree(child);
        if (lyd_insert_sibling(*shared, child, shared)) {
            lyd_free_tree(child);
            return false;
        }
    }
    return true;
}

/*
 * Make libyang build the text of a default value at once. libyang builds some texts lazily on first
 * use, which is not thread-safe.
 */
static LY_ERR settle_default(struct lysc_node *schema, void *arg, ly_bool *skip)
{
    (void)libyang_default(schema, 0);
    return LY_SUCCESS;
}

bool defaults_share(const struct ly_ctx *ctx)
{
    AUTO_TREE struct lyd_node *tree = NULL;
    schema_each_node(ctx, settle_default, NULL);
    if (!long_list(ctx))
        return true;
    return !lyd_parse_data_mem(ctx, SAMPLE, LYD_XML, LYD_PARSE_ONLY, 0, &tree) &&
           !lyd_new_implicit_tree(lyd_child(tree), LYD_IMPLICIT_NO_STATE, NULL) &&
           move_defaults_to_schema(lyd_child(tree));
}

static LY_ERR free_shared(struct lysc_node *schema, void *arg, ly_bool *skip)
{
    lyd_free_siblings(schema->priv);
    return LY_SUCCESS;
}

void defaults_free(const struct ly_ctx *ctx)
{
    const struct lysc_node *list = long_list(ctx);
    if (list)
        lysc_tree_dfs_full(list, free_shared, NULL);
}

void defaults_leave_out(struct lyd_node *instance)
{
    const struct lyd_node *shared = defaults_of(instance);
    struct lyd_node *child, *next;
    LY_LIST_FOR_SAFE(shared ? lyd_child(instance) : NULL, next, child)
    {
        if (!(child->flags & LYD_DEFAULT))
            defaults_leave_out(child);
        else if (schema_next_instance(child->schema, shared))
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
        if (!schema_next_instance(shared->schema, lyd_child(instance)) &&
            lyd_dup_single(shared, (struct lyd_node_inner *)instance,
                           LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, NULL))
            return false;
    return true;
}
