/*
 * Find the words that can come next in a line.
 */
#include "cli/grammar/next.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/place.h"
#include "cli/grammar/quantity.h"
#include "cli/grammar/respell.h"
#include "cli/grammar/value.h"

/*
 * The parser's position after the typed words: either inside a node, or before a key or value that
 * is still missing.
 */
struct course {
    struct place place;
    const struct lyd_node *at;      /* The first existing data node at this position, or NULL. */
    const struct lysc_node *wanted; /* The leaf or list whose value or key comes next, or NULL. */
    size_t keys;                    /* The number of that list's keys that are already typed. */
    size_t named; /* The number of typed words up to and including the last node name. */
    char *const *key_words;
    /* The leaves at this position that the line has already named. */
    const struct lysc_node **given;
    size_t given_count;
    size_t given_room;
    /*
     * The typed line, rewritten with the schema's own names. If that gives several lines, only the
     * last is used.
     */
    struct respelt respelt;
};

void next_clear(struct next *next)
{
    for (size_t i = 0; i < next->count; i++) {
        free(next->words[i].word);
        free(next->words[i].about);
    }
    free(next->words);
    *next = (struct next){0};
}

/* Append a word and its description. The list takes ownership of both strings. */
static void add(struct next *next, char *word, char *about)
{
    ARRAY_APPEND(next->words, next->count, next->room, {word, about});
}

/* Write the first sentence of a YANG description on one line. */
static void write_sentence(FILE *out, const char *text)
{
    for (; text && *text; text++) {
        if (*text == '.' && (!text[1] || strchr(" \n", text[1])))
            return;
        if (*text == '\n' || *text == ' ') {
            text += strspn(text, " \n") - 1;
            fputc(' ', out);
        } else {
            fputc(*text, out);
        }
    }
}

static char *sentence(const char *text)
{
    struct capture line;
    write_sentence(capture_begin(&line), text);
    return capture_end(&line);
}

/* Return a one-line description of a node. For a leaf, it includes the units and the default. */
static char *describe_node(const struct lysc_node *node, bool with_type)
{
    AUTO_FREE char *type = with_type ? value_describe(node) : NULL, *preset = value_default(node);
    struct capture text;
    FILE *out = capture_begin(&text);
    if (type)
        fprintf(out, "%s: ", type);
    write_sentence(out, node->dsc);
    if (!type && value_units(node))
        fprintf(out, ", in %s", quantity_name(value_units(node)));
    if (preset)
        fprintf(out, " (default: %s)", preset);
    return capture_end(&text);
}

/* Offering values. */

static bool add_identity(const struct lysc_ident *identity, void *arg)
{
    add(arg, xstrdup(identity->name), sentence(identity->dsc));
    return true;
}

static void add_items(struct next *next, const struct lysc_type_bitenum_item *items)
{
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(items, i)
    add(next, xstrdup(items[i].name), sentence(items[i].dsc));
}

/*
 * Return whether `word` is the last word that was added. That is enough to detect duplicates: the
 * agent sorts list entries, so entries with the same first key are adjacent.
 */
static bool has_just_added(const struct next *next, const char *word)
{
    const char *last = next->count ? next->words[next->count - 1].word : NULL;
    return last && !strcmp(last, word);
}

static void add_existing(struct next *next, const struct lyd_node *leaf, const char *about)
{
    const char *value = lyd_get_value(leaf);
    const char *colon =
        value_type(leaf->schema)->basetype == LY_TYPE_IDENT ? strchr(value, ':') : NULL;
    value = colon ? colon + 1 : value;
    if (!has_just_added(next, value))
        add(next, xstrdup(value), xstrdup(about));
}

/* Offer the possible values of a leafref: all existing instances of its target leaf. */
static void add_targets(struct next *next, const struct lyd_node *siblings,
                        const struct lysc_node *target)
{
    const struct lyd_node *top, *node;
    LY_LIST_FOR(siblings, top)
    {
        if (!top->schema || top->schema->module != target->module)
            continue;
        LYD_TREE_DFS_BEGIN(top, node)
        {
            if (node->schema == target)
                add_existing(next, node, "");
            LYD_TREE_DFS_END(top, node);
        }
    }
}

/*
 * Return the schema node that a leafref points to. It is the last of the nodes that libyang finds
 * in the leafref's path.
 */
