#include "cli/reference/nodes.h"

#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/alloc.h"
#include "base/array.h"
#include "base/string_match.h"

struct search {
    const struct lys_module *module;
    unsigned types;
    struct nodes found;
};

/* NOLINTNEXTLINE(readability-non-const-parameter): libyang gives the callback's type. */
static LY_ERR visit(struct lysc_node *node, void *arg, ly_bool *skip_children)
{
    struct search *search = arg;
    if (node->module == search->module && node->nodetype & search->types)
        ARRAY_APPEND(search->found.all, search->found.count, search->found.room, node);
    return LY_SUCCESS;
}

struct nodes nodes_of_module(const struct lys_module *module, unsigned types)
{
    struct search search = {.module = module, .types = types};
    const struct lys_module *other;
    lysc_module_dfs_full(module, visit, &search);
    for (uint32_t at = 0; (other = ly_ctx_get_module_iter(module->ctx, &at));)
        if (other != module && other->implemented)
            lysc_module_dfs_full(other, visit, &search);
    return search.found;
}

/* libyang links the nodes of all cases of a choice into one list, so the parent ends the loop. */
static void add_siblings(struct nodes *nodes, const struct lysc_node *first,
                         const struct lys_module *module)
{
    for (const struct lysc_node *node = first; node && node->parent == first->parent;
         node = node->next) {
        const bool empty = node->nodetype & (LYS_INPUT | LYS_OUTPUT) && !lysc_node_child(node);
        if (node->module == module && !empty)
            ARRAY_APPEND(nodes->all, nodes->count, nodes->room, node);
    }
}

struct nodes nodes_below(const struct lysc_node *parent, const struct lys_module *module)
{
    struct nodes nodes = {0};
    add_siblings(&nodes, parent ? lysc_node_child(parent) : module->compiled->data, module);
    if (parent) {
        add_siblings(&nodes, (const struct lysc_node *)lysc_node_actions(parent), module);
        add_siblings(&nodes, (const struct lysc_node *)lysc_node_notifs(parent), module);
    }
    return nodes;
}

/* libyang interns strings, so equal names and descriptions have equal pointers. */
bool nodes_are_alike(const struct lysc_node *one, const struct lysc_node *other)
{
    const struct lysc_node *a = lysc_node_child(one), *b = lysc_node_child(other);
    if (one->name != other->name || one->dsc != other->dsc ||
        !same_string(libyang_default(one, 0), libyang_default(other, 0)))
        return false;
    for (; a && b && nodes_are_alike(a, b); a = a->next, b = b->next)
        ;
    return !a && !b;
}

char *node_path(const struct lysc_node *node)
{
    if (!node->parent)
        return xstrdup(node->name);
    if (node->nodetype & (LYS_CHOICE | LYS_CASE))
        return node_path(node->parent);
    AUTO_FREE char *above = node_path(node->parent);
    return xformat("%s/%s", above, node->name);
}

char *node_summary(const char *description)
{
    const char *text = description ? description : "";
    int length = 0;
    while (text[length] && !(text[length] == '.' && strchr(" \n", text[length + 1])))
        length++;
    return xformat("%.*s.", length, text);
}
