/*
 * A cursor that follows names and keys through a configuration tree.
 */
#include "cli/grammar/walk.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "cli/grammar/endpoint.h"
#include "cli/grammar/value.h"

/*
 * The maximum number of keys of a list. A fixed limit is needed because lyd_new_list() takes the
 * keys as separate arguments. No list in a known module has more than five.
 */
#define KEYS_MAX 8

struct walk walk_begin(struct draft *draft, char *const *words, size_t count)
{
    return (struct walk){.draft = draft,
                         .place = {.ctx = draft->ctx, .calls = draft->calls},
                         .words = words,
                         .count = count};
}

struct lyd_node *walk_siblings(const struct walk *walk)
{
    return walk->at ? lyd_child(walk->at) : walk->draft->tree;
}

static enum outcome refuse_missing_key(const struct lysc_node *list, const struct lysc_node *key,
                                       struct error *err)
{
    AUTO_FREE char *may_be = value_describe(key);
    return refuse(err, TAG_MISSING_ELEMENT, NULL, "'%s' needs its %s: %s.", list->name, key->name,
                  may_be);
}

/*
 * Parse the value of a key. If the word is a leaf's name instead, as in "real-server address
 * 10.0.0.1", the error says what to change.
 */
static enum outcome read_key(const struct lysc_node *list, const struct lysc_node *key,
                             const char *word, char **value, struct error *err)
{
    CLEANUP(error_clear) struct error told = {0};
    enum outcome outcome = value_check(key, word, value, err);
    const struct place inside = {.ctx = list->module->ctx, .in = list};
    const bool is_named = !strcmp(word, key->name);
    if (outcome != REFUSED || (!is_named && !place_find(&inside, word)))
        return outcome;
    if (is_named)
        refuse(&told, TAG_INVALID_VALUE, NULL,
               "Leave out '%s': the %s of '%s' stands behind it without a name.", word, key->name,
               list->name);
    else
        refuse(&told, TAG_MISSING_ELEMENT, NULL, "'%s' needs its %s in front of '%s'.", list->name,
               key->name, word);
    if (err)
        error_move(err, &told);
    return REFUSED;
}

/* Replace the error about an entry's keys if they are an IPv6 address and a port in one word. */
static void advise_brackets(const struct walk *walk, const struct lysc_node *list,
                            struct error *err)
{
    const struct lysc_node *port = place_key(list, 1);
    struct endpoint_address address;
    if (!port || strcmp(port->name, "port") != 0 || !walk->count ||
        (walk->count > 1 && isdigit((unsigned char)*walk->words[1])) ||
        !endpoint_read_unbracketed(*walk->words, &address))
        return;
    error_clear(err);
    refuse(err, TAG_MISSING_ELEMENT, NULL,
           "'%s' needs its port. An IPv6 address with a port has brackets, as in '[%s]:%s'.",
           list->name, address.address, address.port);
}

enum outcome walk_read_keys(struct walk *walk, const struct lysc_node *list,
                            struct lyd_node *scaffold, struct lyd_node **entry, struct error *err)
{
    char *keys[KEYS_MAX] = {NULL};
    size_t count = place_keys(list), i;
    enum outcome outcome = DONE;
    if (count > KEYS_MAX || !count)
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, NULL, "'%s' has %zu keys.", list->name,
                      count);
    for (i = 0; i < count && outcome == DONE; i++) {
        const struct lysc_node *key = place_key(list, i);
        if (walk->count <= i)
            outcome = refuse_missing_key(list, key, err);
        else
            outcome = read_key(list, key, walk->words[i], &keys[i], err);
    }
    if (outcome == REFUSED)
        advise_brackets(walk, list, err);
    if (outcome == DONE &&
        lyd_new_list(scaffold, list->module, list->name, 0, entry, keys[0], keys[1], keys[2],
                     keys[3], keys[4], keys[5], keys[6], keys[7]))
        outcome =
            fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make an entry of '%s'.", list->name);
    for (i = 0; i < KEYS_MAX; i++)
        free(keys[i]);
    if (outcome == DONE) {
        walk->words += count;
        walk->count -= count;
    }
    return outcome;
}

static enum outcome find_entry(struct walk *walk, const struct lysc_node *list,
                               struct lyd_node **found, struct lyd_node **made, struct error *err)
{
    struct lyd_node *scaffold = NULL, *entry = NULL;
    if (walk->at && lyd_dup_single(walk->at, NULL, LYD_DUP_NO_META, &scaffold))
        return fail_memory(err);
    enum outcome outcome = walk_read_keys(walk, list, scaffold, &entry, err);
    if (outcome == DONE) {
        lyd_find_sibling_first(walk_siblings(walk), entry, found);
        if (!*found && made) {
            lyd_unlink_tree(entry);
            *made = entry;
        } else if (!scaffold) {
            lyd_free_tree(entry);
        }
    }
    lyd_free_tree(scaffold);
    return outcome;
}

enum outcome walk_find(struct walk *walk, const struct lysc_node *node, struct lyd_node **found,
                       struct lyd_node **made, struct error *err)
{
    *found = NULL;
    if (made)
        *made = NULL;
    if (node->nodetype == LYS_LIST)
        return find_entry(walk, node, found, made, err);
    lyd_find_sibling_val(walk_siblings(walk), node, NULL, 0, found);
    if (*found || !made)
        return DONE;
    struct lyd_node *scaffold = NULL;
    if (walk->at && lyd_dup_single(walk->at, NULL, LYD_DUP_NO_META, &scaffold))
        return fail_memory(err);
    LY_ERR error = lyd_new_inner(scaffold, node->module, node->name, 0, made);
    if (!error)
        lyd_unlink_tree(*made);
    lyd_free_tree(scaffold);
    return error ? fail_memory(err) : DONE;
}

enum outcome walk_insert(struct walk *walk, struct lyd_node *made, struct error *err)
{
    LY_ERR error = walk->at ? lyd_insert_child(walk->at, made)
                            : lyd_insert_sibling(walk->draft->tree, made, &walk->draft->tree);
    if (!error)
        return DONE;
    lyd_free_tree(made);
    return fail_memory(err);
}

void walk_enter(struct walk *walk, struct lyd_node *node)
{
    walk->at = node;
    walk->place.in = node->schema;
}
