/*
 * Transactions.
 */
#include "agent/transaction/internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/event/notices.h"
#include "agent/event/suspect.h"
#include "agent/schema/secret_keys.h"
#include "agent/transaction/named_files.h"
#include "agent/transaction/rollback_alarm.h"
#include "base/log.h"
#include "base/milliseconds.h"

enum outcome transactions_new(struct agent *agent, const struct snapshot *running,
                              struct transactions **result, struct error *err)
{
    struct transactions *transactions = xcalloc(1, sizeof(*transactions));
    uv_sem_init(&transactions->turn, 1);
    uv_mutex_init(&transactions->newest_lock);
    transactions->agent = agent;
    transactions->newest = snapshot_ref(running);
    transactions->view = (struct effective_view){
        .schema = agent->schema, .sharing = &transactions->sharing, .member = transactions->member};
    const enum outcome outcome = indexes_build(&transactions->indexes, agent->schema, running, err);
    if (outcome == DONE)
        *result = transactions;
    else
        transactions_free(transactions);
    return outcome;
}

void transactions_follow(struct transactions *transactions, struct transactions_follower *follower)
{
    follower->next = transactions->followers;
    transactions->followers = follower;
}

void transactions_unfollow(struct transactions *transactions,
                           struct transactions_follower *follower)
{
    struct transactions_follower **at = &transactions->followers;
    while (*at && *at != follower)
        at = &(*at)->next;
    if (*at)
        *at = follower->next;
}

bool transactions_unsettled(const struct transactions *transactions)
{
    return transactions->running || transactions->failed || store_is_busy(transactions);
}

bool transactions_idle(const struct transactions *transactions)
{
    return !transactions->waiting.first && !transactions_unsettled(transactions) &&
           !transactions->folding && !transactions->flushing;
}

void transactions_free(struct transactions *transactions)
{
    if (!transactions)
        return;
    indexes_free(&transactions->indexes);
    indexes_free(&transactions->intended_indexes);
    sharing_clear(&transactions->sharing);
    snapshot_unref(transactions->newest_effective);
    snapshot_unref(transactions->newest_intended);
    snapshot_unref(transactions->newest);
    free(transactions->notes);
    uv_mutex_destroy(&transactions->newest_lock);
    uv_sem_destroy(&transactions->turn);
    free(transactions);
}

struct snapshot *transactions_newest(struct transactions *transactions)
{
    uv_mutex_lock(&transactions->newest_lock);
    struct snapshot *newest = snapshot_ref(transactions->newest);
    uv_mutex_unlock(&transactions->newest_lock);
    return newest;
}

char *transactions_notes(struct transactions *transactions)
{
    uv_mutex_lock(&transactions->newest_lock);
    char *notes = xstrdup(transactions->notes);
    uv_mutex_unlock(&transactions->newest_lock);
    return notes;
}

void transactions_add_note(struct transactions *transactions, const char *line)
{
    uv_mutex_lock(&transactions->newest_lock);
    AUTO_FREE char *former = transactions->notes;
    transactions->notes = xformat("%s%s\n", former ? former : "", line);
    uv_mutex_unlock(&transactions->newest_lock);
}

void transactions_set_newest(struct transactions *queue, struct snapshot *newest,
                             struct snapshot *intended, struct snapshot *effective)
{
    snapshot_ref(intended);
    snapshot_unref(queue->newest_intended);
    queue->newest_intended = intended;
    snapshot_ref(effective);
    snapshot_unref(queue->newest_effective);
    queue->newest_effective = effective;
    uv_mutex_lock(&queue->newest_lock);
    struct snapshot *before = queue->newest;
    queue->newest = snapshot_ref(newest);
    uv_mutex_unlock(&queue->newest_lock);
    snapshot_unref(before);
}

void transactions_take_turn(struct transactions *transactions)
{
    uv_sem_wait(&transactions->turn);
}

void transactions_end_turn(struct transactions *transactions)
{
    uv_sem_post(&transactions->turn);
}

/* Lists. */

void transaction_list_add(struct transaction_list *list, struct transaction *transaction)
{
    transaction->next = NULL;
    if (list->last)
        list->last->next = transaction;
    else
        list->first = transaction;
    list->last = transaction;
}

