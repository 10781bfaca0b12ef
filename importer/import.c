/*
 * The tree of an import, and the list of what could not be carried over.
 */
#include "importer/import.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"

void import_begin(struct import *import, const struct schema *schema)
{
    *import = (struct import){.schema = schema};
}

void import_end(struct import *import)
{
    lyd_free_all(import->tree);
    for (size_t i = 0; i < import->leftover_count; i++)
        free(import->leftovers[i].text);
    for (size_t i = 0; i < import->file_count; i++)
        free(import->files[i]);
    for (size_t i = 0; i < import->place_count; i++)
        free(import->places[i]);
    free(import->leftovers);
    free(import->files);
    free(import->places);
    *import = (struct import){0};
}

const char *import_file(struct import *import, const char *name)
{
    for (size_t i = 0; i < import->file_count; i++)
        if (!strcmp(import->files[i], name))
            return import->files[i];
    array_grow(&import->files, import->file_count, &import->file_room, sizeof(*import->files));
    return import->files[import->file_count++] = xstrdup(name);
}

/* Whether that was said of a place just now: a line that makes many entries says it of each. */
static bool is_left(const struct import *import, struct place place, const char *text)
{
    for (size_t i = import->leftover_count; i--;) {
        const struct leftover *left = &import->leftovers[i];
        if (left->place.file != place.file || left->place.line != place.line)
            return false;
        if (!strcmp(left->text, text))
            return true;
    }
    return false;
}

__attribute__((format(printf, 4, 0))) static void
report(struct import *import, struct place place, bool same, const char *format, va_list args)
{
    char *text = xvformat(format, args);
    for (char *c = text; *c; c++)
        if (iscntrl((unsigned char)*c))
            *c = '?'; /* what a file holds is not to steer a terminal */
    if (is_left(import, place, text)) {
        free(text);
        return;
    }
    const struct leftover left = {
        .place = place, .order = import->leftover_count, .text = text, .same = same};
    ARRAY_APPEND(import->leftovers, import->leftover_count, import->leftover_room, left);
}

void import_left(struct import *import, struct place place, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    report(import, place, false, format, args);
    va_end(args);
}

void import_same(struct import *import, struct place place, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    report(import, place, true, format, args);
    va_end(args);
}

#define NAME_MOST 64

/* FNV-1a. It is the same on all nodes, whose names have to agree. */
static uint32_t checksum_of(const char *text)
{
    uint64_t sum = 0x811c9dc5;
    for (; *text; text++)
        sum = ((sum ^ (unsigned char)*text) * 0x01000193) & UINT32_MAX;
    return (uint32_t)sum;
}

char *import_name(const char *from)
{
    char *name = xstrdup(*from ? from : "_");
    for (char *c = name; *c; c++)
        if (!isascii((unsigned char)*c) ||
            (!isalnum((unsigned char)*c) && *c != '_' && (c == name || !strchr("-.", *c))))
            *c = '_';
    if (strlen(name) > NAME_MOST)
        snprintf(name + NAME_MOST - 8, 9, "-%07x", (unsigned)(checksum_of(from) & 0xfffffff));
    return name;
}

static void set_place(struct import *import, struct lyd_node *node, struct place place)
{
    node->priv = xmemdup(&place, sizeof(place));
    ARRAY_APPEND(import->places, import->place_count, import->place_room, node->priv);
}

struct place import_place(const struct lyd_node *node)
{
    while (node && !node->priv)
        node = lyd_parent(node);
    return node ? *(const struct place *)node->priv : (struct place){"?", 0};
}

/* The module and the bare name of "module:name". */
static const struct lys_module *module_of(const struct import *import,
                                          const struct lyd_node *parent, const char **name)
{
    const char *colon = strchr(*name, ':');
    if (!colon)
        return parent->schema->module;
    char module[64];
    snprintf(module, sizeof(module), "%.*s", (int)(colon - *name), *name);
    *name = colon + 1;
    return ly_ctx_get_module_implemented(import->schema->ctx, module);
}

struct lyd_node *import_find(const struct lyd_node *parent, const char *name)
{
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(parent), child)
    {
        if (!strcmp(child->schema->name, name))
            return child;
    }
    return NULL;
}

static struct lyd_node *find_top(const struct import *import, const char *name)
{
    struct lyd_node *node;
    LY_LIST_FOR(import->tree, node)
    {
        if (!strcmp(node->schema->name, name))
            return node;
    }
    return NULL;
}

static struct lyd_node *one_container(struct import *import, struct place place,
                                      struct lyd_node *parent, const char *name)
{
    const struct lys_module *module = module_of(import, parent, &name);
    struct lyd_node *node = parent ? import_find(parent, name) : find_top(import, name);
    if (node)
        return node;
    if (lyd_new_inner(parent, module, name, 0, &node)) {
        fprintf(stderr, "noria-import: the YANG modules have no container %s: %s\n", name,
                ly_errmsg(import->schema->ctx));
        exit(1); /* a defect, not a matter of what is imported */
    }
    set_place(import, node, place);
    if (!parent)
        lyd_insert_sibling(import->tree, node, &import->tree);
    return node;
}

