#include "agent/transaction/conflicts.h"

#include <stdlib.h>
#include <string.h>

static void forget(struct conflict_change *change)
{
    entry_unref(change->before);
    entry_unref(change->after);
    free(change->author);
    *change = (struct conflict_change){0};
}

static char *name_author(const struct commit_note *note)
{
    if (!note->user || !note->protocol)
        return NULL;
    if (!strcmp(note->protocol, "rollback"))
        return xstrdup("the rollback of a confirmed commit");
    if (!strcmp(note->protocol, "group") && !strcmp(note->user, "-"))
        return xstrdup("another member of the device group");
    return xformat("%s over %s", note->user, note->protocol);
}

void conflict_log_add(struct conflict_log *log, const struct change_set *changes,
                      const struct snapshot *base, const struct snapshot *edited)
{
    for (size_t i = 0, added = 0; i < changes->count && added < CONFLICT_LOG_SIZE; i++) {
        const struct change *change = &changes->changes[i];
        const char *key = (change->after ? change->after : change->before)->key;
        if (base &&
            snapshot_find(base, change->unit, key) == snapshot_find(edited, change->unit, key))
            continue;
        struct conflict_change *noted = &log->changes[log->count++ % CONFLICT_LOG_SIZE];
        forget(noted);
        noted->before = change->before ? entry_ref(change->before) : NULL;
        noted->after = change->after ? entry_ref(change->after) : NULL;
        noted->author = name_author(&changes->note);
        added++;
    }
}

void conflict_log_clear(struct conflict_log *log)
{
    for (size_t i = 0; i < log->count && i < CONFLICT_LOG_SIZE; i++)
        forget(&log->changes[i]);
    log->count = 0;
}

/*
 * Return who last changed the conflicting node. The log might have no change of that node, for
 * example if the conflict is with another case of a YANG choice. In that case, return who last
 * changed the configuration entry that contains the node.
 */
static const char *find_author(const struct conflict_log *log,
                               const struct merge_conflict *conflict)
{
    const char *author = NULL;
    for (size_t age = 1; age <= log->count && age <= CONFLICT_LOG_SIZE; age++) {
        const struct conflict_change *change =
            &log->changes[(log->count - age) % CONFLICT_LOG_SIZE];
        if (entry_compare(change->after ? change->after : change->before, conflict->entry))
            continue;
        if (merge_node_differs(change->before, change->after, conflict->path))
            return change->author;
        author = author ? author : change->author;
    }
    return author;
}

void conflict_refuse(const struct conflict_log *log, const struct merge_conflict *conflict,
                     bool is_private, struct error *err)
{
    const char *author = find_author(log, conflict);
    AUTO_FREE char *hidden = lysc_path(conflict->node, LYSC_PATH_DATA, NULL, 0);
    const bool secret = schema_is_marked(conflict->node, "default-deny-all");
    refuse(err, TAG_OPERATION_FAILED, secret ? hidden : conflict->path,
           is_private
               ? "This %s was changed by %s, and the private candidate changes it in another way. "
                 "Call update with the resolution-mode prefer-candidate or prefer-running."
               : "This %s was changed by %s after the candidate was edited, and the candidate "
                 "changes it in another way. Discard the candidate and edit again, or give it the "
                 "running value.",
           conflict->node->name, author ? author : "another client");
    error_set_app_tag(err, CONFLICT_APP_TAG);
}