struct transaction *transaction_list_take(struct transaction_list *list)
{
    struct transaction *first = list->first;
    if (first)
        list->first = first->next;
    if (!list->first)
        list->last = NULL;
    return first;
}

/* The end of a transaction. */

static void publish_notes(struct transaction *transaction)
{
    struct transactions *queue = transaction->queue;
    struct text notes = {0};
    for (size_t i = 0; i < queue->agent->backend_count; i++)
        if (transaction->parts[i].step.notes)
            text_add_string(&notes, transaction->parts[i].step.notes);
    for (const char *line = text_string(&notes); *(line += strspn(line, "\n"));
         line += strcspn(line, "\n"))
        log_notice(AREA_COMMIT, "note: %.*s", (int)strcspn(line, "\n"), line);
    uv_mutex_lock(&queue->newest_lock);
    free(queue->notes);
    queue->notes = notes.data;
    uv_mutex_unlock(&queue->newest_lock);
}

static void publish(struct transaction *transaction)
{
    struct agent *agent = transaction->queue->agent;
    const struct transaction_gate *gate = transaction->request->gate;
    if (transaction->changes.count) {
        publish_notes(transaction);
        suspect_note_commit(agent->suspect,
                            transaction->request->rollback ? 0 : transaction->after->revision,
                            transaction->applies_since);
    }
    uv_mutex_lock(&agent->running_lock);
    struct snapshot *before = agent->running, *configured = agent->configured;
    struct snapshot *intended = agent->intended;
    agent->running = snapshot_ref(transaction->effective);
    agent->intended = snapshot_ref(transaction->intended);
    agent->configured = snapshot_ref(transaction->after);
    uv_mutex_unlock(&agent->running_lock);
    atomic_fetch_add(&agent->change_count, 1);
    snapshot_unref(before);
    snapshot_unref(intended);
    snapshot_unref(configured);
    if (gate && gate->membership != MEMBERSHIP_STAYS)
        transaction->queue->view.grouped = gate->membership == MEMBERSHIP_BEGINS;
    const char *comment = transaction->changes.note.comment;
    log_line(transaction->changes.count ? LOG_LEVEL_NOTICE : LOG_LEVEL_INFO, AREA_COMMIT,
             "revision %" PRIu64 ": %zu changes by %s over %s%s%s", transaction->after->revision,
             transaction->changes.count, transaction->request->user, transaction->request->protocol,
             comment && *comment ? ": " : "", comment ? comment : "");
    struct origin origin = {.user = transaction->request->user,
                            .protocol = transaction->request->protocol,
                            .session = transaction->request->session,
                            .host = transaction->request->host};
    struct change_set joined;
    renames_join(&transaction->changes, &joined);
    joined.note = transaction->changes.note;
    if (transaction->changes.count)
        event_config_change(agent, &origin, "running", &joined);
    change_set_free(&joined);
}

static void transaction_free(struct transaction *transaction)
{
    for (size_t i = 0; transaction->parts && i < transaction->queue->agent->backend_count; i++) {
        error_clear(&transaction->parts[i].step.error);
        free(transaction->parts[i].step.notes);
        change_set_free(&transaction->parts[i].changes);
    }
    free(transaction->parts);
    change_set_free(&transaction->changes);
    change_set_free(&transaction->intents);
    change_set_free(&transaction->effects);
    change_set_free(&transaction->joined);
    snapshot_unref(transaction->after);
    snapshot_unref(transaction->intended);
    snapshot_unref(transaction->former_intended);
    snapshot_unref(transaction->effective);
    snapshot_unref(transaction->replaced);
    error_clear(&transaction->error);
    error_clear(&transaction->unmet);
    free(transaction);
}

static const struct transaction_hooks *hooks_of(const struct transaction *transaction)
{
    const struct transaction_request *request = transaction->request;
    return request->only_check ? NULL : request->hooks;
}

static void release_plans(struct transaction *transaction)
{
    struct agent *agent = transaction->queue->agent;
    for (size_t i = agent->backend_count; transaction->parts && i-- > 0;) {
        struct transaction_part *part = &transaction->parts[i];
        struct backend *backend = &agent->backends[i];
        if (part->prepared && backend->ops->release)
            backend->ops->release(backend, part->step.plan);
        if (part->prepared && atomic_load(&backend->changed) == INT64_MAX)
            atomic_store(&backend->changed, milliseconds_now());
    }
}

