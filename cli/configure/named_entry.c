#include "cli/configure/named_entry.h"

#include <stdlib.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/configure/candidate.h"
#include "cli/grammar/place.h"
#include "cli/grammar/rename.h"
#include "cli/grammar/respell.h"
#include "cli/look/display.h"
#include "view/data.h"

/*
 * Add the words of the entries that are called `name` to `found`, until it has two. The caller
 * frees them.
 * @param list The name of the entries' list, or NULL for any list.
 */
static void find_entries(const struct lyd_node *tree, const char *list, const char *name,
                         char *found[static 2])
{
    for (const struct lyd_node *top = tree; top && name; top = top->next)
        for (const struct lyd_node *entry = lyd_child(top); entry && !found[1]; entry = entry->next)
            if (entry->schema && entry->schema->nodetype == LYS_LIST &&
                (!list || !strcmp(LYD_NAME(entry), list)) && data_is(entry, "name", name))
                found[*found != NULL] = rename_words_of(entry);
}

bool named_entry_words(struct session *session, NC_DATASTORE source, char *const *words,
                       size_t count, struct line *meant, struct error *err)
{
    static const char *const lists[] = {"virtual-server", "instance"};
    const struct place top = {.ctx = session_schema(session, NULL)};
    const struct lysc_node *node;
    AUTO_TREE struct lyd_node *tree = NULL;
    struct format room;
    char *found[2] = {NULL};
    if (!top.ctx || !count || respell_knows(top, *words) ||
        candidate_read(session, source, NULL, &tree, NULL) != DONE)
        return false;
    find_entries(tree, NULL, *words, found);
    for (size_t i = 0; i < COUNT(lists) && !*found; i++)
        find_entries(tree, lists[i], look_entry_name(session, source, lists[i], *words, &room),
                     found);
    const char *text = *found;
    unsigned number = 1;
    enum outcome outcome = REFUSED;
    error_clear(err);
    if (found[1])
        refuse(err, TAG_INVALID_VALUE, NULL, "Several entries are called '%s': write '%s' or '%s'.",
               *words, found[0], found[1]);
    else if (text)
        outcome = line_read(&text, &number, meant, err);
    else /* Unlike the grammar's error, this one does not take the word for an entry's name. */
        place_look_up(&top, *words, &node, err);
    for (size_t i = 1; outcome == DONE && i < count; i++)
        line_add(meant, words[i]);
    free(found[0]);
    free(found[1]);
    return outcome == DONE;
}
