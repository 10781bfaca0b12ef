/*
 * Generate a Markdown page for each YANG module, and the index of these pages. Names and values
 * have the form that NETCONF takes.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/alloc.h"
#include "base/array.h"
#include "cli/grammar/value.h"
#include "cli/reference/markdown.h"
#include "cli/reference/pages.h"
#include "cli/reference/tree.h"

static const char introduction[] =
    "\nThese pages are generated from the [YANG modules](../../yang) and the MIB. This page lists "
    "the modules, [RPCs](#rpcs), [actions](#actions) and [notifications](#notifications). See also "
    "the [alarms](alarms.md), the [tables and traps of NORIA-MIB](mib.md), and the "
    "[standard modules](../standards.md#yang).\n"
    "\nEach module's page has a tree diagram (RFC 8340), with these marks:\n"
    "\n| mark | meaning |\n|---|---|\n"
    "| `rw`, `ro` | configuration; state or output |\n"
    "| `-x`, `-w`, `-n` | an RPC or action; its input; a notification |\n"
    "| `?`, `*`, `[name]` | optional; a list or leaf-list; a list's keys |\n"
    "| `!` | a container whose presence has a meaning |\n"
    "| `(name)`, `:(name)` | a choice and its cases, which have no XML element |\n"
    "| `augment` | nodes in another module's tree, which keep their own module's namespace |\n"
    "\nAn action goes into the element `<action>`, with the path to its node: see "
    "[the example](../netconf.md#changing).\n"
    "\nAn identity is shown as `MODULE:NAME`, which is its form in JSON. In XML, write NAME alone "
    "if the leaf is of the same module. Otherwise, declare a prefix for that module's namespace.\n"
    "\n## Modules\n\n| module | subject |\n|---|---|\n";

static const struct {
    const char *title;
    unsigned type;
} sections[] = {{"RPCs", LYS_RPC}, {"Actions", LYS_ACTION}, {"Notifications", LYS_NOTIF}};

struct page {
    FILE *out;
    const struct lys_module *module;
    struct nodes described; /* Containers and lists, which a grouping may repeat. */
};

/* Link to a node's heading. `file` is empty for the same page. */
static void write_link(FILE *out, const char *file, const struct lysc_node *node)
{
    AUTO_FREE char *path = node_path(node);
    fprintf(out, "[%s](%s#", path, file);
    for (const char *at = path; *at; at++)
        if (*at != '/')
            fputc(*at, out);
    fputc(')', out);
}

/* Leaves. */

static void write_value(FILE *out, const char *name, const char *description)
{
    fprintf(out, "  - `%s`%s", name, description ? ": " : "");
    markdown_text(out, description);
    fputc('\n', out);
}

static bool write_identity(const struct lysc_ident *identity, void *out)
{
    AUTO_FREE char *name = xformat("%s:%s", identity->module->name, identity->name);
    write_value(out, name, identity->dsc);
    return true;
}

static void write_enums(FILE *out, const struct lysc_type *type)
{
    if (type->basetype == LY_TYPE_ENUM || type->basetype == LY_TYPE_BITS) {
        const struct lysc_type_bitenum_item *items = ((const struct lysc_type_enum *)type)->enums;
        for (size_t i = 0; i < LY_ARRAY_COUNT(items); i++)
            write_value(out, items[i].name, items[i].dsc);
    } else if (type->basetype == LY_TYPE_UNION) {
        struct lysc_type *const *members = ((const struct lysc_type_union *)type)->types;
        for (size_t i = 0; i < LY_ARRAY_COUNT(members); i++)
            write_enums(out, members[i]);
    }
}

static void write_leaf(FILE *out, const struct lysc_node *node)
{
    const struct lysc_type *type = node->nodetype & LYD_NODE_TERM ? value_type(node) : NULL;
    const bool writable = type && node->flags & (LYS_CONFIG_W | LYS_IS_INPUT);
    AUTO_FREE char *range = writable && value_type_is_number(type) ? value_describe(node) : NULL;
    fprintf(out, "- **%s**: ", node->name);
    markdown_text(out, node->dsc);
    if (range && strpbrk(range, "0123456789"))
        fprintf(out, " Range: %s.", range);
    else if (value_units(node))
        fprintf(out, " Unit: %s.", value_units(node));
    for (size_t i = 0; libyang_default(node, i) && *libyang_default(node, i); i++)
        fprintf(out, "%s `%s`", i ? "," : " Default:", libyang_default(node, i));
    fputc('\n', out);
    if (type)
        write_enums(out, type);
    if (writable)
        value_each_identity(type, write_identity, out);
}

/* Inner nodes. */

