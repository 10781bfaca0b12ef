/*
 * Subtree filters (RFC 6241, 6).
 *
 * A filter's element is a selection node (empty), a content match node (text) or a containment node
 * (elements). An element without a namespace matches in every namespace; so does one that has
 * inherited that of the operation, where it could match nothing. One with an attribute matches
 * nothing, since no data here has attributes.
 */
#include "agent/rpc/selection/filter.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "agent/rpc/selection/elements.h"
#include "base/array.h"
#include "base/string_match.h"
#include "base/text.h"

/* A set with so many elements is sorted, so that a node need not be tried on each. */
#define SORTED_FROM 16

static const struct lyd_node_opaq *as_element(const struct lyd_node *node)
{
    return (const struct lyd_node_opaq *)node;
}

static bool is_blank(const char *text)
{
    while (isspace((unsigned char)*text))
        text++;
    return !*text;
}

static bool is_content_match(const struct lyd_node_opaq *element)
{
    return !element->child && !is_blank(element->value);
}

/* Whether a namespace is that of an operation with a filter. */
static bool is_of_operation(const char *space)
{
    static const char *const spaces[] = {"urn:ietf:params:xml:ns:netconf:base:1.0",
                                         "urn:ietf:params:xml:ns:netconf:notification:1.0",
                                         "urn:ietf:params:xml:ns:yang:ietf-netconf-nmda"};
    return string_index(space, spaces, COUNT(spaces)) >= 0;
}

static bool same_name(const struct lyd_node_opaq *element, const struct lysc_node *schema)
{
    const char *space = element->name.module_ns;
    return !element->attr && *element->name.name == *schema->name &&
           !strcmp(element->name.name, schema->name) &&
           (!space || !*space || !strcmp(space, schema->module->ns) || is_of_operation(space));
}

/* The child that an element names, or NULL if it names none or several. The parent may be NULL. */
static const struct lysc_node *named_child(const struct lyd_node_opaq *element,
                                           const struct lysc_node *parent)
{
    const struct lysc_node *found = NULL;
    size_t count = 0;
    for (const struct lysc_node *child = NULL;
         parent && (child = lys_getnext(child, parent, NULL, 0));)
        if (same_name(element, child) && !count++)
            found = child;
    return count == 1 ? found : NULL;
}

/* The text of a content match node as the value of a leaf is written, or NULL. To be freed. */
static char *canonical_text(const struct lyd_node_opaq *element, const struct lysc_node *schema)
{
    const char *start = element->value, *canonical = NULL;
    const struct ly_ctx *ctx = schema->module->ctx;
    while (isspace((unsigned char)*start))
        start++;
    size_t length = strlen(start);
    while (length && isspace((unsigned char)start[length - 1]))
        length--;
    if (!lyd_value_validate(ctx, schema, start, length, NULL, NULL, &canonical) && canonical) {
        char *text = strdup(canonical);
        lydict_remove(ctx, canonical);
        return text;
    }
    return strndup(start, length);
}

static const char *after_colon(const char *value)
{
    const char *colon = strchr(value, ':');
    return colon ? colon + 1 : value;
}

/* Names of identities are compared without their prefixes, which every client chooses itself. */
static const char *without_prefix(const struct lyd_node *leaf, const char *value)
{
    LY_DATA_TYPE type = ((const struct lyd_node_term *)leaf)->value.realtype->basetype;
    return type == LY_TYPE_IDENT ? after_colon(value) : value;
}

static bool has_value(const struct lyd_node *leaf, const struct lyd_node_opaq *element)
{
    if (!leaf->schema || !(leaf->schema->nodetype & LYD_NODE_TERM))
        return false;
    AUTO_FREE char *text = canonical_text(element, leaf->schema);
    return text && !strcmp(without_prefix(leaf, text), without_prefix(leaf, lyd_get_value(leaf)));
}

bool filter_sees(const struct filter *filter, const struct lyd_node *node)
{
    const struct lyd_node *child;
    if (filter->defaults == LYD_PRINT_WD_ALL || !node->schema)
        return true;
    if (node->schema->nodetype & LYD_NODE_TERM)
        return filter->defaults != LYD_PRINT_WD_TRIM
                   ? !(node->flags & LYD_DEFAULT)
                   : !(node->schema->flags & LYS_CONFIG_W) || !lyd_is_default(node);
    if (!lysc_is_np_cont(node->schema))
        return true;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (filter_sees(filter, child))
            return true;
    }
    return false;
}

