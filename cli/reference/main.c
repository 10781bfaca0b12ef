/*
 * Writes noria.conf(5), the reference of all settings, from the YANG modules. The build runs it:
 *
 *     noria-reference OUTPUT FOLDERS MODULE-FILE...
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/grammar/place.h"
#include "cli/grammar/quantity.h"
#include "cli/grammar/value.h"
#include "cli/grammar/vocabulary.h"

static const char introduction[] =
    ".TH NORIA.CONF 5 2026-12-26 Noria\n"
    ".nh\n.ad l\n"
    ".SH NAME\nnoria.conf \\- all settings of Noria\n"
    ".SH DESCRIPTION\n"
    "These are the words of\n.BR \"noria set\" ,\nand of the files that\n.B noria config\n"
    "writes and\n.B noria load\nreads.\n"
    "Each heading is a place; a line is the place, followed by settings and their values.\n"
    "Words in capitals are the keys of a list.\n"
    ".PP\n"
    "Times and sizes take a unit: 500ms, 5s, 2min, 1h, 1d; 64K, 10G or 10GiB (by 1024), 1GB (by "
    "1000).\n"
    "A bare number is in the unit that the setting names.\n"
    "Names and fixed values can be in any letter case.\n"
    "A switch takes yes, no, on and off, too, and is on if it stands alone.\n"
    "An address can carry its port or prefix length, and a port can be the name of a service.\n"
    "The words of other programs are given as \\(lqAlso\\(rq.\n";

/* A place that was described, and need not be again where a grouping has put it once more. */
struct described {
    const struct lysc_node *node;
    char *way;
};

struct page {
    FILE *out;
    struct described *described;
    size_t count, room;
};

/* A text as one line of roff. */
static void write_text(FILE *out, const char *text)
{
    fputs("\\&", out);
    for (; text && *text; text++) {
        if (*text == '\n' || *text == ' ') {
            text += strspn(text, "\n ") - 1;
            fputc(' ', out);
        } else if (*text == '\\' || *text == '-' || *text == '\'') {
            fputs(*text == '\\' ? "\\e" : *text == '-' ? "\\-" : "\\(aq", out);
        } else {
            fputc(*text, out);
        }
    }
}

static void write_line(FILE *out, const char *before, const char *text, const char *after)
{
    fputs(before, out);
    write_text(out, text);
    fprintf(out, "%s\n", after);
}

static void write_default(FILE *out, const struct lysc_node *node)
{
    const struct lysc_node_leaf *leaf = (const struct lysc_node_leaf *)node;
    char quantity[QUANTITY_SIZE];
    if (node->nodetype != LYS_LEAF || !leaf->dflt)
        return;
    const char *value = lyd_value_get_canonical(node->module->ctx, leaf->dflt);
    if (quantity_write(value, leaf->units, quantity))
        value = quantity;
    else if (value_type(node)->basetype == LY_TYPE_IDENT)
        value = strchr(value, ':') + 1;
    if (*value)
        write_line(out, "Default: ", value, ".");
}

static void write_choice(FILE *out, const char *name, const char *description)
{
    fputs(".br\n\\fB", out);
    write_text(out, name);
    write_line(out, "\\fR: ", description, "");
}

static bool write_identity(const struct lysc_ident *identity, void *out)
{
    write_choice(out, identity->name, identity->dsc);
    return true;
}

/* Whether the names of a row end at a node. @param[out] in The name of the place where they begin.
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

/* Each word once, and none that only spells the node's own name. */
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
        write_line(out, "Also: ", all + 1, unit ? " (in that program's unit)." : ".");
}