void transaction_finish(struct transaction *transaction)
{
    struct transactions *queue = transaction->queue;
    struct transaction_request *request = transaction->request;
    const bool has_refreshed = request->refreshes && transaction->outcome == DONE;
    release_plans(transaction);
    if (has_refreshed)
        added_rows_publish(queue, transaction->effective);
    else if (transaction->journaled)
        publish(transaction);
    else if (transaction->indexed)
        transaction_unindex(transaction);
    renames_tell(queue, &transaction->joined,
                 transaction->journaled ? RENAME_STORED : RENAME_DROPPED);
    if (transaction->begun)
        hooks_of(transaction)->ended(request, transaction->outcome);
    secret_keys_remove(transaction->error.path);
    if (transaction->outcome != DONE && !transaction->stale)
        log_info(AREA_COMMIT, "%s by %s: %s%s%s",
                 transaction->outcome == REFUSED ? "refused a change" : "a change failed",
                 request->user, transaction->error.path ? transaction->error.path : "",
                 transaction->error.path ? ": " : "", error_message(&transaction->error));
    for (struct transactions_follower *at = queue->followers; at; at = at->next) {
        const struct change_set *changes =
            at->of_running ? &transaction->changes : &transaction->effects;
        const bool has_changed = transaction->journaled || (has_refreshed && !at->of_running);
        at->ended(at->arg, has_changed ? changes : NULL);
    }
    request->stored = transaction->journaled || transaction->outcome == DONE;
    if (transaction->outcome == DONE && transaction->unmet.outcome != DONE) {
        transaction->outcome = FAILED;
        error_move(&transaction->error, &transaction->unmet);
    }
    request->finished(request, transaction->outcome, transaction->stale, &transaction->error);
    transaction_free(transaction);
}

/* The running transaction has ended before it came to the journal, or one was undone. */
static void end(struct transaction *transaction)
{
    struct transactions *queue = transaction->queue;
    if (queue->running == transaction)
        queue->running = NULL;
    transaction_finish(transaction);
    if (queue->failed)
        store_undo_next(queue);
    else
        transaction_start_next(queue);
}

/* The steps, one after the other; each goes on in transaction_step_ended(). */

static void run_step(struct transaction *transaction);

static bool take_part(const struct transaction *transaction, size_t index)
{
    if (!transaction->parts) /* nothing changes, or it has not got so far */
        return false;
    const struct transaction_part *part = &transaction->parts[index];
    return transaction->phase == REVERTING ? part->applied : part->changes.count > 0;
}

/* The engines have it: the next one runs on top of it while it is being stored. */
static void hand_over(struct transaction *transaction)
{
    struct transactions *queue = transaction->queue;
    struct transaction_request *request = transaction->request;
    transaction->phase = STORING;
    named_files_forget(queue->agent, &transaction->effects);
    transaction_number(transaction);
    if (transaction_writes(transaction))
        transactions_set_newest(queue, transaction->after, transaction->intended,
                                transaction->effective);
    queue->running = NULL;
    if (request->applied)
        request->applied(request);
    store_add(transaction);
    transaction_start_next(queue);
}

void transaction_apply(struct transaction *transaction, uint32_t before, uint32_t after)
{
    for (size_t i = 0; i < transaction->queue->agent->backend_count; i++) {
        struct transaction_part *part = &transaction->parts[i];
        part->step.peer_before = part->common & before;
        part->step.peer_after = part->common & after;
    }
    transaction->phase = APPLYING;
    transaction->at = 0;
    transaction->applies = true;
    transaction->applies_since = milliseconds_now();
    renames_tell(transaction->queue, &transaction->joined, RENAME_APPLIES);
    run_step(transaction);
}

void transaction_store(struct transaction *transaction, const char *attachment)
{
    transaction->changes.attachment = attachment;
    hand_over(transaction);
}

void transaction_abandon(struct transaction *transaction)
{
    transaction->stale = true;
    transaction->outcome = fail(&transaction->error, TAG_OPERATION_FAILED, NULL,
                                "The commit did not come about on all members of the group.");
    transaction_undo(transaction);
}

