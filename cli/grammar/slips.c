/*
 * Recognise common mistakes in a line, and say what to write instead.
 */
#include "cli/grammar/slips.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "cli/grammar/capture.h"
#include "cli/grammar/change.h"
#include "cli/grammar/endpoint.h"
#include "cli/grammar/value.h"

/* Unknown words. */

/* Return the node at a schema position whose name ends in "-WORD", or NULL. */
static const struct lysc_node *find_compound(const struct place *place, const char *word)
{
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));) {
        const char *last = strrchr(node->name, '-');
        if (last && !strcmp(last + 1, word))
            return node;
    }
    return NULL;
}

/*
 * Refuse a word that is a name in an enclosing node. Return false if no such node has it. The
 * advice names the word at which the line has left that node. An entry's type does not count,
 * because the settings of the entry can also follow it.
 */
static bool refuse_outer_name(const struct place *place, const char *word, struct error *err)
{
    const struct lysc_node *near = find_compound(place, word), *left = place->in;
    struct place above = *place;
    do {
        if (!above.in || !lysc_data_parent(above.in))
            return false;
        left = place_is_type(above.in) ? left : above.in;
        above.in = lysc_data_parent(above.in);
    } while (!respell_knows(above, word));
    if (!strcmp(left->name, word))
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL,
               "'%s' is not known in '%s': give a further '%s' in a line of its own.", word,
               place_called(place), word);
    else if (near)
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL,
               "'%s' is not known in '%s'; did you mean '%s'? For the '%s' of '%s', put it in "
               "front of '%s', or in a line of its own.",
               word, place_called(place), near->name, word, above.in->name, left->name);
    else
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL,
               "'%s' is not known in '%s', but in '%s': put it in front of '%s', or in a line of "
               "its own.",
               word, place_called(place), above.in->name, left->name);
    return true;
}

/*
 * Return whether the user has written a key's name in place of its value, as in "virtual-server
 * name web".
 */
static bool key_is_its_name(const struct walk *walk)
{
    const struct lysc_node *list = walk->place.in;
    const struct lyd_node *key = walk->at ? lyd_child(walk->at) : NULL;
    return key && list && list->nodetype == LYS_LIST && walk->at->schema == list &&
           lysc_is_key(key->schema) && !strcmp(lyd_get_value(key), key->schema->name);
}

/*
 * Return whether the next word can be the name of an entry of a list, in a line that lacks the
 * list's name. The word after it, if there is one, must be a setting of the entry.
 */
static bool may_name_entry(const struct walk *walk, const char *container, const char *list)
{
    struct place place = {.ctx = walk->place.ctx};
    place.in = place_find(&place, container);
    if (!place.in || (walk->place.in && walk->place.in != place.in))
        return false;
    place.in = place_find(&place, list);
    return place.in && value_fits(place_key(place.in, 0), *walk->words) &&
           (walk->count == 1 || respell_knows(place, walk->words[1]));
}

enum outcome slips_look_up(const struct walk *walk, const struct lysc_node **node,
                           struct error *err)
{
    const char *name = *walk->words;
    struct endpoint_address address;
    char hint[256] = "";
    if ((*node = place_find(&walk->place, name)))
        return DONE;
    if (!err || refuse_outer_name(&walk->place, name, err))
        return REFUSED;
    if (!strcmp(name, "weight") && !strcmp(place_called(&walk->place), "script") && walk->at)
        return refuse(err, TAG_UNKNOWN_ELEMENT, NULL,
                      "A script gets its weight where it is tracked: write 'vrrp instance NAME "
                      "track-script %s weight N'.",
                      lyd_get_value(lyd_child(walk->at)));
    if (key_is_its_name(walk))
        return refuse(err, TAG_UNKNOWN_ELEMENT, NULL,
                      "'%s' is not known in %s. Leave out '%s': the %s of '%s' stands behind it "
                      "without a name.",
                      name, place_called(&walk->place), lyd_get_value(lyd_child(walk->at)),
                      LYD_NAME(lyd_child(walk->at)), walk->place.in->name);
    if (walk->at && !strcmp(LYD_NAME(walk->at), "virtual-server") &&
        isdigit((unsigned char)*name) &&
        endpoint_read_address(lyd_get_value(lyd_child(walk->at)), &address))
        return refuse(
            err, TAG_UNKNOWN_ELEMENT, NULL,
            "A virtual server has a name: write 'virtual-server NAME address %s port %s'.",
            address.address, name);
    const bool server = may_name_entry(walk, "virtual-servers", "virtual-server");
    const bool instance = may_name_entry(walk, "vrrp", "instance");
    if (server && instance)
        snprintf(hint, sizeof(hint), "'virtual-server %s' or 'vrrp instance %s'", name, name);
    else if (server || instance)
        snprintf(hint, sizeof(hint), "'%s %s'", server ? "virtual-server" : "vrrp instance", name);
    return place_look_up_entry(&walk->place, name, *hint ? hint : NULL, node, err);
}

/* Missing names. */

/* Return the words as a line, which the caller frees. */
static char *join(char *const *words, size_t count)
{
    struct capture line;
    FILE *out = capture_begin(&line);
    for (size_t i = 0; i < count; i++) {
        fputs(i ? " " : "", out);
        word_write(out, words[i]);
    }
    return capture_end(&line);
}

/*
 * Insert a name at `respelt->doubtful`, and return the new line if it is valid, or else NULL. A
 * line with a secret ends at the setting that follows the name. The caller frees the result.
 */
static char *with_name(const struct draft *draft, char *const *words, size_t count,
                       const struct respelt *respelt)
{
    const char *usual = place_usual_key(respelt->list);
    const size_t at = respelt->doubtful;
    CLEANUP(passwords_clear) struct passwords passwords = {0};
    struct draft trial = {.ctx = draft->ctx, .calls = draft->calls, .passwords = &passwords};
    char **named = xcalloc(count + 1, sizeof(*named)), *text = NULL;
    for (size_t i = 0; i < count; i++)
        named[i + (i >= at)] = words[i];
    named[at] = "main"; /* Not all names can have capitals. */
    if (draft_set(&trial, named, count + 1, NULL) == DONE) {
        named[at] = usual ? (char *)usual : "NAME";
        const bool cut = (change_drop_secrets(&trial.tree) || passwords.count) && at + 1 < count;
        if (cut)
            named[at + 2] = "...";
        text = join(named, cut ? at + 3 : count + 1);
    }
    lyd_free_all(trial.tree);
    free(named);
    return text;
}

void slips_report_missing_name(struct draft *draft, char *const *words, size_t count,
                               const struct respelt *respelt, enum outcome outcome,
                               struct error *err)
{
    const struct place entry = {.ctx = draft->ctx, .in = respelt->list, .calls = draft->calls};
    const size_t at = respelt->doubtful;
    /* A valid line is doubted only if the setting is followed by its value. */
    const bool warns = entry.in && outcome == DONE && draft->doubts && at + 1 < count &&
                       place_find(&entry, words[at]) && !respell_knows(entry, words[at + 1]);
    const bool refuses = entry.in && outcome == REFUSED && err;
    AUTO_FREE char *line = warns || refuses ? with_name(draft, words, count, respelt) : NULL;
    if (line && warns) {
        draft_doubt(draft,
                    "'%s' is taken as the name of the %s. If the name is missing, write '%s'.",
                    words[at], entry.in->name, line);
    } else if (line) {
        error_clear(err);
        refuse(err, TAG_MISSING_ELEMENT, NULL, "The name of the %s is missing. Write: %s",
               entry.in->name, line);
    }
}
