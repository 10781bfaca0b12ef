#include "agent/transaction/candidate_change.h"

#include <string.h>

#include "agent/access/access.h"
#include "agent/transaction/candidate.h"
#include "agent/transaction/locks.h"

enum outcome candidate_change(struct agent *agent, const struct change_maker *maker,
                              const struct origin *origin, bool whole, struct error *err)
{
    struct candidate_edits begun;
    struct snapshot *edited = NULL;
    enum outcome outcome =
        locks_begin_change(agent->locks, DATASTORE_CANDIDATE, origin->session, err);
    if (outcome != DONE)
        return outcome;
    candidate_begin(agent->candidate, whole, &begun);
    outcome = running_make_target(agent, maker, origin, begun.edited, &edited, err);
    candidate_end(agent->candidate, &begun, edited, origin);
    locks_end_change(agent->locks, DATASTORE_CANDIDATE);
    return outcome;
}

enum outcome candidate_check_discard(struct agent *agent, const struct origin *origin,
                                     struct error *err)
{
    struct candidate_edits edits;
    struct access access;
    struct error cause = {0};
    if (origin->recovery || !candidate_has_other_editor(agent->candidate, origin->user))
        return DONE;
    candidate_get(agent->candidate, &edits);
    enum outcome outcome = access_begin(agent, origin->user, false, &access, err);
    if (outcome == DONE && edits.edited)
        outcome = access_check_changes(&access, edits.base, edits.edited, &cause);
    if (outcome == REFUSED)
        refuse(err, TAG_ACCESS_DENIED, cause.path,
               "The candidate has changes of other users that %s may not make, and so may not "
               "discard: their authors, or root, can.",
               origin->user);
    else if (cause.outcome != DONE)
        outcome = fail_memory(err);
    error_clear(&cause);
    access_end(&access);
    candidate_edits_clear(&edits);
    return outcome;
}

/* A commit of the candidate, or a check of one. */
struct commit {
    struct agent *agent;
    struct origin origin;
    struct candidate_edits edits;
};

/* Only a user who may make the changes learns where they conflict. */
static enum outcome refuse_conflict(const struct commit *commit, const struct snapshot *running,
                                    const struct snapshot *merged, struct error *conflict,
                                    struct error *err)
{
    struct access access;
    enum outcome outcome =
        access_begin(commit->agent, commit->origin.user, commit->origin.recovery, &access, err);
    if (outcome == DONE)
        outcome = access_check_changes(&access, running, merged, err);
    access_end(&access);
    if (outcome != DONE)
        return outcome;
    if (err)
        error_move(err, conflict);
    return REFUSED;
}

static enum outcome make_merged(const struct schema *schema, const struct snapshot *base,
                                const void *arg, struct snapshot **target, struct error *err)
{
    const struct commit *commit = arg;
    struct error conflict = {0};
    if (!commit->edits.edited)
        return make_same(schema, base, NULL, target, err);
    enum outcome outcome =
        candidate_merge(commit->agent->candidate, &commit->edits, base, target, &conflict, err);
    if (outcome == DONE && conflict.outcome != DONE)
        outcome = refuse_conflict(commit, base, *target, &conflict, err);
    error_clear(&conflict);
    return outcome;
}

enum outcome candidate_check(struct agent *agent, const struct origin *origin, struct error *err)
{
    struct commit commit = {.agent = agent, .origin = *origin};
    const struct change_maker maker = {make_merged, &commit, NULL};
    candidate_get(agent->candidate, &commit.edits);
    commit.origin.rollback = commit.edits.rollback;
    enum outcome outcome = running_check(agent, &maker, &commit.origin, err);
    candidate_edits_clear(&commit.edits);
    return outcome;
}

enum outcome datastore_commit(struct agent *agent, const struct origin *origin,
                              const struct commit_terms *terms, struct error *err)
{
    struct commit commit = {.agent = agent, .origin = *origin};
    const struct change_maker maker = {make_merged, &commit, NULL};
    enum outcome outcome = locks_check(agent->locks, DATASTORE_RUNNING, origin->session, err);
    if (outcome == DONE)
        outcome = locks_check(agent->locks, DATASTORE_CANDIDATE, origin->session, err);
    if (outcome != DONE)
        return outcome;
    /* A candidate without edits is running; to commit it may still be to confirm. */
    candidate_begin_commit(agent->candidate, &commit.edits);
    commit.origin.rollback = commit.edits.rollback;
    const bool nothing_new =
        !commit.edits.edited || !candidate_has_editor(agent->candidate, origin->user);
    outcome = running_change(agent, &maker, &commit.origin, terms, nothing_new, err);
    const bool behind = err && err->app_tag && !strcmp(err->app_tag, TRANSACTION_ENGINE_BEHIND);
    candidate_end_commit(agent->candidate, outcome == DONE || behind);
    candidate_edits_clear(&commit.edits);
    return outcome;
}
