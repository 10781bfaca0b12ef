/*
 * Runs the transactions of the replication protocol: either a local client's, or a "job" that
 * applies changes from other members. The protocol requests each phase, and the next pass of the
 * event loop carries it out.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/datastore/history.h"
#include "agent/replica/harm.h"
#include "agent/replica/internal.h"
#include "agent/replica/protocol/authors.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/string_match.h"

bool replica_run_catches_up(const struct run *run)
{
    return run->job && run->kind == ROUND_CATCH_UP && !run->job->only_check;
}

/*
 * Return the comment for the version log, or NULL. The log gets a confirmed commit only with its
 * confirmation, so the first comment of that series counts. The end of a watch adds none.
 */
static const char *comment_of(const struct run *run)
{
    const char *own = run->request->comment;
    if (run->replica->shared_unconfirmed && run->replica->unconfirmed_comment)
        return run->replica->unconfirmed_comment;
    return own && !starts_with(own, HISTORY_WATCHED) ? own : NULL;
}

/* Ending a transaction. */

static void note_unconfirmed(const struct run *run)
{
    struct replica *replica = run->replica;
    char *comment = xstrdup(comment_of(run));
    free(replica->unconfirmed_comment);
    replica->unconfirmed_comment = comment;
    if (replica->shared_unconfirmed)
        return;
    free(replica->unconfirmed_user);
    replica->unconfirmed_user = xstrdup(run->request->user);
    replica->shared_unconfirmed = true;
}

static void note_catch_up(struct shown_state *shown, const struct protocol_job *job)
{
    log_notice(AREA_COMMIT, "%s with %s", job->merges ? "merged" : "caught up", job->member);
    uv_mutex_lock(&shown->lock);
    shown->merges += job->merges;
    shown->catch_ups += !job->merges;
    uv_mutex_unlock(&shown->lock);
}

static void end_run(struct run *run, enum job_end end, struct error *error)
{
    struct replica *replica = run->replica;
    struct error taken = {0};
    error_move(&taken, error);
    if (replica_run_catches_up(run) && end != JOB_STALE) {
        replica->catch_ups++;
        replica->consent = false;
    }
    if (end == JOB_STORED && replica_run_catches_up(run))
        note_catch_up(&replica->shown, run->job);
    if (run->job && run->job->replaces)
        replica_sync_ended(replica, end, &taken);
    if (end == JOB_STORED && run->kind == ROUND_CONFIRMED_COMMIT)
        note_unconfirmed(run);
    free(run->merge_comment);
    snapshot_unref(run->job_request.base);
    snapshot_unref(run->job_request.target);
    confirmed_part_clear(&run->part);
    wire_close(&run->reader);
    error_clear(&run->error);
    *run = (struct run){.replica = replica};
    const struct protocol_local local = replica_local(replica);
    protocol_ended(replica->protocol, end, &taken, &local);
    replica_wake(replica);
}

static void finished(struct transaction_request *request, enum outcome outcome, bool stale,
                     struct error *err)
{
    struct run *run = (struct run *)request->gate;
    /*
     * A local commit got in first, so start again and apply the other members' changes on top of
     * it.
     */
    if (stale && run->job && !run->transaction) {
        run->next = NEXT_BEGIN;
        replica_wake(run->replica);
    } else if (request->stored) {
        end_run(run, JOB_STORED, err);
    } else {
        end_run(run, stale ? JOB_STALE : JOB_FAILED, err);
    }
}

/* The callbacks of struct transaction_gate, which pauses the transaction between its phases. */

static void write_terms(struct text *out, const struct transaction_request *request)
{
    const struct commit_terms *terms = ((const struct confirmed_part *)request->hook)->terms;
    wire_add_string(out, request->user);
    wire_add_string(out, request->comment);
    wire_add_number(out, request->rollback);
    wire_add_number(out, request->recovery);
    wire_add_number(out, terms ? terms->timeout : 0);
    wire_add_string(out, terms ? terms->persist : NULL);
    if (terms && terms->after_watch && terms->after_watch->confirmed)
        wire_add_string(out, terms->after_watch->persist);
}

static void read_terms(struct run *run)
{
    struct transaction_request *request = &run->job_request;
    run->reader = wire_open(run->job->terms, strlen(run->job->terms));
    request->user = wire_word(&run->reader);
    request->comment = wire_string(&run->reader);
    const uint64_t rollback = wire_number(&run->reader);
    request->rollback = rollback < ROLLBACK_TRIAL ? (enum rollback_kind)rollback : ROLLBACK_EDITED;
    request->recovery = wire_number(&run->reader);
    run->terms.timeout = (uint32_t)wire_number(&run->reader);
    run->terms.persist = wire_string(&run->reader);
    if (run->reader.at < run->reader.end) {
        run->after_watch =
            (struct commit_terms){.confirmed = true, .persist = wire_string(&run->reader)};
        run->terms.after_watch = &run->after_watch;
    }
    run->terms.confirmed = run->kind == ROUND_CONFIRMED_COMMIT;
    run->part.terms = run->kind == ROUND_LOCK ? NULL : &run->terms;
}