static const struct lysc_node *target_of(const struct lysc_node *node)
{
    const struct lysc_type_leafref *type =
        (const struct lysc_type_leafref *)((const struct lysc_node_leaf *)node)->type;
    struct ly_set *atoms = NULL;
    if (lys_find_expr_atoms(node, node->module, type->path, type->prefixes, 0, &atoms))
        return NULL;
    const struct lysc_node *target = atoms->count ? atoms->snodes[atoms->count - 1] : NULL;
    ly_set_free(atoms, NULL);
    return target;
}

static void add_values(struct next *next, const struct lyd_node *tree, const struct lysc_node *node,
                       const struct lysc_type *type)
{
    LY_ARRAY_COUNT_TYPE i;
    if (type->basetype == LY_TYPE_LEAFREF) {
        const struct lysc_node *target = target_of(node);
        if (target)
            add_targets(next, tree, target);
        type = value_type(node);
    }
    if (type->basetype == LY_TYPE_ENUM) {
        add_items(next, ((const struct lysc_type_enum *)type)->enums);
    } else if (type->basetype == LY_TYPE_BITS) {
        add_items(next, ((const struct lysc_type_bits *)type)->bits);
    } else if (type->basetype == LY_TYPE_IDENT) {
        value_each_identity(type, add_identity, next);
    } else if (type->basetype == LY_TYPE_BOOL) {
        add(next, xstrdup("true"), xstrdup(""));
        add(next, xstrdup("false"), xstrdup(""));
    } else if (type->basetype == LY_TYPE_UNION) {
        struct lysc_type *const *types = ((const struct lysc_type_union *)type)->types;
        LY_ARRAY_FOR(types, i)
        {
            if (types[i]->basetype != LY_TYPE_LEAFREF)
                add_values(next, tree, node, types[i]);
        }
    }
}

/* Return whether add_values() lists all possible values of a leaf. */
static bool is_closed(const struct lysc_node *node)
{
    LY_DATA_TYPE type = value_type(node)->basetype;
    return type == LY_TYPE_ENUM || type == LY_TYPE_BOOL || type == LY_TYPE_IDENT;
}

/* Parsing the typed words. */

static bool has_keys(const struct lyd_node *entry, const struct course *course)
{
    const struct lyd_node *key = lyd_child(entry);
    for (size_t i = 0; i < course->keys; i++, key = key->next) {
        AUTO_FREE char *value = key ? value_read(key->schema, course->key_words[i]) : NULL;
        if (!value || lyd_value_compare((const struct lyd_node_term *)key, value, strlen(value)))
            return false;
    }
    return true;
}

static void enter(struct course *course, const struct lysc_node *node)
{
    const struct lyd_node *sibling = course->at;
    while (sibling &&
           (sibling->schema != node || (node->nodetype == LYS_LIST && !has_keys(sibling, course))))
        sibling = sibling->next;
    course->at = sibling ? lyd_child(sibling) : NULL;
    course->place.in = node;
    course->wanted = NULL;
    course->keys = 0;
    course->given_count = 0;
}

static enum outcome take_name(struct course *course, const char *word, struct error *err)
{
    const struct lysc_node *node;
    enum outcome outcome = place_look_up(&course->place, word, &node, err);
    if (outcome != DONE)
        return outcome;
    if (lysc_data_parent(node) != course->place.in)
        enter(course, lysc_data_parent(node));
    if (node->nodetype == LYS_CONTAINER || place_is_operation(node)) {
        enter(course, node);
        return DONE;
    }
    if (node->nodetype == LYS_LEAF)
        ARRAY_APPEND(course->given, course->given_count, course->given_room, node);
    course->wanted = value_is_absent(node) ? NULL : node;
    return DONE;
}

static enum outcome take_value(struct course *course, char *const *word, struct error *err)
{
    const struct lysc_node *node = course->wanted;
    if (node->nodetype == LYS_LIST)
        node = place_key(node, course->keys);
    AUTO_FREE char *value = NULL;
    enum outcome outcome = node ? value_check(node, *word, &value, err) : DONE;
    if (outcome != DONE)
        return outcome;
    if (course->wanted->nodetype != LYS_LIST) {
        course->wanted = NULL;
        return DONE;
    }
    if (!course->keys)
        course->key_words = word;
    if (++course->keys >= place_keys(course->wanted))
        enter(course, course->wanted);
    return DONE;
}

static const struct line *line_of(const struct course *course)
{
    return &course->respelt.lines[course->respelt.count - 1];
}

static void course_clear(struct course *course)
{
    free(course->given);
    respelt_clear(&course->respelt);
}

