/*
 * The command 'noria rename': give an entry of the candidate configuration a new name. The edit
 * deletes the entry and adds it under the new name. The agent recognises that both are one object
 * (agent/transaction/renames.h).
 */
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/configure/configure.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/change.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/rename.h"
#include "view/data.h"

/* Find out whether the running datastore has the entry that the path 'place' leads to. */
static enum outcome find_running(struct session *session, const struct lyd_node *place, bool *found,
                                 struct error *err)
{
    AUTO_TREE struct lyd_node *running = NULL;
    AUTO_FREE char *path = allocated(lyd_path(rename_end_of(place), LYD_PATH_STD, NULL, 0));
    const enum outcome outcome =
        candidate_read(session, NC_DATASTORE_RUNNING, place, &running, err);
    *found = running && !lyd_find_path(running, path, 0, NULL);
    return outcome;
}

/*
 * Reject the rename if the running datastore has entries under both the old and the new name. The
 * agent would take that commit for an edit of the entry with the new name, and operators' orders
 * would not move with the renamed entry.
 * @param place The path of the entry. This function changes its key to the new name.
 */
static enum outcome check_free(struct session *session, struct lyd_node *place, const char *name,
                               struct error *err)
{
    const struct lyd_node *entry = rename_end_of(place);
    bool has_old = false, has_new = false;
    /* A nested list entry needs no check, because the agent keeps no state under its name. */
    if (lyd_parent(entry) != place)
        return DONE;
    enum outcome outcome = find_running(session, place, &has_old, err);
    if (has_old && !lyd_change_term(lyd_child(entry), name))
        outcome = find_running(session, place, &has_new, err);
    if (!has_new)
        return outcome;
    return refuse(err, TAG_DATA_EXISTS, NULL,
                  "The running configuration still has another %s '%s': commit first.",
                  LYD_NAME(entry), name);
}

static enum outcome refuse_ambiguous(const struct ly_set *entries, const char *name,
                                     struct error *err)
{
    struct capture advice;
    FILE *out = capture_begin(&advice);
    for (uint32_t i = 0; i < entries->count; i++) {
        AUTO_FREE char *words = rename_words_of(entries->dnodes[i]);
        fprintf(out, "\n  noria rename %s ", words);
        word_write(out, name);
    }
    AUTO_FREE char *lines = capture_end(&advice);
    return refuse(err, TAG_INVALID_VALUE, NULL,
                  "Several entries are called '%s'. Use one of these lines:%s",
                  data_text(entries->dnodes[0], "name"), lines);
}

/*
 * Find the entry that a lone name means, as in "rename OLD NEW". The lists directly below the
 * top-level containers are searched. An entry that cannot be renamed is chosen only if no other
 * entry has the name; rename_entry() then describes the safe way.
 * @param[out] place The path of the entry, which the caller frees.
 */
static enum outcome find_by_name(const struct lyd_node *tree, const char *old_name,
                                 const char *new_name, struct lyd_node **place, struct error *err)
{
    struct ly_set entries = {0};
    const struct lyd_node *found = NULL;
    enum outcome outcome = DONE;
    for (const struct lyd_node *top = tree; top; top = top->next)
        for (struct lyd_node *entry = lyd_child(top); entry; entry = entry->next) {
            if (!entry->schema || entry->schema->nodetype != LYS_LIST ||
                !data_is(entry, "name", old_name))
                continue;
            found = entry;
            if (rename_is_possible(entry) && ly_set_add(&entries, entry, 1, NULL))
                out_of_memory();
        }
    found = entries.count ? entries.dnodes[0] : found;
    if (entries.count > 1)
        outcome = refuse_ambiguous(&entries, new_name, err);
    else if (!found)
        outcome = refuse(err, TAG_DATA_MISSING, NULL,
                         "No entry is called '%s'. Name an entry and its new name, as in 'noria "
                         "rename virtual-server OLD NEW'.",
                         old_name);
    else if (lyd_dup_single(found, NULL, LYD_DUP_WITH_PARENTS, place))
        outcome = fail_memory(err);
    if (*place)
        *place = lyd_parent(*place);
    ly_set_erase(&entries, NULL);
    return outcome;
}

/*
 * Return whether the last typed word is the key of the list entry in `place`. Return false if the
 * user typed the name of a leaf after the key. The parsed path does not include that leaf.
 */
static bool ends_with_key(const struct lyd_node *place, const char *word)
{
    const struct lyd_node *key = lyd_child(rename_end_of(place));
    return !key || key->next || !strcmp(lyd_get_value(key), word);
}

enum status configure_rename(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *place = NULL, *old = NULL, *new = NULL, *edit = NULL;
    if (argc < 3)
        return command_usage(argv[0], "name an entry, and its new name");
    const char *name = argv[argc - 1];
    const size_t count = (size_t)argc - 2 - (argc > 3 && !strcmp(argv[argc - 2], "to"));
    const struct ly_ctx *ctx = session_schema(session, &err);
    enum outcome outcome =
        ctx ? candidate_read(session, NC_DATASTORE_CANDIDATE, NULL, &old, &err) : FAILED;
    if (outcome == DONE)
        outcome = count == 1 ? find_by_name(old, argv[1], name, &place, &err)
                             : draft_path(ctx, argv + 1, count, &place, &err);
    if (outcome == DONE && !ends_with_key(place, argv[count]))
        outcome = refuse(&err, TAG_INVALID_VALUE, NULL,
                         "Only entries have names. 'noria set' changes a setting.");
    if (outcome == DONE && old &&
        lyd_dup_siblings(old, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &new))
        outcome = fail_memory(&err);
    if (outcome == DONE)
        outcome = rename_entry(new, place, name, &err);
    if (outcome == DONE)
        outcome = check_free(session, place, name, &err);
    if (outcome == DONE)
        outcome = change_between(old, new, &edit, &err);
    return configure_finish(session, outcome, edit, &err);
}
