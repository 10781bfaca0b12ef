/*
 * Generate the manual page noria.conf(5). It lists each setting with its description, in the syntax
 * of 'noria set'.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/array.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/place.h"
#include "cli/grammar/quantity.h"
#include "cli/grammar/value.h"
#include "cli/grammar/vocabulary.h"
#include "cli/reference/nodes.h"
#include "cli/reference/pages.h"
#include "cli/reference/roff.h"
#include "cli/reference/usual.h"

static const char introduction[] =
    ".TH NORIA.CONF 5 2026-12-30 Noria\n"
    ".nh\n.ad l\n"
    ".SH NAME\nnoria.conf \\- all settings of Noria\n"
    ".SH DESCRIPTION\n"
    "There is no file named noria.conf.\n"
    "The agent stores its configuration itself, and you change it with\n.B noria set\nand\n"
    ".BR \"noria commit\" .\n"
    "This page lists the words that can follow\n.BR set .\n"
    ".B noria config\nprints the configuration in these words, and\n"
    ".B noria load\nreads them from a file.\n"
    ".SH EXAMPLES\n"
    "Most sites need only a few settings.\n"
    "Each example is a whole configuration for a device group of the nodes alpha and bravo.\n"
    "These files are installed in " NORIA_EXAMPLES ".\n"
    "Edit a copy, and run\n.B noria load\nand\n.BR \"noria commit\" .\n";

static const char contents[] = ".SH CONTENTS\n"
                               "The parts follow in this order, after the section on syntax:\n";

static const char syntax[] =
    ".SH SYNTAX\n"
    "A line is a heading of this page, followed by settings and their values.\n"
    "Replace the words in capitals with your own names and addresses.\n"
    "A further list entry can follow, such as a second real\\-server.\n"
    "Put other settings of an outer heading first, or use a second line.\n"
    "Repeat the name of a setting to give it several values.\n"
    "Quote words as in a shell.\n"
    "If several modules have one name in the same place, write MODULE:NAME.\n"
    "\\(lqvolume NAME\\(rq is short for \\(lqvolumes resource NAME\\(rq.\n"
    ".PP\n"
    "Times take a unit: 500ms, 5s, 2min, 1h30m, 1d, 1w.\n"
    "The sizes 64K, 10G and 10GiB count by 1024.\n"
    "1GB and 100Mbit count by 1000.\n"
    "A bare number is in the unit that the setting names.\n"
    "A value that would have to be rounded is refused.\n"
    "Numbers can be hexadecimal, as in 0x10.\n"
    ".PP\n"
    "An address can carry its port, protocol or prefix length, as in [2001:db8::1]:53/udp.\n"
    "A port can be a name from /etc/services, and a prefix length can be a netmask.\n"
    "The network 10.1.2.3/8 is taken as 10.0.0.0/8, with a warning.\n"
    ".PP\n"
    "A switch also takes yes, no, on and off.\n"
    "Its name alone turns it on, and noNAME turns it off.\n"
    "Names and fixed values can be in any letter case, and can have _ for \\-.\n"
    "The words of keepalived and other programs work, too, and are listed as \\(lqAlso\\(rq.\n"
    "NETCONF takes only YANG's own form of names and values.\n";

/*
 * A container or list that the page has already described, with its heading in `way`. If a YANG
 * grouping repeats the node elsewhere, the page refers to this heading instead of describing it
 * again.
 */
struct described {
    const struct lysc_node *node;
    char *way;
};

struct page {
    FILE *out;
    struct described *described;
    size_t count, room;
};

static void write_default(FILE *out, const struct lysc_node *node)
{
    const struct lysc_node_leaf *leaf = (const struct lysc_node_leaf *)node;
    char quantity[QUANTITY_SIZE];
    if (!libyang_has_default(node))
        return;
    const char *value = libyang_default(node, 0);
    if (quantity_write(value, leaf->units, quantity))
        value = quantity;
    else if (value_type(node)->basetype == LY_TYPE_IDENT)
        value = strchr(value, ':') + 1;
    if (*value)
        roff_line(out, "Default: ", value, ".");
}

static void write_choice(FILE *out, const char *name, const char *description)
{
    fputs(".br\n\\fB", out);
    roff_text(out, name);
    roff_line(out, "\\fR: ", description, "");
}

static bool write_identity(const struct lysc_ident *identity, void *out)
{
    write_choice(out, identity->name, identity->dsc);
    return true;
}

/*
 * Return whether `names`, a space-separated path of node names, matches the end of a schema node's
 * path.
 * @param[out] in The name of the parent of the first node in `names`, or "" at the top level.
 */
static bool leads_to(const char *names, const struct lysc_node *node, const char **in)
{
    const char *end = names + strlen(names), *name;
    do {
        name = memrchr(names, ' ', (size_t)(end - names));
        name = name ? name + 1 : names;
        if (!node || strncmp(node->name, name, (size_t)(end - name)) != 0 || node->name[end - name])
            return false;
        node = lysc_data_parent(node);
        end = name - (name > names);
    } while (name > names);
    *in = node ? node->name : "";
    return true;
}

/*
 * Write the line "Also:" with the synonyms of a node's name. List each synonym once, and leave out
 * mere spelling variants of the name.
 */
