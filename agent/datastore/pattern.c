/*
 * Patterns.
 */
#include "agent/datastore/pattern.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/packed.h"
#include "base/array.h"
#include "base/xml_scan.h"

/* So many patterns are tried without any match. */
#define FREE_TRIES 64

/* Of a pattern's XML: some steps take the square of the number of leaves. */
#define LENGTH_MAX 65536

/* A place in the XML where another value may stand. */
struct slot {
    struct span text;            /* the model's value, in the pattern's XML */
    const struct lyd_node *leaf; /* of the model */
    size_t index;                /* of the leaf among the pattern's */
};

struct pattern {
    struct entry *model; /* one reference */
    size_t size;         /* of its packed tree */
    char *xml;           /* owned */
    size_t length;
    enum likeness_rules rules;
    struct slot *slots; /* in the order of the XML; owned */
    size_t count, room;
    const struct lyd_node **leaves; /* those of the slots, in the order of the tree; owned */
    struct span *values;            /* for each its value in the text at hand; owned */
    struct likeness *likeness;      /* owned */
};

static void pattern_free(struct pattern *pattern)
{
    likeness_free(pattern->likeness);
    entry_unref(pattern->model);
    free(pattern->xml);
    free(pattern->slots);
    free(pattern->leaves);
    free(pattern->values);
    free(pattern);
}

void patterns_clear(struct patterns *patterns)
{
    for (size_t i = 0; i < patterns->count; i++)
        pattern_free(patterns->list[i]);
    *patterns = (struct patterns){0};
}

bool patterns_try(struct patterns *patterns, size_t length)
{
    if (length > LENGTH_MAX || patterns->tries >= FREE_TRIES + patterns->matches)
        return false;
    patterns->tries++;
    return true;
}

/* Finding the slots: the XML and the tree side by side. */

/* Whether a start tag has no attributes but declarations of namespaces. */
static bool only_declares(const char *at, const char *behind)
{
    at += strcspn(at, " \t\r\n/>");
    while (at += strspn(at, " \t\r\n"), at < behind && *at != '/' && *at != '>') {
        if (strncmp(at, "xmlns", 5) != 0 || (at[5] != '=' && at[5] != ':'))
            return false;
        at += strcspn(at, "'\"");
        at = *at ? strchr(at + 1, *at) : NULL;
        if (!at++)
            return false;
    }
    return true;
}

/*
 * The child that a start tag stands for; NULL also if two modules have the name there.
 * @param latest Of each name, the child that was found last.
 */
static const struct lyd_node *child_of(const struct lyd_node *parent, const char *tag,
                                       const char *end, struct ly_set *latest)
{
    struct lyd_node *found = NULL;
    for (struct lyd_node *child = lyd_child(parent); child; child = child->next) {
        if ((found && found->schema == child->schema) ||
            !xml_is_named(tag, end, child->schema->name))
            continue;
        if (found)
            return NULL;
        found = child;
    }
    for (uint32_t i = 0; found && i < latest->count; i++) {
        struct lyd_node *next = latest->dnodes[i]->next;
        if (latest->dnodes[i]->schema == found->schema)
            return next && next->schema == found->schema ? latest->dnodes[i] = next : NULL;
    }
    return found && !ly_set_add(latest, found, 1, NULL) ? found : NULL;
}

/* Note the text of a leaf. @return false if it may be another instance's. */
static bool add_slot(struct pattern *pattern, const struct lyd_node *leaf, struct span text)
{
    const char *value = lyd_get_value(leaf);
    if (strlen(value) != text.length || memcmp(value, text.text, text.length) != 0)
        return !lysc_is_key(leaf->schema); /* libyang 3 sorts the instances of a list */
    if (leaf->schema->nodetype != LYS_LEAF || !text.length ||
        !schema_is_plain_type(((const struct lysc_node_leaf *)leaf->schema)->type))
        return true;
    if (!array_grow(&pattern->slots, pattern->count, &pattern->room, sizeof(*pattern->slots)))
        return false;
    pattern->slots[pattern->count++] = (struct slot){text, leaf, 0};
    return true;
}

/* @param at The start tag of a node. @return Behind its element; NULL: it makes no pattern. */
static const char *add_slots(struct pattern *pattern, const struct lyd_node *node, const char *at)
{
    const char *end = pattern->xml + pattern->length;
    struct xml_tag tag = {0};
    const char *behind = xml_behind_tag(at, end, &tag);
    struct ly_set latest = {0};
    if (!tag.whole || !only_declares(at, behind) ||
        (pattern->rules == LIKENESS_VALID && schema_is_marked(node->schema, "default-deny-all")))
        return NULL; /* access control looks for secrets in the tree of an edit */
    if (tag.empty)
        return behind;
    at = strchr(behind, '<');
    if (at && (node->schema->nodetype & LYD_NODE_TERM) &&
        !add_slot(pattern, node, (struct span){behind, (size_t)(at - behind)}))
        return NULL;
    while (at && at[1] != '/') {
        const struct lyd_node *child = child_of(node, at, end, &latest);
        at = child ? add_slots(pattern, child, at) : NULL;
        at = at ? strchr(at, '<') : NULL;
    }
    ly_set_erase(&latest, NULL);
    return at ? xml_behind_other(at, end) : NULL;
}

