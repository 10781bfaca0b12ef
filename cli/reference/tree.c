#include "cli/reference/tree.h"

#include <stdlib.h>
#include <string.h>

#include "base/alloc.h"
#include "base/array.h"

static const char *flags_of(const struct lysc_node *node)
{
    if (node->nodetype & (LYS_RPC | LYS_ACTION | LYS_NOTIF))
        return node->nodetype == LYS_NOTIF ? "-n" : "-x";
    for (const struct lysc_node *above = node; above; above = above->parent)
        if (above->nodetype & (LYS_INPUT | LYS_OUTPUT | LYS_NOTIF))
            return above->nodetype == LYS_INPUT ? "-w" : "ro";
    return node->flags & LYS_CONFIG_W ? "rw" : "ro";
}

static const char *mark_of(const struct lysc_node *node)
{
    if (node->nodetype & (LYS_LIST | LYS_LEAFLIST))
        return "*";
    if (node->nodetype == LYS_CONTAINER)
        return node->flags & LYS_PRESENCE ? "!" : "";
    if (node->nodetype & (LYS_LEAF | LYS_CHOICE | LYS_ANYDATA))
        return node->flags & LYS_MAND_TRUE || lysc_is_key(node) ? "" : "?";
    return "";
}

static const char *type_of(const struct lysc_node *node)
{
    if (node->nodetype == LYS_LEAF)
        return ((const struct lysp_node_leaf *)node->priv)->type.name;
    if (node->nodetype == LYS_LEAFLIST)
        return ((const struct lysp_node_leaflist *)node->priv)->type.name;
    if (node->nodetype & LYS_ANYDATA)
        return node->nodetype == LYS_ANYXML ? "<anyxml>" : "<anydata>";
    return NULL;
}

/* Draw one line. `width` is the longest name among the siblings, after which the types line up. */
static void write_node(FILE *out, const struct lysc_node *node, size_t width)
{
    const struct lysc_node *first = lysc_node_child(node);
    if (node->nodetype == LYS_CASE)
        fprintf(out, "+--:(%s)", node->name);
    else if (node->nodetype == LYS_CHOICE)
        fprintf(out, "+--%s (%s)%s", flags_of(node), node->name, mark_of(node));
    else
        fprintf(out, "+--%s %s%s", flags_of(node), node->name, mark_of(node));
    if (type_of(node))
        fprintf(out, "%*s%s", (int)(width + 3 - strlen(node->name) - strlen(mark_of(node))), "",
                type_of(node));
    for (const struct lysc_node *key = first; lysc_is_key(key); key = key->next)
        fprintf(out, " %s%s%s", key == first ? "[" : "", key->name,
                lysc_is_key(key->next) ? "" : "]");
    fputc('\n', out);
}

/* Draw sibling nodes with their subtrees, and free the list. */
static void write_nodes(FILE *out, struct nodes nodes, const char *indent)
{
    size_t width = 0;
    for (size_t i = 0; i < nodes.count; i++)
        if (strlen(nodes.all[i]->name) > width)
            width = strlen(nodes.all[i]->name);
    for (size_t i = 0; i < nodes.count; i++) {
        const struct lysc_node *node = nodes.all[i];
        AUTO_FREE char *deeper = xformat("%s%s", indent, i + 1 < nodes.count ? "|  " : "   ");
        fputs(indent, out);
        write_node(out, node, width);
        write_nodes(out, nodes_below(node, node->module), deeper);
    }
    free((void *)nodes.all);
}

/* Draw a module's RPCs or its top-level notifications. */
static void write_section(FILE *out, const char *title, const struct lysc_node *first)
{
    struct nodes nodes = {0};
    for (const struct lysc_node *node = first; node; node = node->next)
        ARRAY_APPEND(nodes.all, nodes.count, nodes.room, node);
    if (first)
        fprintf(out, "\n  %s:\n", title);
    write_nodes(out, nodes, "    ");
}

static void write_target(FILE *out, const struct lysc_node *node)
{
    if (node->parent)
        write_target(out, node->parent);
    fprintf(out, "/%s:%s", node->module->prefix, node->name);
}

struct nodes tree_augmented(const struct lys_module *module)
{
    struct nodes own = nodes_of_module(module, LYS_NODETYPE_MASK), targets = {0};
    for (size_t i = 0; i < own.count; i++) {
        const struct lysc_node *parent = own.all[i]->parent;
        size_t known = 0;
        while (known < targets.count && targets.all[known] != parent)
            known++;
        if (parent && parent->module != module && known == targets.count)
            ARRAY_APPEND(targets.all, targets.count, targets.room, parent);
    }
    free((void *)own.all);
    return targets;
}

void tree_write(FILE *out, const struct lys_module *module)
{
    const struct nodes targets = tree_augmented(module);
    fprintf(out, "module: %s\n", module->name);
    write_nodes(out, nodes_below(NULL, module), "  ");
    for (size_t i = 0; i < targets.count; i++) {
        fputs("\n  augment ", out);
        write_target(out, targets.all[i]);
        fputs(":\n", out);
        write_nodes(out, nodes_below(targets.all[i], module), "    ");
    }
    write_section(out, "rpcs", (const struct lysc_node *)module->compiled->rpcs);
    write_section(out, "notifications", (const struct lysc_node *)module->compiled->notifs);
    free((void *)targets.all);
}
