/*
 * Translate a line as users type it into the names and values of the schema.
 */
#include "cli/grammar/respell.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/like.h"
#include "cli/grammar/endpoint.h"
#include "cli/grammar/password.h"
#include "cli/grammar/value.h"
#include "cli/grammar/vocabulary.h"

/* The maximum number of nested schema names that one synonym (vocabulary.h) expands to. */
#define MEANS_MAX 4

struct speller {
    struct place place;
    enum respell_purpose purpose;
    char *const *words; /* The words that are still to be read. */
    size_t count;
    size_t taken; /* The number of words that have been read. */
    struct respelt *result;
    struct line way; /* The names and keys on the path to the schema position `place`. */
    /* The line has used a short form for the container `place`, as in "persistence 300". */
    bool shortened;
    const struct lysc_node *type; /* The entry's type that the line has left, or NULL. */
};

/* The expansion of a typed name: a chain of nested schema nodes, and perhaps a value. */
struct meaning {
    const struct lysc_node *nodes[MEANS_MAX];
    const char *names[MEANS_MAX];
    size_t count;
    const char *value; /* May be NULL. */
    const char *unit;  /* The unit of a bare number, or NULL. */
    char text[80];     /* The buffer that `names` and `value` point into. */
};

/* Output. */

static void put(struct speller *speller, const char *word)
{
    struct respelt *result = speller->result;
    line_add(&result->lines[result->count - 1], word);
}

static void put_on_way(struct speller *speller, const char *word)
{
    put(speller, word);
    line_add(&speller->way, word);
}

static void begin_line(struct respelt *result)
{
    ARRAY_APPEND(result->lines, result->count, result->room, {0});
}

/*
 * Move up by `levels` containers or list entries. The line syntax cannot go back up, so this starts
 * a new output line with the path to the outer node.
 */
static void go_up(struct speller *speller, size_t levels)
{
    for (; levels && speller->way.count; levels--) {
        const struct lysc_node *in = speller->place.in;
        for (size_t words = 1 + (in->nodetype == LYS_LIST ? place_keys(in) : 0);
             words && speller->way.count; words--)
            free(speller->way.list[--speller->way.count]);
        speller->place.in = lysc_data_parent(in);
    }
    speller->shortened = false;
    begin_line(speller->result);
    for (size_t i = 0; i < speller->way.count; i++)
        put(speller, speller->way.list[i]);
}

static const char *take(struct speller *speller)
{
    speller->count--;
    speller->taken++;
    return *speller->words++;
}

/* Names. */

static bool add_node(struct meaning *meaning, struct place *place, const char *name)
{
    const struct lysc_node *node = meaning->count < MEANS_MAX ? place_find(place, name) : NULL;
    if (!node)
        return false;
    meaning->names[meaning->count] = name;
    meaning->nodes[meaning->count++] = place->in = node;
    return true;
}

static bool means_row(struct place place, const struct synonym *row, struct meaning *meaning)
{
    char *rest = NULL;
    *meaning = (struct meaning){.unit = row->unit};
    snprintf(meaning->text, sizeof(meaning->text), "%s", row->means);
    for (char *word = strtok_r(meaning->text, " ", &rest); word;
         word = strtok_r(NULL, " ", &rest)) {
        if (meaning->count && place.in->nodetype & LYD_NODE_TERM) {
            meaning->value = word;
            return value_fits(place.in, word);
        }
        if (!add_node(meaning, &place, word))
            return false;
    }
    return true;
}

/*
 * Match a word with a schema name, either exactly or ignoring case, '-' and '_'
 * (vocabulary_same()).
 */
static bool means_name(struct place place, const char *word, struct meaning *meaning)
{
    *meaning = (struct meaning){.count = 0};
    if (add_node(meaning, &place, word))
        return true;
    for (const struct lysc_node *node = NULL; (node = place_next(&place, node));)
        if (vocabulary_same(word, node->name))
            return add_node(meaning, &place, node->name);
    return false;
}

static bool is_boolean(const struct lysc_node *node)
{
    return node->nodetype == LYS_LEAF && value_type(node)->basetype == LY_TYPE_BOOL;
}

/* Match a negated flag, such as "nopreempt" or "no-alpha". */
static bool means_opposite(struct place place, const char *word, struct meaning *meaning)
{
    if (strncasecmp(word, "no", 2) != 0 || !means_name(place, word + 2, meaning))
        return false;
    place.in = meaning->nodes[0];
    meaning->value = "false";
    if (place.in->nodetype == LYS_CONTAINER)
        add_node(meaning, &place, "enabled");
    return is_boolean(place.in);
}