static void host_describe(void *arg, struct text *out, enum delta_kind kind, struct commit_id id);

/*
 * Reserve room in the journal before voting for a commit, since a vote is a promise to store it.
 * The size is computed for DELTA_CHECKPOINT, which gives the largest update of the commit log.
 */
static void reserve(struct run *run)
{
    CLEANUP(text_free) struct text delta = {.may_fail = true};
    host_describe(run->replica, &delta, DELTA_CHECKPOINT,
                  (struct commit_id){UINT64_MAX, UINT64_MAX});
    transaction_reserve(run->transaction, delta.length);
}

static void reserved(struct transaction_gate *gate)
{
    struct run *run = (struct run *)gate;
    protocol_prepared(run->replica->protocol, run->common, NULL, NULL);
    replica_wake(run->replica);
}

static void prepared(struct transaction_gate *gate, struct transaction *transaction,
                     const struct change_set *changes, uint32_t common)
{
    struct run *run = (struct run *)gate;
    CLEANUP(shared_changes_clear) struct shared_changes shared = {0};
    struct text texts = {.may_fail = true}, terms = {.may_fail = true};
    run->transaction = transaction;
    run->changes = changes;
    run->common = common;
    if (run->job && (run->kind == ROUND_COMMIT || run->kind == ROUND_CONFIRMED_COMMIT)) {
        reserve(run);
        return;
    }
    if (!run->job) {
        texts.failed =
            !shared_changes_find(run->replica->view, changes->before, changes->after, &shared);
        shared_changes_write(&texts, &shared);
        write_terms(&terms, run->request);
    }
    if (texts.failed || terms.failed)
        run->next = NEXT_ABANDON;
    else
        protocol_prepared(run->replica->protocol, common, text_string(&texts), terms.data);
    text_free(&texts);
    text_free(&terms);
    replica_wake(run->replica);
}

static void applied(struct transaction_gate *gate)
{
    struct replica *replica = ((struct run *)gate)->replica;
    protocol_applied(replica->protocol);
    replica_wake(replica);
}

/* Starting a transaction. */

/* Apply serialised changes to the job's base, and validate the result. Return NULL on failure. */
static struct snapshot *change_base(const struct run *run, const char *changes, struct error *err)
{
    const struct effective_view *view = run->replica->view;
    const struct snapshot *base = run->job_request.base;
    AUTO_SNAPSHOT struct snapshot *changed = NULL;
    struct snapshot *valid = NULL;
    if (changes && entries_change(view, base, changes, &changed, err) == DONE)
        transaction_validate(view->schema, base, changed, &valid, err);
    return valid;
}

/* Build the configurations that the job needs. Runs on a helper thread. */
static void make_target(uv_work_t *work)
{
    struct run *run = work->data;
    struct transaction_request *request = &run->job_request;
    request->target = change_base(run, run->job->changes, &run->error);
    if (!request->target)
        return;
    if (!request->recovery)
        access_check_way_in(run->replica->view->schema, request->base, request->target,
                            &run->error);
    run->other = change_base(run, run->job->to_other, NULL);
    run->common_base = change_base(run, run->job->to_common, NULL);
}

static void target_made(uv_work_t *work, int status)
{
    struct run *run = work->data;
    const struct transaction_request *request = &run->job_request;
    AUTO_SNAPSHOT struct snapshot *other = TAKE(run->other);
    AUTO_SNAPSHOT struct snapshot *common = TAKE(run->common_base);
    if (run->error.outcome == DONE && run->job->merges)
        replica_check_values(run->replica, request, &run->error);
    if (run->error.outcome == DONE && other)
        harm_check(run->replica->agent,
                   &(struct merge_outlook){common, request->base, other, request->target},
                   &run->error);
    if (run->error.outcome != DONE)
        end_run(run, JOB_FAILED, &run->error);
    else if (run->job->replaces && !replica_sync_approve(run->replica))
        end_run(run, JOB_STALE, &run->error);
    else
        transactions_enqueue(run->replica->agent->transactions, &run->job_request);
}