static bool matches(const struct filter *filter, const struct lyd_node_opaq *element,
                    const struct lyd_node *node)
{
    return node->schema && same_name(element, node->schema) &&
           (!is_content_match(element) || has_value(node, element)) && filter_sees(filter, node);
}

/* Whether every content match node among an element's children is met; notes if there are others.
 */
static bool meets_contents(const struct filter *filter, const struct lyd_node_opaq *element,
                           const struct lyd_node *node, bool *others)
{
    const struct lyd_node *item, *child;
    *others = false;
    LY_LIST_FOR(element->child, item)
    {
        bool met = false;
        if (!is_content_match(as_element(item))) {
            *others = true;
            continue;
        }
        for (child = lyd_child(node); child && !met; child = child->next)
            met = matches(filter, as_element(item), child);
        if (!met)
            return false;
    }
    return true;
}

static void set_add(struct filter_set *set, const struct lyd_node_opaq *element)
{
    ARRAY_APPEND(set->all, set->count, set->room, (struct filter_element){.node = element});
}

void filter_set_free(struct filter_set *set)
{
    for (size_t i = 0; i < set->valued; i++)
        free(set->all[i].value);
    free(set->all);
    *set = (struct filter_set){0};
}

/* What an element's first content match node asks for, or NULL. To be freed. */
static char *asked_value(const struct lyd_node_opaq *element, const struct lysc_node *parent)
{
    const struct lyd_node *item = element->child;
    while (item && !is_content_match(as_element(item)))
        item = item->next;
    const struct lysc_node *leaf =
        item ? named_child(as_element(item), named_child(element, parent)) : NULL;
    return leaf && leaf->nodetype & LYD_NODE_TERM ? canonical_text(as_element(item), leaf) : NULL;
}

/* Elements without a value come last. What precedes a colon may be an identity's prefix. */
static int compare_elements(const void *a, const void *b)
{
    const char *left = ((const struct filter_element *)a)->value;
    const char *right = ((const struct filter_element *)b)->value;
    if (!left || !right)
        return !left - !right;
    return strcmp(after_colon(left), after_colon(right));
}

static void set_sort(struct filter_set *set, const struct lysc_node *parent)
{
    for (size_t i = 0; i < set->count; i++) {
        set->all[i].value = asked_value(set->all[i].node, parent);
        set->valued += set->all[i].value != NULL;
    }
    qsort(set->all, set->count, sizeof(*set->all), compare_elements);
}

/* Of elements that match a node: the ones for its children. */
static enum selection descend(const struct filter *filter, const struct filter_set *set,
                              const struct lyd_node *node, struct filter_set *below)
{
    *below = (struct filter_set){0};
    for (size_t i = 0; i < set->count; i++) {
        const struct lyd_node *item;
        bool others;
        if (!set->all[i].node->child)
            return SELECT_ALL; /* a selection, or a content match that has been met */
        if (!meets_contents(filter, set->all[i].node, node, &others))
            continue;
        if (!others)
            return SELECT_ALL;
        LY_LIST_FOR(set->all[i].node->child, item)
        {
            set_add(below, as_element(item));
        }
    }
    if (below->count >= SORTED_FROM)
        set_sort(below, node->schema);
    return below->count ? SELECT_PART : SELECT_NOTHING;
}

static struct filter_set matching(const struct filter *filter, const struct filter_set *set,
                                  const struct lyd_node *node)
{
    struct filter_set found = {0};
    for (size_t i = set->valued; i < set->count; i++)
        if (matches(filter, set->all[i].node, node))
            set_add(&found, set->all[i].node);
    for (const struct lyd_node *leaf = set->valued ? lyd_child(node) : NULL; leaf;
         leaf = leaf->next) {
        const struct filter_element wanted = {.value = (char *)lyd_get_value(leaf)};
        size_t i =
            array_lower_bound(&wanted, set->all, set->valued, sizeof(wanted), compare_elements);
        for (; i < set->valued && !compare_elements(&wanted, &set->all[i]); i++)
            if (matches(filter, set->all[i].node, node))
                set_add(&found, set->all[i].node);
    }
    return found;
}