/* Add a node's children of some types to a list. Choices and cases are looked through. */
static void find_children(const struct page *page, const struct lysc_node *parent, unsigned types,
                          struct nodes *found)
{
    const struct nodes children = nodes_below(parent, page->module);
    for (size_t i = 0; i < children.count; i++) {
        if (children.all[i]->nodetype & (LYS_CHOICE | LYS_CASE))
            find_children(page, children.all[i], types, found);
        else if (children.all[i]->nodetype & types)
            ARRAY_APPEND(found->all, found->count, found->room, children.all[i]);
    }
    free((void *)children.all);
}

/* Return an earlier node of the page that has the same text. Otherwise, remember this node. */
static const struct lysc_node *find_described(struct page *page, const struct lysc_node *node)
{
    if (!(node->nodetype & (LYS_CONTAINER | LYS_LIST)))
        return NULL;
    for (size_t i = 0; i < page->described.count; i++)
        if (nodes_are_alike(page->described.all[i], node))
            return page->described.all[i];
    ARRAY_APPEND(page->described.all, page->described.count, page->described.room, node);
    return NULL;
}

/* Describe a node with its leaves, and then the inner nodes below it. `level` is a heading's. */
static void write_subtree(struct page *page, const struct lysc_node *node, const char *level)
{
    const struct lysc_node *same = find_described(page, node);
    struct nodes leaves = {0}, inner = {0};
    AUTO_FREE char *path = node_path(node);
    fprintf(page->out, "\n%s %s\n", level, path);
    if (same) {
        fputs("\nSee ", page->out);
        write_link(page->out, "", same);
        fputs(".\n", page->out);
        return;
    }
    if (node->module == page->module)
        markdown_paragraphs(page->out, node->dsc);
    else
        fprintf(page->out, "\nThe module augments this node of `%s`.\n", node->module->name);
    find_children(page, node, LYD_NODE_TERM | LYD_NODE_ANY, &leaves);
    find_children(page, node, LYS_CONTAINER | LYS_LIST | LYS_INPUT | LYS_OUTPUT, &inner);
    fputs(leaves.count ? "\n" : "", page->out);
    for (size_t i = 0; i < leaves.count; i++)
        write_leaf(page->out, leaves.all[i]);
    for (size_t i = 0; i < inner.count; i++)
        write_subtree(page, inner.all[i], "####");
    free((void *)leaves.all);
    free((void *)inner.all);
}

/* Describe some subtrees under one title, and free the list. */
static void write_section(struct page *page, const char *title, struct nodes nodes)
{
    if (nodes.count)
        fprintf(page->out, "\n## %s\n", title);
    for (size_t i = 0; i < nodes.count; i++)
        write_subtree(page, nodes.all[i], "###");
    free((void *)nodes.all);
}

void page_write_module(FILE *out, const struct lys_module *module)
{
    struct page page = {.out = out, .module = module};
    markdown_title(out, module->name);
    markdown_paragraphs(out, module->dsc);
    fprintf(out, "\n- Namespace: `%s`\n- Revision: %s\n", module->ns, module->revision);
    fprintf(out, "- Source, with all constraints: [%s.yang](../../yang/%s.yang)\n", module->name,
            module->name);
    fputs("\n## Tree\n\n[The index](README.md) explains the marks.\n\n```\n", out);
    tree_write(out, module);
    fputs("```\n", out);
    write_section(&page, "Configuration and state", nodes_below(NULL, module));
    write_section(&page, "Augments", tree_augmented(module));
    for (size_t i = 0; i < COUNT(sections); i++)
        write_section(&page, sections[i].title, nodes_of_module(module, sections[i].type));
    free((void *)page.described.all);
}

/* The index. */

static void end_row(FILE *out, const char *description)
{
    AUTO_FREE char *summary = node_summary(description);
    markdown_text(out, summary);
    fputs(" |\n", out);
}

static void write_rows(FILE *out, const struct lys_module *module, unsigned type)
{
    const struct nodes nodes = nodes_of_module(module, type);
    AUTO_FREE char *file = xformat("%s.md", module->name);
    for (size_t i = 0; i < nodes.count; i++) {
        fprintf(out, "| %s | ", module->name);
        write_link(out, file, nodes.all[i]);
        fputs(" | ", out);
        end_row(out, nodes.all[i]->dsc);
    }
    free((void *)nodes.all);
}

void page_write_index(FILE *out, const struct lys_module *const *modules)
{
    markdown_title(out, "Reference");
    fputs(introduction, out);
    for (const struct lys_module *const *at = modules; *at; at++) {
        fprintf(out, "| [%s](%s.md) | ", (*at)->name, (*at)->name);
        end_row(out, (*at)->dsc);
    }
    for (size_t i = 0; i < COUNT(sections); i++) {
        fprintf(out, "\n## %s\n\n| module | name | summary |\n|---|---|---|\n", sections[i].title);
        for (const struct lys_module *const *at = modules; *at; at++)
            write_rows(out, *at, sections[i].type);
    }
}