struct lyd_node *import_container(struct import *import, struct place place,
                                  struct lyd_node *parent, const char *name)
{
    const char *slash;
    while ((slash = strchr(name, '/'))) {
        char first[64];
        snprintf(first, sizeof(first), "%.*s", (int)(slash - name), name);
        parent = one_container(import, place, parent, first);
        name = slash + 1;
    }
    return one_container(import, place, parent, name);
}

static LY_ERR new_entry(struct lyd_node *parent, const char *list, const char *first,
                        const char *second, struct lyd_node **node)
{
    if (!import_is_text(first) || (second && !import_is_text(second)))
        return LY_EVALID;
    return second ? lyd_new_list(parent, NULL, list, 0, node, first, second)
                  : lyd_new_list(parent, NULL, list, 0, node, first);
}

struct lyd_node *import_find_entry(struct import *import, struct lyd_node *parent, const char *list,
                                   const char *first, const char *second)
{
    struct lyd_node *wanted, *found = NULL;
    if (new_entry(parent, list, first, second, &wanted)) {
        ly_err_clean(import->schema->ctx, NULL);
        return NULL;
    }
    lyd_unlink_tree(wanted);
    lyd_find_sibling_first(lyd_child(parent), wanted, &found);
    lyd_free_tree(wanted);
    return found;
}

struct lyd_node *import_entry(struct import *import, struct place place, struct lyd_node *parent,
                              const char *list, const char *first, const char *second)
{
    struct lyd_node *node, *other;
    if (new_entry(parent, list, first, second, &node)) {
        const struct lysc_node *schema =
            lys_find_child(parent->schema, parent->schema->module, list, 0, 0, 0);
        AUTO_FREE char *why =
            import_explain(lysc_node_child(schema), ly_errmsg(import->schema->ctx));
        import_left(import, place, "%s %s%s%s: %s", list, first, second ? " " : "",
                    second ? second : "", why);
        ly_err_clean(import->schema->ctx, NULL);
        return NULL;
    }
    if (!lyd_find_sibling_first(lyd_child(parent), node, &other) && other != node) {
        import_left(import, place, "%s %s%s%s: it is there already", list, first, second ? " " : "",
                    second ? second : "");
        lyd_free_tree(node);
        return NULL;
    }
    set_place(import, node, place);
    return node;
}

/* Give a leaf that is there another value, or make one. @param[in,out] node The leaf. */
static LY_ERR put_leaf(struct lyd_node *parent, const struct lys_module *module, const char *name,
                       const char *value, struct lyd_node **node)
{
    if (!*node || (*node)->schema->nodetype != LYS_LEAF)
        return lyd_new_term(parent, module, name, value, 0, node);
    LY_ERR error = lyd_change_term(*node, value);
    return error == LY_EEXIST || error == LY_ENOT ? LY_SUCCESS : error; /* it has this value */
}

static bool set_leaf(struct import *import, struct place place, struct lyd_node *parent,
                     const char *path, const char *value, bool secret)
{
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    if (!value)
        return false;
    if (slash) {
        AUTO_FREE char *above = xformat("%.*s", (int)(slash - path), path);
        parent = import_container(import, place, parent, above);
    }
    const struct lys_module *module = NULL;
    const char *colon = strchr(name, ':');
    if (colon) {
        AUTO_FREE char *of = xformat("%.*s", (int)(colon - name), name);
        module = ly_ctx_get_module_implemented(import->schema->ctx, of);
        name = colon + 1;
    }
    struct lyd_node *node = import_find(parent, name);
    if (!import_is_text(value) || put_leaf(parent, module, name, value, &node)) {
        const struct lysc_node *schema =
            lys_find_child(parent->schema, module ? module : parent->schema->module, name, 0, 0, 0);
        AUTO_FREE char *why = import_explain(schema, ly_errmsg(import->schema->ctx));
        AUTO_FREE char *instead = import_instead(why, schema, import_find(parent, name));
        if (secret)
            import_left(import, place, "%s: it is not a value that Noria takes here", name);
        else
            import_left(import, place, "%s %s: %s%s", name, value, why, instead);
        ly_err_clean(import->schema->ctx, NULL);
        return false;
    }
    set_place(import, node, place);
    return true;
}

bool import_leaf(struct import *import, struct place place, struct lyd_node *parent,
                 const char *path, const char *value)
{
    return set_leaf(import, place, parent, path, value, false);
}

bool import_secret(struct import *import, struct place place, struct lyd_node *parent,
                   const char *path, const char *value)
{
    return set_leaf(import, place, parent, path, value, true);
}

bool import_number(struct import *import, struct place place, struct lyd_node *parent,
                   const char *path, long value)
{
    char text[24];
    snprintf(text, sizeof(text), "%ld", value);
    return import_leaf(import, place, parent, path, text);
}