/* Copy what a set's elements ask for of a node. The set is consumed. */
static enum selection copy_matched(const struct filter *filter, struct filter_set set,
                                   const struct lyd_node *node, struct lyd_node **part)
{
    CLEANUP(filter_set_free) struct filter_set below = {0};
    bool any = false;
    const enum selection selection = descend(filter, &set, node, &below);
    filter_set_free(&set);
    if (selection != SELECT_PART)
        return selection;
    if (lyd_dup_single(node, NULL, LYD_DUP_WITH_FLAGS, part))
        return SELECT_NOTHING;
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next) {
        struct lyd_node *copy = NULL;
        const enum selection asked =
            copy_matched(filter, matching(filter, &below, child), child, &copy);
        /* The keys are there already. */
        if (asked == SELECT_ALL && !lysc_is_key(child->schema) &&
            !lyd_dup_single(child, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &copy))
            filter_name(copy);
        if (copy)
            lyd_insert_child(*part, copy);
        any |= asked != SELECT_NOTHING;
    }
    if (!any)
        lyd_free_tree(TAKE(*part));
    return any ? SELECT_PART : SELECT_NOTHING;
}

/* Free the descendants of a node that a set's elements do not ask for. The set is consumed. */
static enum selection keep_matched(const struct filter *filter, struct filter_set set,
                                   struct lyd_node *node)
{
    CLEANUP(filter_set_free) struct filter_set below = {0};
    bool any = false;
    const enum selection selection = descend(filter, &set, node, &below);
    filter_set_free(&set);
    if (selection != SELECT_PART)
        return selection;
    for (struct lyd_node *next, *child = lyd_child(node); child; child = next) {
        const enum selection asked = keep_matched(filter, matching(filter, &below, child), child);
        next = child->next;
        any |= asked != SELECT_NOTHING;
        if (lysc_is_key(child->schema))
            continue;
        if (asked == SELECT_NOTHING)
            lyd_free_tree(child);
        else if (asked == SELECT_ALL)
            filter_name(child);
    }
    return any ? SELECT_PART : SELECT_NOTHING;
}

static struct filter_set top_elements(const struct filter *filter, const struct lysc_node *top)
{
    struct filter_set set = {0};
    const struct lyd_node *item;
    LY_LIST_FOR(filter->first, item)
    {
        if (same_name(as_element(item), top) && !is_content_match(as_element(item)))
            set_add(&set, as_element(item));
    }
    return set;
}

enum selection filter_top(const struct filter *filter, const struct lyd_node *container,
                          struct filter_set *set)
{
    CLEANUP(filter_set_free) struct filter_set tops = top_elements(filter, container->schema);
    return descend(filter, &tops, container, set);
}

enum selection filter_select(const struct filter *filter, const struct lyd_node *node,
                             const struct filter_set *set, struct lyd_node **part)
{
    return copy_matched(
        filter, set ? matching(filter, set, node) : top_elements(filter, node->schema), node, part);
}

enum selection filter_prune(const struct filter *filter, struct lyd_node *node,
                            const struct filter_set *set)
{
    return keep_matched(
        filter, set ? matching(filter, set, node) : top_elements(filter, node->schema), node);
}

/* Which entries can matter. */

static void want_all(struct entry_choice *unit)
{
    unit->wanted = unit->all = true;
    free(TAKE(unit->row_key));
}

/* The value of a key that an element asks for, or NULL. To be freed. */
static char *asked_key(const struct lyd_node_opaq *element, const struct lysc_node *key)
{
    const struct lyd_node *item;
    LY_LIST_FOR(element->child, item)
    {
        if (is_content_match(as_element(item)) && same_name(as_element(item), key))
            return canonical_text(as_element(item), key);
    }
    return NULL;
}

