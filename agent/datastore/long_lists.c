#include "agent/datastore/long_lists.h"

#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/edit.h"

/*
 * Whether an XPath expression might refer to instances of the list other than the current instance.
 */
static bool may_name(const struct lyxp_expr *expression, const char *list)
{
    const char *text = lyxp_get_expr(expression);
    return strstr(text, list) || strchr(text, '*') || strstr(text, "node(");
}

static bool has_rule_on(const struct lysc_node *node, const char *list)
{
    const struct lysc_must *musts = lysc_node_musts(node);
    struct lysc_when **whens = lysc_node_when(node);
    const struct lysc_type *type =
        node->nodetype & LYD_NODE_TERM ? ((const struct lysc_node_leaf *)node)->type : NULL;
    if (node->flags & LYS_CONFIG_R)
        return false;
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(musts); i++)
        if (may_name(musts[i].cond, list))
            return true;
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(whens); i++)
        if (may_name(whens[i]->cond, list))
            return true;
    if (type && type->basetype == LY_TYPE_LEAFREF)
        return may_name(((const struct lysc_type_leafref *)type)->path, list);
    for (const struct lysc_node *child = lysc_node_child(node); child && child->parent == node;
         child = child->next)
        if (has_rule_on(child, list))
            return true;
    return false;
}

static bool is_independent(const struct lysc_node *schema)
{
    bool unbound = false;
    if (schema->nodetype == LYS_LIST) {
        const struct lysc_node_list *list = (const struct lysc_node_list *)schema;
        unbound = !list->min && list->max == UINT32_MAX && !list->uniques;
    } else if (schema->nodetype == LYS_LEAFLIST) {
        const struct lysc_node_leaflist *list = (const struct lysc_node_leaflist *)schema;
        unbound = !list->min && list->max == UINT32_MAX && !list->dflts;
    }
    return unbound && schema->parent->nodetype == LYS_LIST && !lysc_has_when(schema) &&
           !has_rule_on(schema->parent, schema->name);
}

/*
 * Collect the list instances that are worth validating in batches: those that have 'must'
 * constraints, but do not depend on each other (is_independent()). If any instance is a duplicate,
 * collect none, because libyang must see both copies to report it.
 * @param[out] others The number of the node's other children.
 */
static LY_ERR find_instances(const struct lyd_node *node, struct ly_set *instances,
                             uint32_t *others)
{
    const struct lysc_node *schema = NULL;
    bool wanted = false;
    *others = 0;
    for (struct lyd_node *child = lyd_child(node); child; child = child->next) {
        if (child->schema != schema)
            wanted =
                child->schema && lysc_node_musts(child->schema) && is_independent(child->schema);
        schema = child->schema;
        if (wanted && edit_twin(child, node) != child) {
            ly_set_erase(instances, NULL);
            break;
        }
        if (wanted && ly_set_add(instances, child, 1, NULL))
            return LY_EMEM;
        *others += !wanted;
    }
    return LY_SUCCESS;
}

static LY_ERR put_in(struct lyd_node *parent, const struct ly_set *instances, uint32_t first,
                     uint32_t count)
{
    LY_ERR error = LY_SUCCESS;
    for (uint32_t i = first; !error && i < first + count && i < instances->count; i++)
        error = lyd_insert_child(parent, instances->dnodes[i]);
    return error;
}

static void take_out(const struct ly_set *instances, uint32_t first, uint32_t count)
{
    for (uint32_t i = first; i < first + count && i < instances->count; i++)
        lyd_unlink_tree(instances->dnodes[i]);
}

LY_ERR long_lists_validate(struct lyd_node **tree, struct lyd_node *node)
{
    const struct lys_module *module = lyd_owner_module(node);
    struct ly_set instances = {0};
    uint32_t others = 0;
    LY_ERR error = find_instances(node, &instances, &others);
    /*
     * The node's other children are validated again with every batch. To limit that overhead, make
     * each batch larger than the number of these children.
     */
    const uint32_t batch = CHILD_INDEX_FROM + others;
    take_out(&instances, 0, instances.count);
    for (uint32_t first = 0; !error && first <= instances.count; first += batch) {
        error = put_in(node, &instances, first, batch);
        if (!error)
            error = lyd_validate_module(tree, module, LYD_VALIDATE_NO_STATE, NULL);
        if (!error)
            take_out(&instances, first, batch);
    }
    if (!error)
        error = put_in(node, &instances, 0, instances.count);
    for (uint32_t i = 0; i < instances.count; i++)
        if (!instances.dnodes[i]->parent)
            lyd_free_tree(instances.dnodes[i]);
    ly_set_erase(&instances, NULL);
    return error;
}
