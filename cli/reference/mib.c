/* Generate the Markdown page of NORIA-MIB's traps, scalars and tables, with Net-SNMP's parser. */
#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "base/alloc.h"
#include "cli/reference/markdown.h"
#include "cli/reference/pages.h"

static const char introduction[] =
    "\nThis page lists the [traps](#traps) and the [tables and scalars](#tables-and-scalars) of "
    "[NORIA-MIB](../../mibs/NORIA-MIB.txt). See also [how to set up SNMP](../snmp.md), and "
    "[the other MIBs](../../mibs/README.md) that the agent serves.\n"
    "\nAn object's OID is that of its section, followed by its number. To read an instance, add "
    "the row's index, or `.0` for a scalar. A build with "
    "[your own enterprise number](../snmp.md#your-own-enterprise-number) has that in place of "
    "32473.\n";

/* Return the next child in the order of OIDs, or the first one if `last` is NULL. */
static const struct tree *next_child(const struct tree *parent, const struct tree *last)
{
    const struct tree *next = NULL;
    for (const struct tree *child = parent->child_list; child; child = child->next_peer)
        if ((!last || child->subid > last->subid) && (!next || child->subid < next->subid))
            next = child;
    return next;
}

static void write_oid(FILE *out, const struct tree *node)
{
    if (node->parent)
        write_oid(out, node->parent);
    fprintf(out, ".%lu", node->subid);
}

/* Begin a section. For a table, `base` is the row, because its OID is the start of each column's.
 */
static void write_heading(FILE *out, const struct tree *node, const struct tree *base)
{
    fprintf(out, "\n### %s\n", node->label);
    markdown_paragraphs(out, node->description);
    fputs(node == base ? "\n- OID: `" : "\n- OID of the entry: `", out);
    write_oid(out, base);
    fputc('`', out);
    for (const struct varbind_list *at = base->varbinds; at; at = at->next)
        fprintf(out, "%s `%s`", at == base->varbinds ? "\n- Variables:" : ",", at->vblabel);
    for (const struct index_list *at = base->indexes; at; at = at->next)
        fprintf(out, "%s `%s`", at == base->indexes ? "\n- Index:" : ",", at->ilabel);
    if (base->augments)
        fprintf(out, "\n- Index: that of `%s`", base->augments);
    fputc('\n', out);
}

static void write_traps(FILE *out, const struct tree *node)
{
    if (node->type == TYPE_NOTIFTYPE)
        write_heading(out, node, node);
    for (const struct tree *child = NULL; (child = next_child(node, child));)
        write_traps(out, child);
}

/* Return the name of an object's syntax, or NULL if the node is no scalar and no column. */
static const char *syntax_of(const struct tree *node)
{
    static const char *const names[TYPE_SIMPLE_LAST + 1] = {
        [TYPE_OBJID] = "OBJECT IDENTIFIER", [TYPE_OCTETSTR] = "OCTET STRING",
        [TYPE_INTEGER] = "INTEGER",         [TYPE_IPADDR] = "IpAddress",
        [TYPE_COUNTER] = "Counter32",       [TYPE_GAUGE] = "Gauge32",
        [TYPE_TIMETICKS] = "TimeTicks",     [TYPE_COUNTER64] = "Counter64",
        [TYPE_BITSTRING] = "BITS",          [TYPE_UNSIGNED32] = "Unsigned32",
        [TYPE_INTEGER32] = "Integer32"};
    if (node->type > TYPE_SIMPLE_LAST || !names[node->type])
        return NULL;
    return node->tc_index >= 0 ? get_tc_descriptor(node->tc_index) : names[node->type];
}

static void write_object(FILE *out, const struct tree *node)
{
    fprintf(out, "| %lu | `%s` | %s", node->subid, node->label, syntax_of(node));
    for (const struct enum_list *at = node->enums; at; at = at->next)
        fprintf(out, "%s %s(%d)", at == node->enums ? ":" : ",", at->label, at->value);
    if (node->units)
        fprintf(out, ", in %s", node->units);
    fputs(" | ", out);
    markdown_text(out, node->description);
    if (node->access == MIB_ACCESS_READWRITE)
        fputs(" **Writable.**", out);
    else if (node->access == MIB_ACCESS_NOTIFY)
        fputs(" Only in traps.", out);
    else if (node->access == MIB_ACCESS_NOACCESS)
        fputs(" Only in the index.", out);
    fputs(" |\n", out);
}

static void write_objects(FILE *out, const struct tree *node)
{
    size_t count = 0;
    for (const struct tree *child = NULL; (child = next_child(node, child));) {
        if (!syntax_of(child))
            continue;
        if (!count++) {
            write_heading(out, node->indexes || node->augments ? node->parent : node, node);
            fputs("\n| number | object | syntax | description |\n|---|---|---|---|\n", out);
        }
        write_object(out, child);
    }
    for (const struct tree *child = NULL; (child = next_child(node, child));)
        write_objects(out, child);
}

bool page_write_mib(FILE *out, const char *folders)
{
    AUTO_FREE char *list = xstrdup(folders);
    netsnmp_ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_SAVE_MIB_DESCRS, 1);
    netsnmp_init_mib_internals();
    for (char *rest = list; rest;)
        add_mibdir(strsep(&rest, ":"));
    netsnmp_read_module("NORIA-MIB");
    const struct tree *top = find_tree_node("noriaMIB", -1);
    const bool found = top;
    if (found) {
        markdown_title(out, "NORIA-MIB");
        fputs(introduction, out);
        fputs("\n## Traps\n", out);
        write_traps(out, top);
        fputs("\n## Tables and scalars\n", out);
        write_objects(out, top);
    }
    unload_all_mibs();
    return found;
}
