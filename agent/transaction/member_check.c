#include "agent/transaction/member_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/member_rows.h"
#include "agent/transaction/internal.h"

struct member_check {
    char member[65];
    struct snapshot *running, *effective; /* References to the last valid snapshots. */
    bool has_rows;                /* `effective` already has the member's overrides applied. */
    struct entry_indexes indexes; /* The indexes of `effective`. */
};

void member_check_free(struct member_check *check)
{
    if (!check)
        return;
    indexes_free(&check->indexes);
    snapshot_unref(check->running);
    snapshot_unref(check->effective);
    free(check);
}

static struct member_check *check_new(const struct effective_view *view,
                                      const struct snapshot *running)
{
    struct member_check *check = xcalloc(1, sizeof(*check));
    if (indexes_build(&check->indexes, view->schema, running, NULL) != DONE) {
        member_check_free(check);
        return NULL;
    }
    snprintf(check->member, sizeof(check->member), "%s", view->member);
    check->running = snapshot_ref(running);
    check->effective = snapshot_ref(running);
    return check;
}

/*
 * Update the cache for a new running configuration, and validate the member's version of that
 * configuration. If the validation fails, the cache stays unchanged.
 */
static enum outcome follow(struct member_check *check, const struct effective_view *view,
                           const struct snapshot *running, struct error *err)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    CLEANUP(change_set_free) struct change_set effects = {0};
    AUTO_SNAPSHOT struct snapshot *effective = NULL;
    change_set_make(check->running, running, &changes);
    enum outcome outcome =
        effective_follow(view, &changes, check->effective, !check->has_rows, &effective, err);
    if (outcome != DONE)
        return outcome;
    change_set_make(check->effective, effective, &effects);
    outcome = indexes_change(&check->indexes, view->schema, &effects, err);
    if (outcome != DONE)
        return outcome;
    snapshot_unref(check->running);
    snapshot_unref(check->effective);
    check->running = snapshot_ref(running);
    check->effective = TAKE(effective);
    check->has_rows = true;
    return DONE;
}

/*
 * Return whether the validation error `fault` already existed before the change. An earlier version
 * of the agent may have stored the invalid configuration, which must not block commits that change
 * something else.
 */
static bool is_old_fault(struct member_check *check, const struct effective_view *view,
                         const struct snapshot *before, const struct error *fault)
{
    CLEANUP(error_clear) struct error old = {0};
    return follow(check, view, before, &old) == REFUSED &&
           !strcmp(error_message(&old), error_message(fault));
}

/*
 * Check the constraints on the running configuration without any member's overrides, so that a
 * violation there is not blamed on one member.
 */
static enum outcome check_running(const struct schema *schema, const struct change_set *changes,
                                  struct error *err)
{
    CLEANUP(indexes_free) struct entry_indexes indexes = {0};
    const enum outcome outcome = indexes_build(&indexes, schema, changes->before, err);
    return outcome == DONE ? indexes_change(&indexes, schema, changes, err) : outcome;
}

enum outcome member_check_change(struct member_check **check, const struct effective_view *view,
                                 const struct change_set *changes, struct error *err)
{
    const bool rows = member_rows_exist(view->schema, changes->after);
    CLEANUP(error_clear) struct error fault = {0};
    if (*check && (!rows || strcmp((*check)->member, view->member) != 0)) {
        member_check_free(*check);
        *check = NULL;
    }
    if (!rows)
        return DONE;
    if (!*check && !(*check = check_new(view, changes->before)))
        return fail_memory(err);
    enum outcome outcome = follow(*check, view, changes->after, &fault);
    if (outcome == FAILED) {
        error_move(err, &fault);
    } else if (outcome == REFUSED) {
        outcome = check_running(view->schema, changes, err);
        if (outcome == DONE && !is_old_fault(*check, view, changes->before, &fault))
            outcome = refuse(err, fault.tag, fault.path, "On %s: %s", view->member,
                             error_message(&fault));
        if (outcome == REFUSED && fault.app_tag)
            error_set_app_tag(err, fault.app_tag);
    }
    return outcome;
}