/* The XML may give the leaves in any order. */
static void order_leaves(struct pattern *pattern, const struct lyd_node *node, size_t *count)
{
    for (size_t i = 0; i < pattern->count && node->schema->nodetype == LYS_LEAF; i++) {
        if (pattern->slots[i].leaf != node)
            continue;
        pattern->slots[i].index = *count;
        pattern->leaves[(*count)++] = node;
    }
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        order_leaves(pattern, child, count);
}

static bool learn(struct pattern *pattern, const struct lyd_node *node)
{
    size_t count = 0;
    pattern->size = packed_size(pattern->model->tree);
    if (!pattern->size || add_slots(pattern, node, pattern->xml) != pattern->xml + pattern->length)
        return false;
    pattern->leaves = calloc(pattern->count + 1, sizeof(*pattern->leaves));
    pattern->values = calloc(pattern->count + 1, sizeof(*pattern->values));
    if (!pattern->leaves || !pattern->values)
        return false;
    order_leaves(pattern, node, &count);
    pattern->likeness = likeness_new(pattern->model, pattern->rules, pattern->leaves, count);
    return pattern->likeness;
}

static void put_first(struct patterns *patterns, size_t from, struct pattern *pattern)
{
    memmove(patterns->list + 1, patterns->list, from * sizeof(*patterns->list));
    patterns->list[0] = pattern;
}

void patterns_add(struct patterns *patterns, const struct entry *model, const struct lyd_node *node,
                  struct span xml, enum likeness_rules rules)
{
    struct pattern *pattern = malloc(sizeof(*pattern));
    if (!pattern)
        return;
    *pattern = (struct pattern){.model = entry_ref(model),
                                .xml = strndup(xml.text, xml.length),
                                .length = xml.length,
                                .rules = rules};
    if (!pattern->xml || strlen(pattern->xml) != xml.length || !learn(pattern, node)) {
        pattern_free(pattern);
        return;
    }
    if (patterns->count == PATTERNS_MAX)
        pattern_free(patterns->list[--patterns->count]);
    put_first(patterns, patterns->count++, pattern);
}

/* Matching. */

/*
 * The length of a value that the parser would take as it is written. Only text that was read before
 * is known to be UTF-8.
 */
static size_t plain_length(const struct pattern *pattern, const char *text, const char *end)
{
    const unsigned char highest = pattern->rules == LIKENESS_VALID ? '~' : 0xff;
    const char *at = text;
    if (at < end && *at == ' ')
        return 0;
    while (at < end && (unsigned char)*at >= ' ' && (unsigned char)*at <= highest && *at != '<' &&
           *at != '>' && *at != '&')
        at++;
    return (size_t)(at - text);
}

/* Go over a piece of the pattern's XML. @return Whether the text has it there. */
static bool skip(const char **at, const char *end, const char *from, const char *to)
{
    const size_t length = (size_t)(to - from);
    if ((size_t)(end - *at) < length || memcmp(*at, from, length) != 0)
        return false;
    *at += length;
    return true;
}

/* Note the values that differ. @return Behind the element; NULL if anything else differs. */
static const char *compare(struct pattern *pattern, const char *at, const char *end)
{
    const char *own = pattern->xml;
    for (size_t i = 0; i < pattern->count; i++) {
        const struct slot *slot = &pattern->slots[i];
        struct span *value = &pattern->values[slot->index];
        if (!skip(&at, end, own, slot->text.text))
            return NULL;
        own = slot->text.text + slot->text.length;
        *value = (struct span){0};
        if (skip(&at, end, slot->text.text, own + 1)) { /* with the "<" behind it */
            at--;
            continue;
        }
        *value = (struct span){at, plain_length(pattern, at, end)};
        if (!value->length)
            return NULL;
        at += value->length;
    }
    return skip(&at, end, own, pattern->xml + pattern->length) ? at : NULL;
}

struct entry *patterns_match(struct patterns *patterns, struct span *xml,
                             const struct entry *previous)
{
    for (size_t i = 0; i < patterns->count; i++) {
        struct pattern *pattern = patterns->list[i];
        const char *behind = compare(pattern, xml->text, xml->text + xml->length);
        if (!behind || !likeness_holds(pattern->likeness, pattern->values))
            continue;
        struct lyd_node *tree = packed_copy(pattern->model->tree, pattern->size, pattern->leaves,
                                            pattern->values, pattern->count);
        struct entry *entry = tree ? entry_new_packed(pattern->model, tree, previous) : NULL;
        if (!entry)
            continue;
        xml->length = (size_t)(behind - xml->text);
        put_first(patterns, i, pattern);
        patterns->matches++;
        return entry;
    }
    return NULL;
}
