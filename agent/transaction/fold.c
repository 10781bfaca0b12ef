/*
 * Folding the journal in the background.
 */
#include "agent/transaction/internal.h"
#include "base/log.h"

static void fold_work(uv_work_t *work)
{
    struct transactions *queue = work->data;
    CLEANUP(error_clear) struct error error = {0};
    if (journal_fold(&queue->fold, &error) != DONE)
        log_error(AREA_DATASTORE, "cannot fold the journal: %s", error_message(&error));
}

static void fold_done(uv_work_t *work, int status)
{
    struct transactions *queue = work->data;
    journal_fold_end(&queue->fold);
    queue->folding = false;
}

void transactions_fold_with(struct transactions *queue, char *(*whole)(void *arg), void *arg)
{
    queue->whole = whole;
    queue->whole_arg = arg;
}

void fold_prepare(struct transactions *queue, uint64_t revision)
{
    CLEANUP(error_clear) struct error error = {0};
    if (!queue->may_fold || !journal_is_long(queue->agent->journal))
        return;
    queue->rotated = journal_rotate(queue->agent->journal, revision, &error) == DONE;
    if (!queue->rotated)
        log_error(AREA_DATASTORE, "cannot fold the journal: %s", error_message(&error));
}

void fold_if_long(struct transactions *queue)
{
    struct agent *agent = queue->agent;
    if (!queue->rotated)
        return;
    queue->rotated = false;
    journal_fold_begin(agent->journal, agent->configured, &queue->fold);
    if (queue->view.grouped && !(queue->fold.attachment = queue->whole(queue->whole_arg))) {
        journal_fold_end(&queue->fold);
        return;
    }
    queue->folding = true;
    queue->fold_work.data = queue;
    uv_queue_work(&agent->loop, &queue->fold_work, fold_work, fold_done);
}