static bool find_meaning(struct place place, const char *word, struct meaning *meaning)
{
    if (means_name(place, word, meaning))
        return true;
    for (const struct synonym *row = vocabulary_settings; row->words; row++)
        if (vocabulary_has(row, word, place_called(&place)) && means_row(place, row, meaning))
            return true;
    return means_opposite(place, word, meaning);
}

bool respell_knows(struct place place, const char *word)
{
    struct meaning meaning;
    return password_word(&place, word) || find_meaning(place, word, &meaning);
}

/*
 * Return whether the next word names a child of the current schema node, or of a node that encloses
 * it.
 */
static bool name_follows(const struct speller *speller)
{
    struct place place = speller->place;
    for (; speller->count && place.in; place.in = lysc_data_parent(place.in))
        if (respell_knows(place, *speller->words))
            return true;
    return false;
}

/* Values. */

static bool is_bare_number(const char *word)
{
    return *word && !word[strspn(word, "0123456789.")];
}

/*
 * If `word` is a bare number, emit it with a unit: either the next word, or `unit`, which the
 * synonym table supplies. Return whether anything was emitted.
 */
static bool put_with_unit(struct speller *speller, const struct lysc_node *leaf, const char *word,
                          const char *unit)
{
    char joined[64];
    if (!is_bare_number(word) || strlen(word) > 24)
        return false;
    if (speller->count && isalpha((unsigned char)**speller->words) && !name_follows(speller)) {
        snprintf(joined, sizeof(joined), "%.24s %.32s", word, *speller->words);
        if (value_units(leaf) && value_fits(leaf, joined))
            return take(speller), put(speller, joined), true;
    }
    if (!unit)
        return false;
    snprintf(joined, sizeof(joined), "%.24s%.32s", word, unit);
    return put(speller, joined), true;
}

/* Emit each value of a comma-separated word, such as "a,b", for a leaf-list. */
static void put_each(struct speller *speller, const char *name, const char *word)
{
    for (const char *at = word, *end = word; *end; at = end + 1) {
        end = strchrnul(at, ',');
        AUTO_FREE char *one = xstrndup(at, (size_t)(end - at));
        if (at > word)
            put(speller, name);
        put(speller, one);
    }
}

static void put_siblings(struct speller *speller, const struct endpoint *endpoint)
{
    for (size_t i = 0; i < endpoint->count; i++) {
        if (lysc_is_key(endpoint->more[i].leaf))
            continue;
        put(speller, endpoint->more[i].leaf->name);
        put(speller, endpoint->more[i].value);
    }
}

static void take_value(struct speller *speller, const struct lysc_node *leaf, const char *name,
                       const char *unit)
{
    struct endpoint endpoint;
    const bool fits = speller->count && value_fits(leaf, *speller->words);
    const bool ends = speller->count ? !fits && name_follows(speller) : true;
    if (value_is_absent(leaf))
        return;
    if (ends && is_boolean(leaf) && speller->purpose != RESPELL_NAME &&
        (speller->count || speller->purpose == RESPELL_SET))
        return put(speller, "true");
    if (!speller->count || (ends && speller->purpose == RESPELL_NAME))
        return;
    const char *word = take(speller);
    if (put_with_unit(speller, leaf, word, unit))
        return;
    if (!fits && endpoint_split(leaf, word, &endpoint)) {
        put(speller, endpoint.value);
        put_siblings(speller, &endpoint);
    } else if (!fits && leaf->nodetype == LYS_LEAFLIST &&
               !(place_is_secret(leaf) && value_type(leaf)->basetype == LY_TYPE_STRING)) {
        put_each(speller, name, word);
    } else {
        put(speller, word);
    }
}

/*
 * Return whether the next word is the name of a list key, which must be dropped, as "port" in
 * "real-server 10.0.0.1 port 80". The name of the first key is recognised only if the line names
 * the second key too.
 */
static bool key_is_named(const struct speller *speller, const struct lysc_node *list, size_t number)
{
    const struct lysc_node *key = place_key(list, number), *second = place_key(list, 1);
    if (speller->count < 2 || !vocabulary_same(*speller->words, key->name) ||
        value_fits(key, *speller->words))
        return false;
    return number ||
           (second && speller->count > 2 && vocabulary_same(speller->words[2], second->name));
}

