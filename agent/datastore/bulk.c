/*
 * Cuts the repetitive list instances out of a large XML configuration (bulk.h). In the parsed tree,
 * the 'priv' pointer of a top-level node points to that node's struct part.
 */
#include "agent/datastore/bulk.h"

#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang.h"
#include "base/array.h"
#include "base/memory.h"
#include "base/string_match.h"
#include "base/text.h"
#include "base/xml_scan.h"

/*
 * Minimum size of an XML text, in bytes, for bulk_cut(). A shorter text is not worth a second pass.
 */
#define LENGTH_MIN 16384

/*
 * Stop parsing a container's list instances one by one when the failures outnumber the successes by
 * this number. Many failures are typical of an edit that gives only a few leaves of each instance,
 * since such partial instances are not valid on their own.
 */
#define MISSES_MAX 64

/* The configuration entries that were cut out of one top-level container. */
struct part {
    const struct lysc_node *top;
    struct entry **entries; /* owned; holds a reference to each entry */
    size_t count, room;
};

struct bulk {
    struct part *parts; /* owned */
    size_t count, room;
    struct text rest;
};

/* The state of bulk_cut() while it scans a text. */
struct cutter {
    const struct schema *schema;
    struct bulk *bulk;
    const char *kept; /* the text before this point has been cut out or copied to bulk->rest */
    const char *end;
    struct text alone; /* The current list instance as XML, wrapped in its container. */
};

/* Return the next start or end tag, skipping comments and the like, or NULL if there is none. */
static const char *next_tag(const char *at, const char *end)
{
    while ((at = memchr(at, '<', (size_t)(end - at))) && end - at > 1) {
        if (at[1] != '!' && at[1] != '?')
            return at;
        at = xml_behind_other(at, end);
    }
    return NULL;
}

/* Return the position after the element whose start tag is at 'at', or the end of the text. */
static const char *behind_element(const char *at, const char *end)
{
    size_t depth = 0;
    do {
        struct xml_tag tag = {0};
        const bool closes = at[1] == '/';
        at = xml_behind_tag(at, end, &tag);
        depth = closes ? depth - 1 : depth + !tag.empty;
    } while (depth && (at = next_tag(at, end)));
    return at ? at : end;
}

/* Whether a start tag has the given name, without a prefix. */
static bool has_name(const char *tag, const char *name)
{
    const size_t length = strlen(name);
    return !strncmp(tag + 1, name, length) && tag[1 + length] &&
           strchr(" \t\r\n>", tag[1 + length]);
}

/* Whether a start tag declares the given namespace as its default namespace. */
static bool declares(const char *at, const char *behind, const char *namespace)
{
    while (at < behind && (at += strcspn(at, "'\">")) < behind && *at != '>') {
        const char *value = at + 1, *close = memchr(value, *at, (size_t)(behind - value));
        if (!close)
            return false;
        if (!strncmp(at - 6, "xmlns=", 6) && strchr(" \t\r\n", at[-7]))
            return (size_t)(close - value) == strlen(namespace) && starts_with(value, namespace);
        at = close + 1;
    }
    return false;
}

/*
 * Find the YANG list that a start tag inside the container `top` names, and return its struct unit.
 * Return NULL if there is no such list, or if the list's instances cannot be validated on their
 * own.
 */
static const struct unit *list_of(const struct schema *schema, const struct lysc_node *top,
                                  const char *tag)
{
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit *unit = &schema->units[i];
        if (unit->top == top && unit->config && unit->list && !schema->rules[unit->rank].whole &&
            has_name(tag, unit->list->name))
            return unit;
    }
    return NULL;
}

/*
 * Return whether the node contains a leaf that must be parsed as part of the whole edit, and not on
 * its own. There are two kinds. The first is a secret, because access control looks for secrets in
 * the edit's tree. The second is a value whose meaning may depend on the request's XML prefixes. An
 * identityref is exempt: if its prefix were undeclared, parsing it on its own would already have
 * failed.
 */
static bool needs_edit(const struct lyd_node *node)
{
    if (node->schema->nodetype & LYD_NODE_TERM) {
        const struct lysc_type *type = ((const struct lysc_node_leaf *)node->schema)->type;
        return schema_is_marked(node->schema, "default-deny-all") ||
               (type->basetype != LY_TYPE_IDENT && !schema_is_plain_type(type));
    }
    for (node = lyd_child(node); node; node = node->next)
        if (!(node->flags & LYD_DEFAULT) && needs_edit(node))
            return true;
    return false;
}

/*
 * Parse one list element on its own and return its valid entry. Return NULL if that does not work;
 * the element then stays in the edit, which reports any error in it.
 */
static struct entry *read_alone(struct cutter *cutter, const struct unit *unit, const char *xml,
                                const char *behind)
{
    struct text *alone = &cutter->alone;
    struct lyd_node *tree = NULL;
    struct entry *entry = NULL;
    alone->length = 0;
    text_printf(alone, "<%s xmlns='%s'>", unit->top->name, unit->top->module->ns);
    text_add(alone, xml, (size_t)(behind - xml));
    text_printf(alone, "</%s>", unit->top->name);
    if (!alone->failed && !libyang_parse_data(cutter->schema->ctx, alone->data, &tree) && tree &&
        entry_new_checked(cutter->schema, unit, tree, NULL, &entry, NULL) == DONE && entry->valid &&
        !needs_edit(entry->node))
        return entry;
    ly_err_clean(cutter->schema->ctx, NULL);
    entry_unref(entry);
    return NULL;
}

