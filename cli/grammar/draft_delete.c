/*
 * Parse lines of words that delete configuration.
 */
#include <string.h>

#include "cli/grammar/draft.h"
#include "cli/grammar/respell.h"
#include "cli/grammar/value.h"
#include "cli/grammar/walk.h"

/* Free a node, and update draft->tree if it was the first top-level node. */
static void drop(struct walk *walk, struct lyd_node *node)
{
    if (walk->draft->tree == node)
        walk->draft->tree = node->next;
    lyd_free_tree(node);
}

/* Return the existing leaf or leaf-list entry whose value is the next word, or NULL. */
static struct lyd_node *find_value(const struct walk *walk, const struct lysc_node *node)
{
    struct lyd_node *sibling, *found = NULL;
    AUTO_FREE char *value = walk->count ? value_read(node, *walk->words) : NULL;
    LY_LIST_FOR(walk_siblings(walk), sibling)
    {
        if (value && !found && sibling->schema == node &&
            !lyd_value_compare((struct lyd_node_term *)sibling, value, strlen(value)))
            found = sibling;
    }
    return found;
}

/*
 * Delete a leaf, whose value may follow its name. For a leaf-list, delete the named value, or all
 * values if none is named.
 */
static enum outcome delete_leaf(struct walk *walk, const struct lysc_node *node, struct error *err)
{
    struct lyd_node *sibling, *next, *named = find_value(walk, node);
    bool any = false;
    if (!named && walk->count && !place_find(&walk->place, *walk->words))
        return refuse(err, TAG_DATA_MISSING, NULL, "'%s' has no value '%s'.", node->name,
                      *walk->words);
    if (named) {
        walk->words++;
        walk->count--;
        drop(walk, named);
        return DONE;
    }
    LY_LIST_FOR_SAFE(walk_siblings(walk), next, sibling)
    {
        if (sibling->schema != node)
            continue;
        drop(walk, sibling);
        any = true;
    }
    return any ? DONE
               : refuse(err, TAG_DATA_MISSING, NULL, "'%s' is not set in '%s'.", node->name,
                        place_called(&walk->place));
}

static enum outcome go_into(struct walk *walk, const struct lysc_node *node, struct error *err)
{
    struct lyd_node *found;
    char *const *key = walk->words;
    enum outcome outcome = walk_find(walk, node, &found, NULL, err);
    if (outcome != DONE)
        return outcome;
    if (!found && node->nodetype == LYS_LIST)
        return refuse(err, TAG_DATA_MISSING, NULL, "There is no %s '%s'%s.", node->name, *key,
                      place_keys(node) > 1 ? " with these keys" : "");
    /*
     * If the container is missing and the next words name a list entry inside it, report that entry
     * as missing. The container may be absent only because it has no entries.
     */
    const struct place inside = {.ctx = walk->place.ctx, .in = node};
    const struct lysc_node *next = walk->count > 1 ? place_find(&inside, *walk->words) : NULL;
    const struct lysc_node *list = next && next->nodetype == LYS_LIST ? next : NULL;
    if (!found && list && place_is_secret(list))
        return refuse(err, TAG_DATA_MISSING, NULL, "There is no such %s.", list->name);
    if (!found && list)
        return refuse(err, TAG_DATA_MISSING, NULL, "There is no %s '%s'.", list->name,
                      walk->words[1]);
    if (!found)
        return refuse(err, TAG_DATA_MISSING, NULL, "There is no '%s' in '%s'.", node->name,
                      place_called(&walk->place));
    walk_enter(walk, found);
    return DONE;
}

/*
 * Enter the container of a list whose name the user has typed without the container's. An error
 * mentions only the list, since the user has not named the container.
 */
static enum outcome go_into_container_of(struct walk *walk, const struct lysc_node *list,
                                         struct error *err)
{
    CLEANUP(error_clear) struct error reason = {0};
    enum outcome outcome = go_into(walk, lysc_data_parent(list), &reason);
    if (outcome == REFUSED)
        refuse(err, TAG_DATA_MISSING, NULL, "There is no %s '%s'.", list->name,
               walk->count ? *walk->words : "");
    return outcome;
}

static enum outcome delete_line(struct draft *draft, char *const *words, size_t count,
                                struct error *err)
{
    struct walk walk = walk_begin(draft, words, count);
    const struct lysc_node *node = NULL;
    enum outcome outcome = DONE;
    if (!count)
        return refuse(err, TAG_MISSING_ELEMENT, NULL, "Say what to delete.");
    while (outcome == DONE && walk.count) {
        outcome = place_look_up(&walk.place, *walk.words, &node, err);
        if (outcome != DONE)
            break;
        walk.words++;
        walk.count--;
        /* A list name without keys is an error. walk_read_keys() words it, naming the keys. */
        if (node->nodetype == LYS_LIST && !walk.count)
            return walk_read_keys(&walk, node, NULL, &(struct lyd_node *){NULL}, err);
        if (!walk.place.in && lysc_data_parent(node))
            outcome = go_into_container_of(&walk, node, err);
        if (outcome == DONE)
            outcome = node->nodetype & LYD_NODE_TERM ? delete_leaf(&walk, node, err)
                                                     : go_into(&walk, node, err);
    }
    if (outcome == DONE && node && !(node->nodetype & LYD_NODE_TERM))
        drop(&walk, walk.at);
    return outcome;
}

enum outcome draft_delete(struct draft *draft, char *const *words, size_t count, struct error *err)
{
    CLEANUP(respelt_clear) struct respelt respelt = {0};
    respell((struct place){.ctx = draft->ctx}, RESPELL_NAME, words, count, &respelt);
    return delete_line(draft, respelt.lines->list, respelt.lines->count, err);
}