static void take_keys(struct speller *speller, const struct lysc_node *list)
{
    struct endpoint endpoint = {.count = 0};
    const struct lysc_node *key = place_key(list, 0);
    if (speller->count && place_keys(list) == 1 && !strcmp(key->name, "name") &&
        respell_knows(speller->place, *speller->words) &&
        !place_named_case(&speller->place, *speller->words)) {
        speller->result->list = list;
        speller->result->doubtful = speller->taken;
    }
    for (size_t i = 0; speller->count && (key = place_key(list, i)); i++) {
        if (key_is_named(speller, list, i))
            take(speller);
        const char *word = take(speller);
        if (i || value_fits(key, word) || !endpoint_split(key, word, &endpoint)) {
            endpoint.count = i ? endpoint.count : 0;
            put_on_way(speller, word);
            continue;
        }
        put_on_way(speller, endpoint.value);
        if (endpoint.count && endpoint.more[0].leaf == place_key(list, i + 1)) {
            put_on_way(speller, endpoint.more[0].value);
            i++;
        }
    }
    if (speller->purpose != RESPELL_NAME) /* The keys are enough to name an entry. */
        put_siblings(speller, &endpoint);
}

/* Containers and entries. */

/*
 * Return whether a word looks like a misspelling of a name that could come next. Such a typing
 * error must not be accepted as a value, such as an interface name.
 */
static bool is_like_a_name(const struct place *place, const char *word)
{
    size_t least = like_limit(word);
    bool like = false;
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));)
        like |= strlen(node->name) > 4 && like_better(word, node->name, &least);
    return like;
}

/*
 * Handle a short form, in which a container's main leaf is set without naming the leaf. For
 * example, "persistence 300" sets the timeout, and "preempt" alone sets enabled to true.
 */
static void take_main_leaf(struct speller *speller)
{
    struct endpoint endpoint;
    const char *word = speller->count ? *speller->words : NULL;
    if (word && (respell_knows(speller->place, word) || is_like_a_name(&speller->place, word)))
        return;
    for (const struct synonym *row = vocabulary_main_leaves; row->words; row++) {
        const struct lysc_node *leaf =
            vocabulary_has(row, row->words, place_called(&speller->place))
                ? place_find(&speller->place, row->words)
                : NULL;
        if (!leaf || leaf->nodetype != LYS_LEAF)
            continue;
        /*
         * Count as a short form even if no value follows, so that "persistence scheduler wrr" can
         * go on in the parent.
         */
        speller->shortened |= row->in != NULL;
        const bool named = word && name_follows(speller);
        if (word && !named && !(is_boolean(leaf) && isdigit((unsigned char)*word)) &&
            (value_fits(leaf, word) || endpoint_split(leaf, word, &endpoint))) {
            put(speller, leaf->name);
            take_value(speller, leaf, leaf->name, NULL);
        } else if (row->means && (word ? named : speller->purpose == RESPELL_SET)) {
            put(speller, leaf->name);
            put(speller, row->means);
        } else {
            continue;
        }
        speller->shortened = true;
        return;
    }
}

/*
 * Enter the type of a list entry if the next word is one of its settings, as in "check http url
 * /health", or if the line ends with the type's exact name, as "check tcp" does. The type is the
 * one that the line has given earlier, or else the one that the entry is named after. Return
 * whether it was entered.
 */
static bool take_type(struct speller *speller)
{
    struct place inner = speller->place;
    if (speller->purpose == RESPELL_NAME || !inner.in || inner.in->nodetype != LYS_LIST)
        return false;
    const char *key = speller->way.list[speller->way.count - 1];
    const bool given = speller->type && lysc_data_parent(speller->type) == inner.in;
    if (!(inner.in = given ? speller->type : place_named_case(&speller->place, key)))
        return false;
    if (speller->count ? respell_knows(speller->place, *speller->words) ||
                             !respell_knows(inner, *speller->words)
                       : speller->purpose != RESPELL_SET || strcmp(key, inner.in->name) != 0)
        return false;
    put_on_way(speller, inner.in->name);
    speller->place = inner;
    return true;
}

static void take_meaning(struct speller *speller, const struct meaning *meaning)
{
    for (size_t i = 0; i < meaning->count; i++) {
        const struct lysc_node *node = meaning->nodes[i];
        if (node->nodetype & LYD_NODE_TERM) {
            put(speller, meaning->names[i]);
            if (meaning->value)
                put(speller, meaning->value);
            else
                take_value(speller, node, meaning->names[i], meaning->unit);
            /*
             * The typed word was a synonym for a leaf in a nested container. Leave that container
             * again, because the following words belong to the level at which the synonym was
             * typed.
             */
            if (i && speller->purpose != RESPELL_NAME &&
                (speller->count || speller->purpose == RESPELL_BEGUN))
                go_up(speller, i);
            return;
        }
        put_on_way(speller, meaning->names[i]);
        speller->place.in = node;
        speller->shortened = false;
        if (node->nodetype != LYS_LIST)
            continue;
        const bool has_key = speller->count;
        take_keys(speller, node);
        if (has_key && i + 1 == meaning->count)
            take_type(speller);
    }
    if (meaning->count && speller->purpose != RESPELL_NAME)
        take_main_leaf(speller);
}