static void write_synonyms(FILE *out, const struct lysc_node *node)
{
    char all[256] = "", word[64];
    const char *in, *unit = NULL;
    for (const struct synonym *row = vocabulary_settings; row->words; row++) {
        const char *at = row->words;
        if (!leads_to(row->means, node, &in))
            continue;
        for (int length; sscanf(at, "%63s%n", word, &length) == 1; at += length) {
            if (!vocabulary_has(row, word, in) || vocabulary_same(word, node->name) ||
                vocabulary_has(&(struct synonym){.words = all}, word, in))
                continue;
            snprintf(all + strlen(all), sizeof(all) - strlen(all), " %s", word);
            unit = row->unit;
        }
    }
    if (*all)
        roff_line(out, "Also: ", all + 1, unit ? " (in that program's unit)." : ".");
}

static void write_leaf(FILE *out, const struct lysc_node *node)
{
    const struct lysc_type *type = value_type(node);
    AUTO_FREE char *may_be = value_is_absent(node) ? NULL : value_describe(node);
    fputs(".TP\n\\fB", out);
    roff_text(out, node->name);
    roff_line(out, "\\fR \\fI", may_be, "\\fR");
    roff_line(out, "", node->dsc, "");
    write_default(out, node);
    if (node->flags & LYS_MAND_TRUE)
        fputs("Required.\n", out);
    if (node->nodetype == LYS_LEAFLIST)
        fputs("Can be given several times.\n", out);
    write_synonyms(out, node);
    if (type->basetype == LY_TYPE_ENUM || type->basetype == LY_TYPE_BITS) {
        const struct lysc_type_bitenum_item *items = ((const struct lysc_type_enum *)type)->enums;
        for (size_t i = 0; i < LY_ARRAY_COUNT(items); i++)
            if (items[i].dsc)
                write_choice(out, items[i].name, items[i].dsc);
    }
    value_each_identity(type, write_identity, out);
}

/*
 * Build a node's heading: the parent's heading `way`, the node's name, and its keys in capitals,
 * such as "virtual-server NAME".
 * @return The heading, which the caller frees.
 */
static char *way_into(const char *way, const struct lysc_node *node)
{
    const struct lysc_node *key;
    struct capture heading;
    FILE *out = capture_begin(&heading);
    if (!place_is_short(&(struct place){.ctx = node->module->ctx}, node))
        fprintf(out, "%s%s", way, *way ? " " : "");
    fputs(node->name, out);
    for (size_t i = 0; (key = place_key(node, i)); i++) {
        fputc(' ', out);
        for (const char *at = key->name; *at; at++)
            fputc(*at >= 'a' && *at <= 'z' ? *at - 'a' + 'A' : *at, out);
    }
    return capture_end(&heading);
}

static void write_place(struct page *page, const char *before, const struct lysc_node *node)
{
    const struct place place = {.ctx = node->module->ctx, .in = node};
    const struct lysc_node *child;
    char *way = way_into(before, node);
    ARRAY_APPEND(page->described, page->count, page->room, {node, way});
    roff_line(page->out, *before ? ".SS " : ".SH ", way, "");
    for (size_t i = 0; i + 1 < page->count; i++)
        if (nodes_are_alike(page->described[i].node, node))
            return roff_line(page->out, "As ", page->described[i].way, ".");
    roff_line(page->out, "", node->dsc, "");
    if (!*before)
        usual_write(page->out, node->name);
    write_synonyms(page->out, node);
    for (size_t i = 0; (child = place_key(node, i)); i++)
        write_leaf(page->out, child);
    for (child = NULL; (child = place_next(&place, child));)
        if (child->nodetype & LYD_NODE_TERM)
            write_leaf(page->out, child);
    for (child = NULL; (child = place_next(&place, child));)
        if (!(child->nodetype & LYD_NODE_TERM))
            write_place(page, way, child);
}

/* Call 'write' for each top-level container, in the order of the manual page. */
static void write_parts(struct page *page, const struct ly_ctx *ctx,
                        void (*write)(struct page *, const struct lysc_node *))
{
    const struct place top = {.ctx = ctx};
    for (size_t rank = 0; rank <= usual_part_count; rank++)
        for (const struct lysc_node *part = NULL; (part = place_next(&top, part));)
            if (!lysc_data_parent(part) && usual_rank(part->name) == rank)
                write(page, part);
}

/*
 * Write a container's entry in the table of contents, with the first sentence of its description.
 */
static void write_contents_entry(struct page *page, const struct lysc_node *part)
{
    AUTO_FREE char *sentence = node_summary(part->dsc);
    roff_line(page->out, ".TP 18n\n\\fB", part->name, "\\fR");
    roff_line(page->out, "", sentence, "");
}

static void write_part(struct page *page, const struct lysc_node *part)
{
    write_place(page, "", part);
}

bool page_write_settings(FILE *out, const struct ly_ctx *ctx, const char *examples)
{
    struct page page = {.out = out};
    fputs(introduction, out);
    bool good = usual_write_examples(out, examples);
    fputs(contents, out);
    write_parts(&page, ctx, write_contents_entry);
    fputs(syntax, out);
    write_parts(&page, ctx, write_part);
    fputs(".SH SEE ALSO\n.BR noria (1),\n.BR noria-alarms (7),\n.BR noriad (8)\n", out);
    for (size_t i = 0; i < page.count; i++)
        free(page.described[i].way);
    free(page.described);
    return good;
}