/* The key predicates that an element for a list asks for, or NULL if it lacks any. To be freed. */
static char *asked_keys(const struct lyd_node_opaq *element, const struct lysc_node *list)
{
    CLEANUP(text_free) struct text keys = {.may_fail = true};
    for (const struct lysc_node *key = lysc_node_child(list); lysc_is_key(key); key = key->next) {
        AUTO_FREE char *value = asked_key(element, key);
        const char *quote = value && strchr(value, '\'') ? "\"" : "'";
        if (!value || strchr(value, *quote))
            return NULL;
        text_printf(&keys, "[%s=%s%s%s]", key->name, quote, value, quote);
    }
    return text_take(&keys);
}

/* Compare a key with an element of an array of keys. */
static int compare_with_key(const void *key, const void *element)
{
    return strcmp(key, *(char *const *)element);
}

static void want_asked(struct entry_choice *unit, const struct lyd_node_opaq *element,
                       const struct lysc_node *list)
{
    AUTO_FREE char *key = asked_keys(element, list);
    unit->wanted = true;
    if (!key) {
        unit->all = true;
        return;
    }
    const size_t place =
        array_lower_bound(key, unit->keys, unit->key_count, sizeof(key), compare_with_key);
    if (place < unit->key_count && !strcmp(unit->keys[place], key))
        return;
    array_grow(&unit->keys, unit->key_count, &unit->key_room, sizeof(*unit->keys));
    char **slot = unit->keys + place;
    memmove(slot + 1, slot, (unit->key_count++ - place) * sizeof(*slot));
    *slot = TAKE(key);
}

/* The only list instance in a container that an element asks for, or NULL: others, too. */
static char *asked_within(const struct lysc_node *container, const struct lyd_node_opaq *top)
{
    if (!top->child || top->child->next || is_content_match(as_element(top->child)))
        return NULL;
    for (const struct lysc_node *list = lysc_node_child(container); list; list = list->next) {
        const bool named = list->nodetype == LYS_LIST && same_name(as_element(top->child), list);
        AUTO_FREE char *keys = named ? asked_keys(as_element(top->child), list) : NULL;
        if (keys)
            return xformat("%s%s", list->name, keys);
    }
    return NULL;
}

/* The first key that an element asks for in all lists that it names, or NULL. To be freed. */
static char *asked_row_key(const struct lyd_node_opaq *element, const struct lysc_node *node)
{
    AUTO_FREE char *common = NULL;
    for (const struct lyd_node *item = element->child; item; item = item->next) {
        const struct lysc_node *child = named_child(as_element(item), node);
        if (child && child->nodetype != LYS_LIST)
            continue;
        const struct lysc_node *first = lysc_node_child(child);
        AUTO_FREE char *key = lysc_is_key(first) ? asked_key(as_element(item), first) : NULL;
        if (!key || (common && strcmp(common, key)))
            return NULL;
        if (!common)
            common = TAKE(key);
    }
    return TAKE(common);
}

/* Note the nodes that an element can select or compare, of a node that it names. */
static void want_parts(struct entry_choice *unit, const struct lyd_node_opaq *element,
                       const struct lysc_node *node)
{
    bool others = false;
    for (const struct lyd_node *item = element->child; item; item = item->next) {
        others |= !is_content_match(as_element(item));
        for (const struct lysc_node *child = NULL; (child = lys_getnext(child, node, NULL, 0));)
            if (same_name(as_element(item), child))
                want_parts(unit, as_element(item), child);
    }
    if (!others)
        entry_choice_add_part(unit, node);
}

static void want_by_top(struct filter *filter, const struct unit *unit,
                        const struct lyd_node_opaq *top)
{
    struct entry_choice *wanted = &filter->units[unit->rank];
    const struct lyd_node *item;
    bool others = false;
    if (!unit->list) {
        char *within = wanted->named ? NULL : asked_within(unit->top, top);
        free(wanted->within);
        wanted->within = within;
        wanted->named = true;
        want_all(wanted);
        want_parts(wanted, top, unit->top);
    }
    LY_LIST_FOR(top->child, item)
    {
        if (is_content_match(as_element(item)))
            continue;
        others = true;
        if (unit->list && same_name(as_element(item), unit->list)) {
            free(wanted->row_key);
            wanted->row_key = wanted->wanted ? NULL : asked_row_key(as_element(item), unit->list);
            want_asked(wanted, as_element(item), unit->list);
            want_parts(wanted, as_element(item), unit->list);
        }
    }
    if (!others)
        want_all(wanted);
    if (!others && unit->list)
        entry_choice_add_part(wanted, unit->list);
}