/*
 * Parse the typed words, and record in `course` where in the schema they end. When a line deletes
 * or shows a leaf, the leaf's name need not be followed by a value.
 */
static enum outcome follow(struct course *course, enum next_purpose purpose, char *const *words,
                           size_t count, struct error *err)
{
    enum outcome outcome = DONE;
    respell(course->place, purpose == NEXT_EXISTS ? RESPELL_NAME : RESPELL_BEGUN, words, count,
            &course->respelt);
    words = line_of(course)->list;
    count = line_of(course)->count;
    for (size_t i = 0; i < count && outcome == DONE; i++) {
        if (!course->wanted && purpose == NEXT_SET && password_word(&course->place, words[i])) {
            i += i + 1 < count && !password_is_left_out(&course->place, words[i + 1]);
            continue;
        }
        if (purpose == NEXT_EXISTS && course->wanted && course->wanted->nodetype & LYD_NODE_TERM &&
            place_find(&course->place, words[i]))
            course->wanted = NULL;
        if (!course->wanted)
            course->named = i + 1;
        outcome =
            course->wanted ? take_value(course, &words[i], err) : take_name(course, words[i], err);
    }
    return outcome;
}

/* Offering keys and names. */

static void add_unless_there(struct next *next, const char *word, const char *description)
{
    for (size_t i = 0; i < next->count; i++)
        if (next->words[i].word && !strcmp(next->words[i].word, word))
            return;
    add(next, xstrdup(word), sentence(description));
}

/* Offer the names that have a meaning: that of the main director, and the types of an entry. */
static void add_usual_keys(struct next *next, const struct lysc_node *list)
{
    const struct place entry = {.ctx = list->module->ctx, .in = list};
    if (place_usual_key(list))
        add_unless_there(next, place_usual_key(list), "");
    for (const struct lysc_node *node = NULL; (node = place_next(&entry, node));)
        if (place_is_type(node) && value_fits(place_key(list, 0), node->name))
            add_unless_there(next, node->name, node->dsc);
}

static bool is_leafref(const struct lysc_node *node)
{
    return ((const struct lysc_node_leaf *)node)->type->basetype == LY_TYPE_LEAFREF;
}

static void add_keys(struct next *next, const struct course *course, const struct lyd_node *tree,
                     enum next_purpose purpose)
{
    const struct lysc_node *key = place_key(course->wanted, course->keys);
    const struct lyd_node *sibling;
    if (!key)
        return;
    /* The targets of a leafref include the existing keys. */
    LY_LIST_FOR(purpose == NEXT_SET && is_leafref(key) ? NULL : course->at, sibling)
    {
        if (sibling->schema != course->wanted || !has_keys(sibling, course))
            continue;
        const struct lyd_node *leaf = lyd_child(sibling);
        while (leaf && leaf->schema != key)
            leaf = leaf->next;
        if (leaf && !place_is_secret(course->wanted))
            add_existing(next, leaf, "");
    }
    if (purpose != NEXT_SET)
        return;
    add_values(next, tree, key, ((const struct lysc_node_leaf *)key)->type);
    add_usual_keys(next, course->wanted);
    if (!is_closed(key))
        add(next, NULL, describe_node(key, true));
}

static bool is_given(const struct course *course, const struct lysc_node *node)
{
    for (size_t i = 0; i < course->given_count; i++) {
        if (course->given[i] == node)
            return true;
    }
    return false;
}

static bool exists(const struct course *course, const struct lysc_node *node)
{
    const struct lyd_node *sibling = course->at;
    if (!course->place.in && lysc_data_parent(node)) {
        while (sibling && sibling->schema != lysc_data_parent(node))
            sibling = sibling->next;
        sibling = sibling ? lyd_child(sibling) : NULL;
    }
    while (sibling && sibling->schema != node)
        sibling = sibling->next;
    return sibling;
}

static void add_names(struct next *next, const struct course *course, const struct lyd_node *tree,
                      enum next_purpose purpose)
{
    const struct place *place = &course->place;
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));) {
        if (is_given(course, node) || (purpose == NEXT_EXISTS && tree && !exists(course, node)) ||
            !place_is_offered(place, node))
            continue;
        struct capture name;
        place_write_name(capture_begin(&name), place, node);
        add(next, capture_end(&name), describe_node(node, false));
    }
}

