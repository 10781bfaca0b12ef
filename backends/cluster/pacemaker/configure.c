/*
 * The dry run of a change (cib_review()) and its real application (cib_configure()) compute the new
 * CIB with the same function, plan().
 */
#include "backends/cluster/pacemaker/configure.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/cluster/pacemaker/cib.h"
#include "backends/cluster/pacemaker/cib_advice.h"
#include "backends/cluster/pacemaker/cib_stamp.h"
#include "backends/cluster/pacemaker/stopping.h"
#include "base/clock.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

/*
 * The number of commits that can be waiting to be written to disk at the same time, and so may
 * still be reverted.
 */
#define WAITING 2

/*
 * The prefix of a saved pre-commit CIB that belongs to an unconfirmed commit. A rollback may
 * restore the values of such a CIB exactly. The saved CIB of an ordinary commit is not exact,
 * because it may contain values from the previous commit, which had not been written to disk
 * either.
 */
#define UNCONFIRMED_MARK "<!--trial-->"

struct configuration {
    struct cib_commits *commits;
    struct cluster_review review;
    enum cib_purpose purpose;
    bool back;
    xmlDoc *past; /* The CIB that the change was planned against, or NULL. */
    /*
     * The original error, kept during the clean-up: while a change with an unknown result is rolled
     * back, or while the temporary stops of its removed resources are undone.
     */
    struct error failure;
    struct cib_leaving leaving;
    struct stopping stopping;
    bool stopped; /* The resources that the change removes have stopped. */
};

static void forget_past(struct cib_commits *commits, size_t i)
{
    snapshot_unref(commits->pasts[i].configuration);
    xmlFreeDoc(commits->pasts[i].cib);
    commits->past_count--;
    memmove(&commits->pasts[i], &commits->pasts[i + 1],
            (commits->past_count - i) * sizeof(*commits->pasts));
}

void cib_commits_clear(struct cib_commits *commits)
{
    while (commits->past_count)
        forget_past(commits, 0);
    free(TAKE(commits->base));
    xmlFreeDoc(TAKE(commits->seen));
}

/*
 * Save the CIB from before this commit, for a later rollback. In a long series of unconfirmed
 * commits, the earliest CIBs are kept and a later one is dropped.
 */
static void keep_past(struct configuration *configuration)
{
    struct cib_commits *commits = configuration->commits;
    while (!configuration->review.unconfirmed && commits->past_count >= WAITING)
        forget_past(commits, 0);
    if (commits->past_count == CIB_PASTS)
        forget_past(commits, WAITING + 1);
    commits->pasts[commits->past_count++] =
        (struct cib_past){snapshot_ref(configuration->review.changes->before), configuration->past};
    configuration->past = NULL;
}

static bool is_same_for_cib(const struct snapshot *one, const struct snapshot *other)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    change_set_make(one, other, &changes);
    for (size_t i = 0; i < changes.count; i++) {
        const struct change *change = &changes.changes[i];
        if (cib_has(change->unit) &&
            !(change->before && change->after && entry_same(change->before, change->after)))
            return false;
    }
    return true;
}

/*
 * Return the CIB as it was just before the latest commit that replaced the given configuration, or
 * NULL.
 */
static const xmlDoc *find_past(const struct cib_commits *commits, const struct snapshot *snapshot)
{
    for (size_t i = commits->past_count; i-- > 0;)
        if (is_same_for_cib(commits->pasts[i].configuration, snapshot))
            return commits->pasts[i].cib;
    return NULL;
}

/*
 * Save the current CIB as text, so that the change can be rolled back after a restart of the agent.
 * Without that copy, the rollback would remove elements that already existed before the change.
 */
static bool keep_base(struct configuration *configuration, const struct cib *cib)
{
    struct cib_commits *commits = configuration->commits;
    const struct cluster_review *review = &configuration->review;
    if (configuration->purpose != CIB_TRY || review->ends_unconfirmed ||
        (!review->unconfirmed && !cib_needs_base(review->changes)))
        return true;
    AUTO_FREE char *text = cib_print(xmlDocGetRootElement(cib->document));
    free(commits->base);
    if (!text ||
        asprintf(&commits->base, "%s%s", review->unconfirmed ? UNCONFIRMED_MARK : "", text) < 0)
        commits->base = NULL;
    return commits->base;
}