/*
 * Return whether the next word belongs to the parent of the current container. A leaf of the parent
 * is accepted only after an entry's type, or after a short form such as "persistence 300". So
 * "health port 81" is an error, and does not set the virtual server's port.
 */
static bool leaves_container(const struct speller *speller)
{
    const struct lysc_node *in = speller->place.in;
    struct place above = speller->place;
    struct meaning meaning;
    if (speller->purpose == RESPELL_NAME || !in || in->nodetype != LYS_CONTAINER ||
        !(above.in = lysc_data_parent(in)) || above.calls ||
        !find_meaning(above, *speller->words, &meaning) || !meaning.count)
        return false;
    return speller->shortened || place_is_type(in) || !(meaning.nodes[0]->nodetype & LYD_NODE_TERM);
}

/*
 * Return how many levels the line goes up if the next word begins another list entry of an
 * enclosing entry, as in "virtual-server web real-server A real-server B". Otherwise return 0.
 */
static size_t levels_to_entry(const struct speller *speller)
{
    struct place above = speller->place;
    struct meaning meaning;
    if (speller->purpose == RESPELL_NAME || above.calls)
        return 0;
    for (size_t levels = 1; above.in && (above.in = lysc_data_parent(above.in)); levels++)
        if (find_meaning(above, *speller->words, &meaning))
            return meaning.count && meaning.nodes[0]->nodetype == LYS_LIST &&
                           lysc_data_parent(above.in)
                       ? levels
                       : 0;
    return 0;
}

/*
 * Return whether the line leaves out the word "instance", as "vrrp web priority 150" does. The next
 * word must not be, or look like, the name of a node. The word after it must be a setting of an
 * instance. Only a line that sets nothing may end at the instance's name.
 */
static bool omits_instance(const struct speller *speller)
{
    struct place inner = speller->place;
    if (strcmp(place_called(&inner), "vrrp") != 0 ||
        !(inner.in = place_find(&speller->place, "instance")))
        return false;
    /* 'noria show' also takes the names of state nodes, which place_find() does not know. */
    return !lys_find_child(speller->place.in, inner.in->module, *speller->words, 0, 0, 0) &&
           !is_like_a_name(&speller->place, *speller->words) &&
           !respell_knows(inner, *speller->words) &&
           (speller->count > 1 ? respell_knows(inner, speller->words[1])
                               : speller->purpose != RESPELL_SET);
}

/* Translate the next word. Return false if it is unknown. */
static bool take_next(struct speller *speller)
{
    struct meaning meaning;
    if (password_word(&speller->place, *speller->words) && speller->purpose != RESPELL_NAME) {
        put(speller, take(speller));
        if (speller->count && !password_is_left_out(&speller->place, *speller->words))
            put(speller, take(speller));
    } else if (find_meaning(speller->place, *speller->words, &meaning)) {
        take(speller);
        take_meaning(speller, &meaning);
    } else if (leaves_container(speller)) {
        speller->type = place_is_type(speller->place.in) ? speller->place.in : speller->type;
        go_up(speller, 1);
    } else if (omits_instance(speller) && means_name(speller->place, "instance", &meaning)) {
        take_meaning(speller, &meaning);
    } else if (!take_type(speller)) {
        const size_t levels = levels_to_entry(speller);
        if (levels)
            go_up(speller, levels);
        return levels;
    }
    return true;
}

void respell(struct place top, enum respell_purpose purpose, char *const *words, size_t count,
             struct respelt *result)
{
    struct speller speller = {
        .place = top, .purpose = purpose, .words = words, .count = count, .result = result};
    *result = (struct respelt){.count = 0};
    begin_line(result);
    while (speller.count && take_next(&speller))
        ;
    while (speller.count)
        put(&speller, take(&speller));
    line_clear(&speller.way);
}

void respelt_clear(struct respelt *result)
{
    for (size_t i = 0; i < result->count; i++)
        line_clear(&result->lines[i]);
    free(result->lines);
    *result = (struct respelt){.count = 0};
}