static void add_passwords(struct next *next, const struct place *place)
{
    enum password_use use = password_word(place, "password");
    /* With PASSWORD_HASH, "password" is a real leaf, and has already been offered. */
    if (use && use != PASSWORD_HASH)
        add(next, xstrdup("password"),
            xstrdup("The password, of which the key is made; it is asked for if none follows"));
    if (use)
        add(next, xstrdup("password-file"), xstrdup("A file whose first line is the password"));
}

enum outcome next_find(const struct ly_ctx *ctx, const struct lyd_node *tree,
                       enum next_purpose purpose, char *const *words, size_t count,
                       struct next *next, struct error *err)
{
    struct course course = {.place = {.ctx = ctx, .calls = purpose == NEXT_CALL}, .at = tree};
    enum outcome outcome = follow(&course, purpose, words, count, err);
    const struct lysc_node *wanted = course.wanted;
    if (outcome == DONE && wanted && wanted->nodetype == LYS_LIST) {
        add_keys(next, &course, tree, purpose);
    } else if (outcome == DONE && wanted && purpose != NEXT_EXISTS) {
        add_values(next, tree, wanted, ((const struct lysc_node_leaf *)wanted)->type);
        if (!is_closed(wanted))
            add(next, NULL, describe_node(wanted, true));
    } else if (outcome == DONE) {
        if (wanted && wanted->nodetype == LYS_LEAFLIST && !place_is_secret(wanted)) {
            const struct lyd_node *sibling;
            LY_LIST_FOR(course.at, sibling)
            {
                if (sibling->schema == wanted)
                    add_existing(next, sibling, "");
            }
        }
        add_names(next, &course, tree, purpose);
        if (purpose == NEXT_SET)
            add_passwords(next, &course.place);
    }
    course_clear(&course);
    return outcome;
}

/*
 * Add the path from the top to a schema node to a filter. Return the filter's last node, or NULL on
 * failure.
 */
static struct lyd_node *add_way(const struct ly_ctx *ctx, const struct lysc_node *node,
                                struct lyd_node **filter)
{
    const struct lysc_node *above = lysc_data_parent(node);
    struct lyd_node *parent = above ? add_way(ctx, above, filter) : NULL, *made = NULL;
    if ((above && !parent) ||
        lyd_new_opaq2(parent, ctx, node->name, NULL, NULL, node->module->ns, &made))
        return NULL;
    if (!above && lyd_insert_sibling(*filter, made, filter))
        return lyd_free_tree(made), NULL;
    return made;
}

/*
 * Build a filter that selects only the keys of a list's entries, since there may be many entries.
 */
static enum outcome filter_keys(const struct ly_ctx *ctx, const struct course *course,
                                struct lyd_node **filter, struct error *err)
{
    enum outcome outcome = (course->place.calls ? draft_path_to_call : draft_path)(
        ctx, line_of(course)->list, course->named, filter, err);
    struct lyd_node *list = *filter;
    while (list && lyd_child(list))
        list = lyd_child(list)->prev;
    /*
     * Add the key leaves only if the filter ends at the list. If the line has leaves before the
     * list, the filter ends at their parent, which is then read whole.
     */
    bool ends = list && !list->schema;
    for (size_t i = 0; outcome == DONE && ends && place_key(course->wanted, i); i++) {
        const struct lysc_node *key = place_key(course->wanted, i);
        if (lyd_new_opaq2(list, ctx, key->name, NULL, NULL, key->module->ns, NULL))
            outcome = fail_memory(err);
    }
    return outcome;
}

enum outcome next_filter(const struct ly_ctx *ctx, enum next_purpose purpose, char *const *words,
                         size_t count, struct lyd_node **filter, struct error *err)
{
    struct course course = {.place = {.ctx = ctx, .calls = purpose == NEXT_CALL}};
    enum outcome outcome = follow(&course, purpose, words, count, err);
    const struct lysc_node *wanted = course.wanted, *target = NULL;
    *filter = NULL;
    const bool keys = wanted && wanted->nodetype == LYS_LIST;
    if (outcome == DONE && keys)
        outcome = filter_keys(ctx, &course, filter, err);
    if (keys)
        wanted = place_key(wanted, course.keys);
    course_clear(&course);
    if (outcome != DONE || (keys && purpose != NEXT_SET))
        return outcome;
    if (purpose == NEXT_EXISTS)
        return draft_path(ctx, words, count, filter, err);
    if (wanted && is_leafref(wanted))
        target = target_of(wanted);
    if (target && !add_way(ctx, target, filter)) {
        lyd_free_all(*filter);
        *filter = NULL;
        return fail_memory(err);
    }
    return DONE;
}