/*
 * Save a copy of the CIB for a rollback. On a group member that applies the change after another
 * member, the live CIB already contains the change. That member saves the CIB that it read during
 * cib_review() instead.
 */
static void note_document(struct configuration *configuration, xmlDoc *document)
{
    struct cib_commits *commits = configuration->commits;
    const struct cluster_peers *peers = &configuration->review.peers;
    if (configuration->purpose == CIB_CHANGE) {
        xmlFreeDoc(configuration->past);
        configuration->past =
            xmlCopyDoc(peers->before && commits->seen ? commits->seen : document, 1);
    } else if (peers->grouped) {
        xmlFreeDoc(commits->seen);
        commits->seen = xmlCopyDoc(document, 1);
    }
}

/*
 * Apply the change to the in-memory CIB, and add the operations that the resource agents advise.
 * Group members that apply the change later add these operations too, since they may have a
 * resource agent that the member which applied it first lacks.
 */
static enum outcome make_change(const struct configuration *configuration, struct cib *cib,
                                const struct cib_change *change, struct error *err)
{
    const struct cib_commits *commits = configuration->commits;
    const struct cluster_review *review = &configuration->review;
    const struct cib_advice advice = {
        .metadata = &commits->live->metadata,
        .since = commits->reviewed_at,
        .before = review->peers.before && commits->seen ? commits->seen : commits->live->known,
        .follows = review->peers.before && !review->peers.catches_up,
        .checks = change->guarded && !review->restores && !review->peers.catches_up};
    const enum outcome outcome = cib_plan(cib, change, err);
    return outcome == DONE ? cib_advise(cib, change, &advice, err) : outcome;
}

static enum outcome plan(void *arg, struct cib *cib, struct error *err)
{
    struct configuration *configuration = arg;
    const struct change_set *changes = configuration->review.changes;
    struct cib_change change = {.schema = configuration->commits->schema,
                                .changes = changes,
                                .back = configuration->back,
                                .guarded = configuration->review.guarded && !configuration->back,
                                .now = clock_now() / 1000000000};
    cib_leaving_unmark(cib);
    const char *stored = change.back ? NULL : configuration->review.base;
    xmlDoc *base = stored ? cib_parse(stored, strlen(stored), false) : NULL;
    if (stored ? !base : !keep_base(configuration, cib))
        return fail_memory(err);
    change.base = base;
    change.exact =
        stored ? starts_with(stored, UNCONFIRMED_MARK) : !configuration->review.interrupted;
    if (!base && (change.back || configuration->review.ends_unconfirmed))
        change.base =
            find_past(configuration->commits, change.back ? changes->before : changes->after);
    if (!change.back)
        note_document(configuration, cib->document);
    const struct cluster_peers *peers = &configuration->review.peers;
    const struct snapshot *target = change.back ? changes->before : changes->after;
    enum outcome outcome = peers->catches_up && cib_has_stamp(cib, target)
                               ? DONE
                               : make_change(configuration, cib, &change, err);
    if (outcome == DONE && peers->grouped && (!peers->before || peers->catches_up))
        cib_stamp(cib, target);
    xmlFreeDoc(base);
    if (outcome == DONE && configuration->purpose == CIB_CHANGE && !configuration->stopped)
        cib_leaving_mark(cib, configuration->commits->live->known, change.now,
                         &configuration->leaving);
    return outcome;
}

static void begin(struct configuration *configuration);

static void finish(struct configuration *configuration, enum outcome outcome, struct error *err)
{
    struct error *failure = &configuration->failure;
    if (failure->outcome != DONE && outcome != DONE)
        failure->tag = TAG_ROLLBACK_FAILED;
    if (failure->outcome != DONE)
        err = failure;
    /*
     * The change has passed its dry run, so a rejection means that somebody else has changed the
     * cluster since then. Report it as a failure.
     */
    if (configuration->purpose == CIB_CHANGE && err->outcome != DONE)
        outcome = err->outcome = FAILED;
    configuration->review.done(configuration->review.arg, outcome, err);
    error_clear(failure);
    xmlFreeDoc(configuration->past);
    cib_leaving_clear(&configuration->leaving);
    free(configuration);
}