static void set_job_up(struct run *run)
{
    struct replica *replica = run->replica;
    const bool late = run->kind == ROUND_CATCH_UP;
    const char *comment = run->job->comment ? run->job->comment : "catch-up";
    if (run->job->merges)
        comment = run->merge_comment =
            run->job->comment ? xformat("merge: %s", comment) : xstrdup("merge");
    run->gate.late = replica_run_catches_up(run) && !replica->consent;
    run->part =
        (struct confirmed_part){.confirmed = replica->agent->confirmed, .member = run->job->member};
    run->job_request = (struct transaction_request){.user = run->job->user ? run->job->user : "-",
                                                    .protocol = "group",
                                                    .host = run->job->member,
                                                    .comment = comment,
                                                    .recovery = true,
                                                    .only_check = run->job->only_check,
                                                    .gate = &run->gate,
                                                    .finished = finished};
    run->request = &run->job_request;
    if (late && !replica->view->grouped) /* the member has lost its journal */
        run->gate.membership = MEMBERSHIP_BEGINS;
    if (run->job->replaces)
        replica_sync_set_up(replica);
    if (!late)
        read_terms(run);
    if (!late && run->reader.bad)
        fail(&run->error, TAG_OPERATION_FAILED, NULL, "The commit cannot be read.");
    else
        confirmed_govern(&run->part, &run->job_request);
}

static void begin_job(struct run *run)
{
    struct agent *agent = run->replica->agent;
    if (!run->request)
        set_job_up(run);
    if (run->error.outcome != DONE) {
        end_run(run, JOB_FAILED, &run->error);
        return;
    }
    snapshot_unref(run->job_request.base);
    snapshot_unref(run->job_request.target);
    run->job_request.base = transactions_newest(agent->transactions);
    run->job_request.target = NULL;
    run->work.data = run;
    uv_queue_work(&agent->loop, &run->work, make_target, target_made);
}

static void begin_own(struct run *run)
{
    struct replica *replica = run->replica;
    run->request = replica->waiting->request;
    run->request->gate = &run->gate;
    run->request->finished = finished;
    if (replica_check_members(replica, run->request, &run->error) != DONE)
        end_run(run, JOB_FAILED, &run->error);
    else
        transactions_enqueue(replica->agent->transactions, run->request);
}

void replica_run_advance(struct replica *replica)
{
    struct run *run = &replica->run;
    const int next = run->next;
    run->next = NEXT_NOTHING;
    if (next == NEXT_BEGIN && run->job)
        begin_job(run);
    else if (next == NEXT_BEGIN)
        begin_own(run);
    else if (next == NEXT_APPLY)
        transaction_apply(run->transaction, run->before, run->after);
    else if (next == NEXT_STORE)
        transaction_store(run->transaction, run->deltas);
    else if (next == NEXT_ABANDON)
        transaction_abandon(run->transaction);
}

/* The callbacks of struct protocol_host. */

static void host_begin(void *arg, const struct protocol_job *job)
{
    struct replica *replica = arg;
    replica->run =
        (struct run){.gate = {.prepared = prepared, .applied = applied, .reserved = reserved},
                     .replica = replica,
                     .active = true,
                     .next = NEXT_BEGIN,
                     .kind = job ? job->kind : replica->waiting->wish.kind,
                     .job = job};
    replica_wake(replica);
}

static void host_apply(void *arg, uint32_t before, uint32_t after)
{
    struct run *run = &((struct replica *)arg)->run;
    run->next = NEXT_APPLY;
    run->before = before;
    run->after = after;
    replica_wake(arg);
}

static void host_describe(void *arg, struct text *out, enum delta_kind kind, struct commit_id id)
{
    struct replica *replica = arg;
    const struct run *run = &replica->run;
    CLEANUP(shared_changes_clear) struct shared_changes changes = {0};
    char time[CLOCK_TEXT_SIZE];
    AUTO_FREE char *note =
        authors_note(replica->shared_unconfirmed ? replica->unconfirmed_user : run->request->user,
                     run->job ? run->job->member : replica->view->member,
                     clock_text(run->changes->after->committed / 1000000000 * 1000000000, time),
                     comment_of(run));
    if (shared_changes_find(replica->view, replica_committed(replica), run->changes->after,
                            &changes))
        delta_of_commit(out, &replica->log, kind, id, note, changes.list, changes.count);
    else
        out->failed = true;
}

static void host_store(void *arg, const char *deltas)
{
    struct run *run = &((struct replica *)arg)->run;
    run->next = NEXT_STORE;
    run->deltas = deltas;
    replica_wake(arg);
}

static void host_abandon(void *arg)
{
    ((struct replica *)arg)->run.next = NEXT_ABANDON;
    replica_wake(arg);
}

void replica_run_offer(struct protocol_host *host)
{
    host->begin = host_begin;
    host->apply = host_apply;
    host->describe = host_describe;
    host->store = host_store;
    host->abandon = host_abandon;
}