/* After the last backend of a phase. */
static void end_phase(struct transaction *transaction)
{
    struct transaction_gate *gate = transaction->request->gate;
    uint32_t common = 0;
    if (transaction->phase == PREPARING && gate && !transaction->request->only_check) {
        for (size_t i = 0; i < transaction->queue->agent->backend_count; i++)
            common |= transaction->parts[i].common;
        gate->prepared(gate, transaction, &transaction->changes, common);
    } else if (transaction->phase == PREPARING && !transaction->request->only_check) {
        transaction_apply(transaction, 0, 0);
    } else if (transaction->phase == APPLYING && gate) {
        gate->applied(gate);
    } else if (transaction->phase == APPLYING && !transaction->request->refreshes) {
        hand_over(transaction);
    } else {
        end(transaction);
    }
}

static void run_step(struct transaction *transaction)
{
    struct agent *agent = transaction->queue->agent;
    if (transaction->phase == REVERTING) {
        while (transaction->at > 0 && !take_part(transaction, transaction->at - 1))
            transaction->at--;
        if (transaction->at == 0) {
            end_phase(transaction);
            return;
        }
        struct transaction_part *part = &transaction->parts[transaction->at - 1];
        part->step.backend->ops->revert(part->step.backend, &part->step);
        return;
    }
    while (transaction->at < agent->backend_count && !take_part(transaction, transaction->at))
        transaction->at++;
    if (transaction->at == agent->backend_count) {
        end_phase(transaction);
        return;
    }
    struct transaction_part *part = &transaction->parts[transaction->at];
    const struct backend_ops *ops = part->step.backend->ops;
    log_debug(AREA_COMMIT, "%s: %s of %zu changes", ops->name,
              transaction->phase == PREPARING ? "prepare" : "apply", part->changes.count);
    if (transaction->phase == PREPARING) {
        ops->prepare(part->step.backend, &part->step);
        return;
    }
    atomic_store(&part->step.backend->changed, INT64_MAX);
    ops->apply(part->step.backend, &part->step);
}

static void take_error(struct transaction *transaction, struct transaction_part *part,
                       enum outcome outcome)
{
    transaction->outcome = outcome;
    error_move(&transaction->error, &part->step.error);
    if (transaction->error.outcome == DONE)
        fail(&transaction->error, TAG_OPERATION_FAILED, NULL, "The backend %s failed.",
             part->step.backend->ops->name);
}

/* Both the cause and what is left of the change are told: a person needs both to mend it. */
static void revert_ended(struct transaction *transaction, struct transaction_part *part,
                         enum outcome outcome)
{
    const char *name = part->step.backend->ops->name;
    part->applied = false;
    if (outcome != DONE) {
        struct error told = {0};
        log_error(AREA_COMMIT, "%s could not revert its change: %s", name,
                  error_message(&part->step.error));
        log_error(AREA_COMMIT, "the change had to be reverted because: %s",
                  error_message(&transaction->error));
        fail(&told, TAG_ROLLBACK_FAILED, part->step.error.path,
             "The change failed and %s could not take its part of it back: %s The failure was: %s",
             name, error_message(&part->step.error), error_message(&transaction->error));
        error_move(&transaction->error, &told);
        rollback_alarm_raise(transaction->queue->agent, name, error_message(&transaction->error));
        transaction->stale = false; /* it must not be tried again on an engine like that */
    }
    error_clear(&part->step.error);
    run_step(transaction);
}

/* The configuration goes back, and an engine does not. */
static void note_unmet(struct transaction *transaction, struct transaction_part *part)
{
    const char *name = part->step.backend->ops->name, *before = transaction->unmet.message;
    struct error told = {0};
    log_error(AREA_COMMIT, "%s could not follow a rollback: %s", name,
              error_message(&part->step.error));
    fail(&told, TAG_ROLLBACK_FAILED, part->step.error.path,
         "%s%sThe configuration has gone back, but %s could not follow: %s", before ? before : "",
         before ? " " : "", name, error_message(&part->step.error));
    error_set_app_tag(&told, TRANSACTION_ENGINE_BEHIND);
    error_move(&transaction->unmet, &told);
    rollback_alarm_raise(transaction->queue->agent, name, error_message(&transaction->unmet));
    error_clear(&part->step.error);
}

