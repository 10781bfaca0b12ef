/*
 * Check the structure of an entry against its schema. libyang keeps children in schema order, so
 * one pass walks the data and the schema side by side. A child that is left over at the end is a
 * mistake, such as a second case of a choice.
 */
#include "agent/datastore/structure.h"

#include "agent/datastore/edit.h"
#include "agent/schema/defaults.h"
#include "agent/schema/libyang_fields.h"

/* The state of a pass over one node's children. The first pass checks; the second adds defaults. */
struct pass {
    struct lyd_node *parent; /* NULL for a missing container, which the second pass adds. */
    struct lyd_node *next;   /* The next child to visit. */
    /* The next of the default nodes that all entries share (schema/defaults.h). */
    const struct lyd_node *shared;
    size_t given; /* Number of visited children that are not defaults. */
    /* True in the second pass, which changes the tree. The first pass has found no mistake. */
    bool completes;
};

static bool pass_schemas(struct pass *pass, const struct lysc_node *above);

static bool pass_children(struct lyd_node *node, const struct lysc_node *schema, bool completes)
{
    struct pass pass = {node, lyd_child(node), node ? defaults_of(node) : NULL, 0, completes};
    if (!pass_schemas(&pass, schema) || pass.next)
        return false;
    if (completes)
        node->flags = lysc_is_np_cont(schema) && !pass.given ? LYD_DEFAULT : 0;
    return true;
}

/* Return whether a leaf's value can be validated without the rest of the configuration. */
static bool stands_alone(const struct lysc_node *leaf)
{
    return !libyang_checks_in_tree(((const struct lysc_node_leaf *)leaf)->type);
}

static bool pass_node(struct lyd_node *node, bool completes)
{
    if (node->meta)
        return false;
    if (node->schema->nodetype & (LYS_CONTAINER | LYS_LIST))
        return pass_children(node, node->schema, completes);
    if (completes)
        node->flags &= LYD_DEFAULT;
    /*
     * Leave a node with both LYD_DEFAULT and LYD_NEW to libyang: a client has tagged that value as
     * a default.
     */
    return (node->schema->nodetype & LYD_NODE_TERM) && stands_alone(node->schema) &&
           !((node->flags & LYD_DEFAULT) && (node->flags & LYD_NEW));
}

static bool allows_count(const struct lysc_node *schema, uint32_t count)
{
    const struct lysc_node_list *list = (const struct lysc_node_list *)schema;
    const struct lysc_node_leaflist *values = (const struct lysc_node_leaflist *)schema;
    if (schema->nodetype == LYS_LIST)
        return count >= list->min && count <= list->max && (count < 2 || !list->uniques);
    if (schema->nodetype == LYS_LEAFLIST)
        return count >= values->min && count <= values->max && !values->dflts;
    return count == 1 || (!count && !(schema->flags & LYS_MAND_TRUE));
}

/*
 * Return whether a list or leaf-list instance is a duplicate. The test searches the siblings for
 * the instance itself. If two instances are equal, both searches return the same node, so one of
 * the two is found to be a duplicate.
 */
static bool is_twice(const struct lyd_node *node)
{
    struct lyd_node *found;
    return lyd_find_sibling_first(node, node, &found) || found != node;
}

static bool add_default(const struct pass *pass, const struct lysc_node *schema)
{
    const char *value = schema->nodetype == LYS_LEAF ? libyang_default(schema, 0) : NULL;
    struct lyd_node *node = NULL;
    if (lysc_is_np_cont(schema))
        return !(pass->completes &&
                 lyd_new_inner(pass->parent, schema->module, schema->name, 0, &node)) &&
               pass_children(node, schema, pass->completes);
    if (!value || !pass->completes)
        return !value || stands_alone(schema);
    if (lyd_new_term(pass->parent, schema->module, schema->name, value, 0, &node))
        return false;
    node->flags = LYD_DEFAULT;
    return true;
}

static bool pass_instances(struct pass *pass, const struct lysc_node *schema)
{
    const bool shared = pass->shared && pass->shared->schema == schema;
    uint32_t count = 0;
    if (shared)
        pass->shared = pass->shared->next;
    for (; pass->next && pass->next->schema == schema; pass->next = pass->next->next) {
        struct lyd_node *node = pass->next;
        const bool several = count++ || (node->next && node->next->schema == schema);
        if ((several && !pass->completes && is_twice(node)) || !pass_node(node, pass->completes))
            return false;
        pass->given += edit_exists(node);
    }
    return allows_count(schema, count) && (count || shared || add_default(pass, schema));
}

static bool pass_choice(struct pass *pass, const struct lysc_node_choice *choice)
{
    const struct lysc_node *usual = (const struct lysc_node *)choice->dflt;
    const struct lysc_node *own =
        pass->next && pass->next->schema ? pass->next->schema->parent : NULL;
    const size_t given = pass->given;
    if (!own || own->parent != &choice->node)
        return usual ? pass_schemas(pass, usual) : !(choice->flags & LYS_MAND_TRUE);
    /*
     * If the selected case is not the choice's default case and contains only default values, give
     * up. libyang's validation then takes over, and removes those values.
     */
    return pass_schemas(pass, own) && (pass->given > given || own == usual);
}

static bool pass_schemas(struct pass *pass, const struct lysc_node *above)
{
    if (lysc_node_when(above))
        return false;
    /*
     * The loop must also compare the parent, because libyang links the last child of one YANG case
     * directly to the first child of the next case.
     */
    for (const struct lysc_node *schema = lysc_node_child(above); schema && schema->parent == above;
         schema = schema->next) {
        if (!(schema->flags & LYS_CONFIG_W))
            continue;
        if (lysc_node_when(schema) ||
            !(schema->nodetype == LYS_CHOICE
                  ? pass_choice(pass, (const struct lysc_node_choice *)schema)
                  : pass_instances(pass, schema)))
            return false;
    }
    return true;
}

bool structure_complete(struct lyd_node *tree)
{
    struct lyd_node *instance = lyd_child(tree);
    if (tree->next || !instance || instance->next || !instance->schema ||
        lysc_node_when(tree->schema) || !pass_node(instance, false) || !pass_node(instance, true))
        return false;
    tree->flags = 0;
    return true;
}