/*
 * Cut the instances that are valid on their own out of one top-level container.
 * @param at The position after the container's start tag.
 * @return The position after its end tag.
 */
static const char *cut_container(struct cutter *cutter, struct part *part, const char *at)
{
    size_t misses = 0;
    while ((at = next_tag(at, cutter->end)) && at[1] != '/') {
        const char *behind = behind_element(at, cutter->end);
        const struct unit *unit =
            misses < MISSES_MAX + part->count ? list_of(cutter->schema, part->top, at) : NULL;
        struct entry *entry = unit ? read_alone(cutter, unit, at, behind) : NULL;
        if (entry) {
            ARRAY_APPEND(part->entries, part->count, part->room, entry);
            text_add(&cutter->bulk->rest, cutter->kept, (size_t)(at - cutter->kept));
            cutter->kept = behind;
        }
        misses += unit && !entry;
        at = behind;
    }
    return at ? xml_behind_other(at, cutter->end) : cutter->end;
}

/*
 * Add a struct part, which collects the cut-out entries, for the top-level container that a start
 * tag opens. Return NULL if the tag opens no such container.
 */
static struct part *add_part(struct cutter *cutter, const char *tag, const char *behind)
{
    struct bulk *bulk = cutter->bulk;
    for (size_t i = 0; i < cutter->schema->unit_count; i++) {
        const struct lysc_node *top = cutter->schema->units[i].top;
        if (!has_name(tag, top->name) || !declares(tag, behind, top->module->ns))
            continue;
        ARRAY_APPEND(bulk->parts, bulk->count, bulk->room, (struct part){.top = top});
        return &bulk->parts[bulk->count - 1];
    }
    return NULL;
}

/* Run cut_container() on each top-level container. */
static void cut_all(struct cutter *cutter, const char *at)
{
    while ((at = next_tag(at, cutter->end)) && at[1] != '/') {
        struct xml_tag tag = {0};
        const char *behind = xml_behind_tag(at, cutter->end, &tag);
        struct part *part = tag.whole && !tag.empty ? add_part(cutter, at, behind) : NULL;
        at = part ? cut_container(cutter, part, behind) : behind_element(at, cutter->end);
    }
}

/*
 * Return the position where the top-level containers begin, skipping any <rpc> and <config>
 * wrappers.
 */
static const char *find_content(const char *xml, const char *end)
{
    const char *at = next_tag(xml, end);
    if (!at || !(xml_is_named(at, end, "rpc") || xml_is_named(at, end, "config")))
        return xml;
    for (; at; at = next_tag(at + 1, end))
        if (at[1] != '/' && xml_is_named(at, end, "config"))
            return xml_behind_tag(at, end, &(struct xml_tag){0});
    return end;
}

struct bulk *bulk_cut(const struct schema *schema, const char *xml, size_t length)
{
    if (length < LENGTH_MIN)
        return NULL;
    struct bulk *bulk = xcalloc(1, sizeof(*bulk));
    struct cutter cutter = {.schema = schema, .bulk = bulk, .kept = xml, .end = xml + length};
    bulk->rest.may_fail = cutter.alone.may_fail = true;
    cut_all(&cutter, find_content(xml, cutter.end));
    text_free(&cutter.alone);
    if (cutter.kept != xml)
        text_add(&bulk->rest, cutter.kept, (size_t)(cutter.end - cutter.kept));
    if (cutter.kept != xml && !bulk->rest.failed)
        return bulk;
    bulk_free(bulk);
    return NULL;
}

const char *bulk_rest(const struct bulk *bulk)
{
    return bulk->rest.data;
}

bool bulk_attach(struct bulk *bulk, struct lyd_node *config)
{
    for (size_t i = 0; i < bulk->count; i++) {
        size_t found = 0;
        for (struct lyd_node *node = config; node; node = node->next) {
            if (node->schema != bulk->parts[i].top)
                continue;
            node->priv = &bulk->parts[i];
            found++;
        }
        if (found != 1)
            return false;
    }
    return true;
}

size_t bulk_entries(const struct lyd_node *top, struct entry *const **entries)
{
    const struct part *part = top->priv;
    *entries = part ? part->entries : NULL;
    return part ? part->count : 0;
}

void bulk_free(struct bulk *bulk)
{
    if (!bulk)
        return;
    for (size_t i = 0; i < bulk->count; i++) {
        memory_freed(bulk->parts[i].count);
        for (size_t e = 0; e < bulk->parts[i].count; e++)
            entry_unref(bulk->parts[i].entries[e]);
        free(bulk->parts[i].entries);
    }
    free(bulk->parts);
    text_free(&bulk->rest);
    free(bulk);
}