/* Raise or clear the alarm rollback-failed by what an apply has said. */
static void judge_apply(struct transaction *transaction, struct transaction_part *part,
                        enum outcome outcome)
{
    struct backend *backend = part->step.backend;
    const struct error *error = &part->step.error;
    if (outcome != DONE && error->tag == TAG_ROLLBACK_FAILED)
        rollback_alarm_raise(backend->agent, backend->ops->name, error_message(error));
    else if (outcome == DONE && part->step.rollback && error->outcome != DONE)
        note_unmet(transaction, part);
    else if (outcome == DONE && !backend->ops->reports_restored && !transaction->request->refreshes)
        backend_report_restored(backend);
}

void transaction_undo(struct transaction *transaction)
{
    transaction->phase = REVERTING;
    transaction->at = transaction->queue->agent->backend_count;
    if (transaction->applies)
        renames_tell(transaction->queue, &transaction->joined, RENAME_REVERTS);
    run_step(transaction);
}

void transaction_step_ended(struct backend_step *step, enum outcome outcome)
{
    struct transaction *transaction = step->transaction;
    if (transaction->phase == REVERTING) {
        revert_ended(transaction, &transaction->parts[transaction->at - 1], outcome);
        return;
    }
    struct transaction_part *part = &transaction->parts[transaction->at];
    part->prepared = true;
    part->applied = transaction->phase == APPLYING && outcome == DONE;
    if (transaction->phase == APPLYING)
        judge_apply(transaction, part, outcome);
    transaction->stale = transaction->queue->failed;
    if (outcome == DONE && !transaction->stale) {
        transaction->at++;
        run_step(transaction);
        return;
    }
    take_error(transaction, part, outcome == DONE ? FAILED : outcome);
    transaction_undo(transaction);
}

/* The start of a transaction. */

static enum outcome begin(struct transaction *transaction, struct error *err)
{
    const struct transaction_hooks *hooks = hooks_of(transaction);
    enum outcome outcome = hooks ? hooks->begin(transaction->request, err) : DONE;
    transaction->begun = hooks && outcome == DONE;
    if (outcome == DONE)
        outcome = transaction_set_up(transaction, err);
    return outcome == DONE ? store_admit(transaction, err) : outcome;
}

static void start(struct transaction *transaction)
{
    struct transactions *queue = transaction->queue;
    if (transaction->request->refreshes) {
        transaction_set_up_refresh(transaction);
        run_step(transaction);
        return;
    }
    if (queue->newest != transaction->request->base) {
        transaction->outcome = FAILED;
        transaction->stale = true;
        end(transaction);
        return;
    }
    transaction->outcome = begin(transaction, &transaction->error);
    if (transaction->outcome != DONE || (!transaction->changes.count && !transaction->begun)) {
        end(transaction);
        return;
    }
    if (!transaction->parts) { /* nothing for the backends, but something for the hooks */
        transaction->phase = APPLYING;
        end_phase(transaction);
        return;
    }
    transaction->phase = PREPARING;
    renames_tell(queue, &transaction->joined, RENAME_PLANNED);
    run_step(transaction);
}

void transaction_start_next(struct transactions *queue)
{
    struct transaction *next = queue->waiting.first;
    if (!next || queue->running || queue->failed || store_wants_quiet(queue))
        return;
    const struct transaction_hooks *hooks = hooks_of(next);
    next->alone = hooks && (next->request->gate || hooks->alone(next->request));
    if ((next->alone || next->request->refreshes) && store_is_busy(queue))
        return;
    queue->running = transaction_list_take(&queue->waiting);
    start(next);
}

const struct effective_view *transactions_view(const struct transactions *queue)
{
    return &queue->view;
}

void transactions_intercept(struct transactions *queue,
                            bool (*take)(void *arg, struct transaction_request *request), void *arg)
{
    queue->take = take;
    queue->take_arg = arg;
}

void transactions_submit(struct transactions *queue, struct transaction_request *request)
{
    if (!queue->take || !queue->take(queue->take_arg, request))
        transactions_enqueue(queue, request);
}

void transactions_enqueue(struct transactions *queue, struct transaction_request *request)
{
    struct transaction *transaction = xcalloc(1, sizeof(*transaction));
    transaction->queue = queue;
    transaction->request = request;
    transaction_list_add(&queue->waiting, transaction);
    transaction_start_next(queue);
}
