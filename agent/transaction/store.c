/*
 * Storing: what was applied waits here for the journal.
 *
 * All that wait when the journal is free go to it together, and share its one wait for the disk.
 */
#include "agent/transaction/internal.h"

#include "agent/transaction/storage_watch.h"
#include "base/state_folder.h"

/* Helper thread. */

static enum outcome append(struct transactions *queue, struct error *err)
{
    AUTO_FREE const struct change_set **sets = NULL;
    size_t count = 0, room = 0;
    for (struct transaction *t = queue->writing.first; t; t = t->next)
        if (transaction_writes(t))
            ARRAY_APPEND(sets, count, room, &t->changes);
    /* The end of a trial needs no write: the rollback point makes the next start go back, too. */
    if (count && queue->writing.first->request->rollback == ROLLBACK_TRIAL)
        return journal_defer(queue->agent->journal, sets[0], err);
    return count ? journal_append(queue->agent->journal, sets, count, err) : DONE;
}

static void note(struct transactions *queue, enum outcome outcome, const struct error *err)
{
    for (struct transaction *t = queue->writing.first; t; t = t->next) {
        t->outcome = outcome;
        t->journaled = outcome == DONE && transaction_writes(t);
        if (outcome != DONE)
            fail(&t->error, err->tag, NULL, "%s", error_message(err));
    }
}

static void store_group(struct transactions *queue)
{
    struct error error = {0};
    note(queue, append(queue, &error), &error);
    error_clear(&error);
}

/* The only one in hand, with what its hooks have to do before and after. */
static void store_alone(struct transaction *transaction)
{
    struct transaction_request *request = transaction->request;
    struct error *err = &transaction->error;
    transaction->outcome = request->hooks->store(request, err);
    if (transaction->outcome != DONE)
        return;
    transaction->outcome = append(transaction->queue, err);
    transaction->journaled = transaction->outcome == DONE && transaction_writes(transaction);
    if (transaction->outcome == DONE)
        transaction->outcome = request->hooks->stored(request, err);
    else
        request->hooks->unstore(request);
}

static void store_work(uv_work_t *work)
{
    struct transactions *queue = work->data;
    if (queue->writing.first->alone)
        store_alone(queue->writing.first);
    else
        store_group(queue);
    const struct transaction *last = NULL;
    for (const struct transaction *t = queue->writing.first; t; t = t->next)
        last = t->journaled ? t : last;
    if (last)
        fold_prepare(queue, last->after->revision);
}

static void flush_work(uv_work_t *work)
{
    struct transactions *queue = work->data;
    journal_flush(queue->agent->journal, NULL);
}

/* A rollback point is only tried out: the next start would act on one that was left behind. */
static void reserve_work(uv_work_t *work)
{
    struct transactions *queue = work->data;
    struct transaction *transaction = queue->running;
    struct transaction_request *request = transaction->request;
    transaction->outcome = journal_reserve(queue->agent->journal, &transaction->changes,
                                           queue->attachment_size, &transaction->error);
    if (transaction->outcome == DONE)
        transaction->outcome = request->hooks->store(request, &transaction->error);
    if (transaction->outcome == DONE)
        request->hooks->unstore(request);
}

/* Core thread. */

static void store_done(uv_work_t *work, int status);

static void store_next(struct transactions *queue)
{
    if (queue->writing.first || queue->flushing || !queue->applied.first)
        return;
    queue->may_fold = !queue->folding;
    queue->writing = queue->applied;
    queue->applied = (struct transaction_list){0};
    queue->store_work.data = queue;
    uv_queue_work(&queue->agent->loop, &queue->store_work, store_work, store_done);
}

/*
 * Those in hand have failed. Those that were applied on top of them have not: they are to be made
 * anew, as is the one that is running, when its step has ended.
 */
static void store_failed(struct transactions *queue)
{
    struct transaction *transaction;
    queue->failed = true;
    queue->undoing = queue->writing;
    queue->writing = (struct transaction_list){0};
    while ((transaction = transaction_list_take(&queue->applied))) {
        transaction->outcome = FAILED;
        transaction->stale = true;
        transaction_list_add(&queue->undoing, transaction);
    }
    if (!queue->running)
        store_undo_next(queue);
}

static void reserve_done(uv_work_t *work, int status)
{
    struct transactions *queue = work->data;
    struct transaction *transaction = queue->running;
    queue->flushing = queue->reserving = false;
    storage_watch_judge(queue);
    if (transaction->outcome == DONE)
        transaction->request->gate->reserved(transaction->request->gate);
    else
        transaction_undo(transaction);
}

static void reserve_next(struct transactions *queue)
{
    if (!queue->reserving || queue->flushing)
        return;
    queue->flushing = true;
    queue->store_work.data = queue;
    uv_queue_work(&queue->agent->loop, &queue->store_work, reserve_work, reserve_done);
}

void transaction_reserve(struct transaction *transaction, size_t attachment)
{
    transaction->queue->reserving = true;
    transaction->queue->attachment_size = attachment;
    reserve_next(transaction->queue);
}

static void flush_done(uv_work_t *work, int status)
{
    struct transactions *queue = work->data;
    queue->flushing = false;
    reserve_next(queue);
    store_next(queue);
}

void store_deferred(struct transactions *queue)
{
    if (queue->flushing || store_is_busy(queue) || !journal_has_deferred(queue->agent->journal))
        return;
    queue->flushing = true;
    queue->store_work.data = queue;
    uv_queue_work(&queue->agent->loop, &queue->store_work, flush_work, flush_done);
}

enum outcome store_admit(const struct transaction *transaction, struct error *err)
{
    const struct transaction_request *request = transaction->request;
    if (!transaction->changes.count || request->only_check || request->rollback == ROLLBACK_TRIAL)
        return DONE;
    const int error = state_folder_check();
    if (!error)
        return DONE;
    storage_watch_judge(transaction->queue);
    return fail(err, TAG_OPERATION_FAILED, NULL, JOURNAL_NOT_STORED,
                transaction->queue->agent->options.state_dir, state_folder_strerror(error));
}

static void store_done(uv_work_t *work, int status)
{
    struct transactions *queue = work->data;
    struct transaction *transaction = queue->writing.first;
    storage_watch_judge(queue);
    if (transaction->outcome != DONE && !transaction->journaled) {
        store_failed(queue);
        return;
    }
    while ((transaction = transaction_list_take(&queue->writing)))
        transaction_finish(transaction);
    fold_if_long(queue);
    store_next(queue);
    transaction_start_next(queue);
}

bool store_is_busy(const struct transactions *queue)
{
    return queue->writing.first || queue->applied.first;
}

bool store_wants_quiet(const struct transactions *queue)
{
    return (queue->writing.first && queue->writing.first->alone) ||
           (queue->applied.first && queue->applied.first->alone);
}

void store_add(struct transaction *transaction)
{
    transaction_list_add(&transaction->queue->applied, transaction);
    store_next(transaction->queue);
}

static struct transaction *take_last(struct transaction_list *list)
{
    struct transaction *last = list->last, *before = list->first;
    if (before == last) {
        *list = (struct transaction_list){0};
        return last;
    }
    while (before->next != last)
        before = before->next;
    before->next = NULL;
    list->last = before;
    return last;
}

void store_undo_next(struct transactions *queue)
{
    struct transaction *transaction = take_last(&queue->undoing);
    if (transaction) {
        transaction_undo(transaction);
        return;
    }
    queue->failed = false;
    transactions_set_newest(queue, queue->agent->configured, queue->agent->intended,
                            queue->agent->running);
    transaction_start_next(queue);
}