static void find_units(struct filter *filter)
{
    for (size_t i = 0; i < filter->schema->unit_count; i++) {
        const struct unit *unit = &filter->schema->units[i];
        CLEANUP(filter_set_free) struct filter_set tops = top_elements(filter, unit->top);
        for (size_t t = 0; t < tops.count; t++)
            want_by_top(filter, unit, tops.all[t].node);
    }
}

bool filter_wants_top(const struct filter *filter, const struct lysc_node *top)
{
    if (filter->kind == FILTER_XPATH || filter->kind == FILTER_PATH)
        return !filter->xpath_top || !strcmp(filter->xpath_top, top->name);
    if (filter->kind == FILTER_NONE)
        return true;
    CLEANUP(filter_set_free) struct filter_set tops = top_elements(filter, top);
    return tops.count;
}

/* Reading. */

static const struct lyd_node *find_element(const struct lyd_node *node, const char *name)
{
    while (node && strcmp(LYD_NAME(node), name))
        node = node->next;
    return node;
}

static void begin(const struct schema *schema, struct filter *filter)
{
    *filter = (struct filter){.schema = schema};
    filter->units = xcalloc(schema->unit_count, sizeof(*filter->units));
}

/* Read the request once more, as elements that have no schema. */
enum outcome filter_read_subtree(const struct schema *schema, const char *name, const char *message,
                                 const struct ly_ctx *bare, struct filter *filter,
                                 struct error *err)
{
    begin(schema, filter);
    filter->kind = FILTER_SUBTREE;
    if (!elements_read(bare, message, &filter->message))
        return schema_refuse(schema, NULL, err, "The filter cannot be read.");
    const struct lyd_node *operation = lyd_child(filter->message);
    const struct lyd_node *node = operation ? find_element(lyd_child(operation), name) : NULL;
    filter->first = node ? lyd_child(node) : NULL;
    find_units(filter);
    return DONE;
}

enum outcome filter_read_xpath(const struct schema *schema, const char *expression,
                               struct filter *filter, struct error *err)
{
    begin(schema, filter);
    filter->message = filter_xpath_as_subtree(schema, expression);
    if (filter->message) {
        filter->kind = FILTER_SUBTREE;
        filter->first = filter->message;
        find_units(filter);
        return DONE;
    }
    filter->kind = FILTER_XPATH;
    filter->xpath = xstrdup(expression);
    return filter_xpath_units(filter, err);
}

static const char *attribute(const struct lyd_node *node, const char *name)
{
    const struct lyd_meta *meta;
    LY_LIST_FOR(node->meta, meta)
    {
        if (!strcmp(meta->name, name))
            return lyd_get_meta_value(meta);
    }
    return NULL;
}

enum outcome filter_read(const struct schema *schema, const struct lyd_node *node,
                         const char *message, const struct ly_ctx *bare, struct filter *filter,
                         struct error *err)
{
    const char *type = node ? attribute(node, "type") : NULL;
    const char *select = node ? attribute(node, "select") : NULL;
    if (node && (!type || strcmp(type, "xpath")))
        return filter_read_subtree(schema, "filter", message, bare, filter, err);
    if (node && select)
        return filter_read_xpath(schema, select, filter, err);
    begin(schema, filter);
    if (node) {
        refuse(err, TAG_MISSING_ATTRIBUTE, NULL, "An XPath filter needs the attribute select.");
        err->element = xstrdup("filter");
        err->detail = xstrdup("select");
        return REFUSED;
    }
    for (size_t i = 0; i < schema->unit_count; i++)
        want_all(&filter->units[i]);
    return DONE;
}

void filter_free(struct filter *filter)
{
    for (size_t u = 0; filter->units && u < filter->schema->unit_count; u++) {
        for (size_t k = 0; k < filter->units[u].key_count; k++)
            free(filter->units[u].keys[k]);
        free(filter->units[u].keys);
        free(filter->units[u].within);
        free(filter->units[u].row_key);
    }
    free(filter->units);
    free(filter->xpath);
    free(filter->xpath_top);
    lyd_free_all(filter->message);
    *filter = (struct filter){0};
}