static enum outcome plan_unmark(void *arg, struct cib *cib, struct error *err)
{
    cib_leaving_unmark(cib);
    return DONE;
}

static void on_unmarked(void *arg, enum outcome outcome, bool unsure, struct error *err)
{
    finish(arg, outcome, err);
}

/*
 * After the change has failed, remove the temporary stop settings from cib_leaving_mark(), so that
 * the resources that were to be removed can run again.
 */
static void unmark(struct configuration *configuration, struct error *err)
{
    if (configuration->failure.outcome == DONE)
        error_move(&configuration->failure, err);
    else
        configuration->failure.tag = TAG_ROLLBACK_FAILED;
    cib_live_request(configuration->commits->live,
                     &(struct cib_request){CIB_CHANGE, plan_unmark, on_unmarked, configuration});
}

static void on_stopped(void *arg, enum outcome outcome, struct error *err)
{
    struct configuration *configuration = arg;
    configuration->stopped = true;
    if (outcome == DONE)
        begin(configuration);
    else
        unmark(configuration, err);
}

static void on_done(void *arg, enum outcome outcome, bool unsure, struct error *err)
{
    struct configuration *configuration = arg;
    const bool marks = configuration->leaving.names && !configuration->stopped;
    if (!marks && configuration->past && (outcome == DONE || unsure))
        keep_past(configuration);
    if (marks && outcome == DONE) {
        configuration->stopping = (struct stopping){.commands = configuration->commits->commands,
                                                    .status = configuration->commits->status,
                                                    .leaving = &configuration->leaving,
                                                    .done = on_stopped,
                                                    .arg = configuration};
        stopping_wait(&configuration->stopping);
    } else if (!marks && unsure && !configuration->back) {
        error_move(&configuration->failure, err);
        configuration->back = true;
        configuration->stopped = false;
        begin(configuration);
    } else if (outcome != DONE && (configuration->stopped || (marks && unsure))) {
        unmark(configuration, err);
    } else {
        finish(configuration, outcome, err);
    }
}

static void begin(struct configuration *configuration)
{
    /*
     * An unconfirmed commit needs a freshly read CIB, because the copy that is saved for its
     * rollback must include the latest changes by others.
     */
    const bool looks = configuration->purpose == CIB_TRY && configuration->review.unconfirmed;
    const struct cib_request request = {looks ? CIB_LOOK : configuration->purpose, plan, on_done,
                                        configuration};
    cib_live_request(configuration->commits->live, &request);
}

static void run(const struct configuration *wanted)
{
    struct error err = {0};
    const struct cluster_peers *peers = &wanted->review.peers;
    bool needed = cib_has_changes(wanted->review.changes) && !peers->spares_manager &&
                  !(wanted->back && peers->before);
    if (needed)
        begin(xmemdup(wanted, sizeof(*wanted)));
    else
        wanted->review.done(wanted->review.arg, DONE, &err);
}

void cib_review(struct cib_commits *commits, const struct cluster_review *review)
{
    commits->reviewed = *review;
    commits->reviewed_at = milliseconds_now();
    free(TAKE(commits->base));
    xmlFreeDoc(TAKE(commits->seen));
    /*
     * Drop the cached CIB, which may be stale. If it lacked an existing element that the change
     * also configures, a rollback would wrongly remove that element.
     */
    if (review->peers.grouped && cib_has_changes(review->changes))
        cib_live_forget(commits->live);
    run(&(struct configuration){.commits = commits, .review = *review, .purpose = CIB_TRY});
}

void cib_configure(struct cib_commits *commits, const struct change_set *changes, bool back,
                   struct cluster_peers peers,
                   void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    struct configuration configuration = {.commits = commits, .purpose = CIB_CHANGE, .back = back};
    if (commits->reviewed.changes == changes)
        configuration.review = commits->reviewed;
    if (peers.before)
        cib_live_forget(commits->live);
    configuration.review.peers = peers;
    configuration.review.changes = changes;
    configuration.review.done = done;
    configuration.review.arg = arg;
    run(&configuration);
}