static void write_leaf(FILE *out, const struct lysc_node *node)
{
    const struct lysc_type *type = value_type(node);
    char *may_be = value_is_absent(node) ? NULL : value_describe(node);
    fputs(".TP\n\\fB", out);
    write_text(out, node->name);
    write_line(out, "\\fR \\fI", may_be, "\\fR");
    free(may_be);
    write_line(out, "", node->dsc, "");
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

/* Equal texts of a context have the same address. */
static bool is_alike(const struct lysc_node *one, const struct lysc_node *other)
{
    const struct lysc_node *a = lysc_node_child(one), *b = lysc_node_child(other);
    if (one->name != other->name || one->dsc != other->dsc)
        return false;
    for (; a && b && is_alike(a, b); a = a->next, b = b->next)
        ;
    return !a && !b;
}

/* The words that lead into a node. @return To be freed; NULL for want of memory. */
static char *way_into(const char *way, const struct lysc_node *node)
{
    const struct lysc_node *key;
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out)
        return NULL;
    if (!place_is_short(&(struct place){.ctx = node->module->ctx}, node))
        fprintf(out, "%s%s", way, *way ? " " : "");
    fputs(node->name, out);
    for (size_t i = 0; (key = place_key(node, i)); i++) {
        fputc(' ', out);
        for (const char *at = key->name; *at; at++)
            fputc(*at >= 'a' && *at <= 'z' ? *at - 'a' + 'A' : *at, out);
    }
    return fclose(out) ? NULL : text;
}

static bool write_place(struct page *page, const char *before, const struct lysc_node *node)
{
    const struct place place = {.ctx = node->module->ctx, .in = node};
    const struct lysc_node *child;
    char *way = way_into(before, node);
    bool good =
        way && array_grow(&page->described, page->count, &page->room, sizeof(*page->described));
    if (!good)
        return free(way), false;
    page->described[page->count++] = (struct described){node, way};
    write_line(page->out, *before ? ".SS " : ".SH ", way, "");
    for (size_t i = 0; i + 1 < page->count; i++)
        if (is_alike(page->described[i].node, node))
            return write_line(page->out, "As ", page->described[i].way, "."), true;
    write_line(page->out, "", node->dsc, "");
    write_synonyms(page->out, node);
    for (size_t i = 0; (child = place_key(node, i)); i++)
        write_leaf(page->out, child);
    for (child = NULL; (child = place_next(&place, child));)
        if (child->nodetype & LYD_NODE_TERM)
            write_leaf(page->out, child);
    for (child = NULL; good && (child = place_next(&place, child));)
        if (!(child->nodetype & LYD_NODE_TERM))
            good = write_place(page, way, child);
    return good;
}

/* Of the standard modules, these have configuration that the agent serves. */
static bool load_modules(struct ly_ctx *ctx, char **files)
{
    static const char *all[] = {"*", NULL};
    bool good = ly_ctx_load_module(ctx, "ietf-netconf-acm", NULL, NULL);
    for (; good && *files; files++) {
        char name[128];
        const char *file = strrchr(*files, '/') ? strrchr(*files, '/') + 1 : *files;
        snprintf(name, sizeof(name), "%.*s", (int)strcspn(file, "."), file);
        good = ly_ctx_load_module(ctx, name, NULL, all);
    }
    return good && !ly_ctx_compile(ctx);
}

int main(int argc, char **argv)
{
    struct ly_ctx *ctx = NULL;
    struct page page = {0};
    ly_log_level(LY_LLERR);
    bool good =
        argc > 3 &&
        !ly_ctx_new(argv[2], LY_CTX_EXPLICIT_COMPILE | LY_CTX_DISABLE_SEARCHDIR_CWD, &ctx) &&
        load_modules(ctx, argv + 3) && (page.out = fopen(argv[1], "we"));
    if (good)
        fputs(introduction, page.out);
    const struct place top = {.ctx = ctx};
    for (const struct lysc_node *node = NULL; good && (node = place_next(&top, node));)
        if (!lysc_data_parent(node))
            good = write_place(&page, "", node);
    if (page.out) {
        fputs(".SH SEE ALSO\n.BR noria (1),\n.BR noriad (8)\n", page.out);
        good = !fclose(page.out) && good;
    }
    for (size_t i = 0; i < page.count; i++)
        free(page.described[i].way);
    free(page.described);
    ly_ctx_destroy(ctx);
    if (!good)
        fputs("noria-reference: cannot write the page\n", stderr);
    return good ? EXIT_SUCCESS : EXIT_FAILURE;
}
