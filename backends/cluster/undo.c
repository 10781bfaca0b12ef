/*
 * Rolls back the unfinished cluster changes of an earlier run of the agent. It calls the backend's
 * prepare and apply code directly, outside any transaction, in the same way as the rollback of an
 * unconfirmed commit does (commit.c).
 */
#include "backends/cluster/undo.h"

#include <stdlib.h>
#include <string.h>

#include "agent/transaction/confirmed.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/model/area.h"
#include "backends/cluster/shared_storage.h"

/* The intervals for polling whether the cluster is ready, and for retrying after a failure. */
#define LOOK_MS 250
#define AGAIN_MS 30000

/* An alarm is raised if the cluster is not ready within this time. */
#define PATIENCE_MS 30000

static void store(struct cluster *cluster, bool durable)
{
    struct cluster_undo *undo = &cluster->undo;
    CLEANUP(error_clear) struct error err = {0};
    if (cluster_unconfirmed_store(&undo->left, &undo->current,
                                  cluster->backend->agent->options.state_dir, durable,
                                  &err) != DONE)
        log_warning(AREA_CLUSTER, "%s If the agent ends now, the cluster keeps the change.",
                    error_message(&err));
}

/*
 * The record is not synced to disk for an ordinary commit that only changes values. If the machine
 * crashes and loses the record, an alarm reports that the cluster's values differ from the
 * configuration.
 */
void cluster_undo_note(struct cluster *cluster, const struct backend_step *step, const char *base,
                       bool matters)
{
    struct cluster_undo *undo = &cluster->undo;
    if (!cluster_unconfirmed_add(&undo->current, step->changes, base))
        log_warning(AREA_CLUSTER, "no memory to note a commit for the next start");
    if (matters)
        store(cluster, step->unconfirmed || base || undo->left.count);
}

static void drop_changes(struct cluster_undo *undo)
{
    change_set_free(&undo->changes);
    snapshot_unref(undo->before);
    snapshot_unref(undo->after);
    undo->before = undo->after = NULL;
}

static void find_changes(struct cluster *cluster)
{
    struct cluster_undo *undo = &cluster->undo;
    undo->after = agent_running(cluster->backend->agent);
    undo->before = cluster_unconfirmed_on(&undo->left, undo->after);
    change_set_make(undo->before, undo->after, &undo->changes);
}

static void forget_left(struct cluster *cluster)
{
    cluster_unconfirmed_clear(&cluster->undo.left);
    store(cluster, true);
    uv_timer_stop(&cluster->undo.due);
}

/*
 * Set `needs_manager` according to whether the rollback has to change the resource manager's
 * configuration.
 * @return Whether the rollback changes the cluster at all.
 */
static bool survey(struct cluster *cluster)
{
    struct cluster_undo *undo = &cluster->undo;
    struct cluster_changes changes = {0};
    find_changes(cluster);
    bool known = cluster_changes_begin(cluster->backend->schema, undo->before, undo->after,
                                       &changes, NULL) == DONE;
    bool matters = !known || changes.set.count;
    undo->needs_manager = known && cluster_is_for_manager(&changes.set) &&
                          !cluster_engine_of(cluster, undo->before)->engine->by_files;
    cluster_changes_end(&changes);
    drop_changes(undo);
    return matters;
}

static void on_due(uv_timer_t *timer);

/*
 * Finish a rollback attempt, and schedule a retry if it has failed.
 * @param remains A message about the changes that cannot be rolled back and stay in the cluster, or
 *     NULL.
 */
static void finish(struct cluster *cluster, const char *remains)
{
    struct cluster_undo *undo = &cluster->undo;
    AUTO_FREE char *text = xformat("%s The agent tries again every %d seconds.",
                                   error_message(&undo->step.error), AGAIN_MS / 1000);
    undo->failed = !remains && undo->step.error.outcome != DONE;
    backend_report_restored(cluster->backend);
    if (remains)
        backend_report_not_restored(cluster->backend, remains);
    else if (!undo->failed)
        log_notice(AREA_CLUSTER, "took back what the cluster had of an unfinished commit");
    else
        backend_report_not_restored(cluster->backend, text);
    if (undo->failed)
        uv_timer_start(&undo->due, on_due, AGAIN_MS, LOOK_MS);
    else
        forget_left(cluster);
    free(undo->step.notes);
    error_clear(&undo->step.error);
    drop_changes(undo);
    undo->busy = false;
}

static void on_applied(struct backend_step *step, enum outcome outcome)
{
    const struct cluster_changes *changes = step->plan;
    const bool keeps_storage = changes && changes->kept;
    cluster_release(step->backend, step->plan);
    if (step->notes)
        step->notes[strcspn(step->notes, "\n")] = '\0';
    finish(step->backend->data, keeps_storage && step->error.tag == TAG_ROLLBACK_FAILED
                                    ? error_message(&step->error)
                                : step->error.outcome == DONE ? step->notes
                                                              : NULL);
}

static void on_prepared(struct backend_step *step, enum outcome outcome)
{
    step->done = on_applied;
    if (outcome == DONE)
        cluster_apply(step->backend, step);
    else
        on_applied(step, outcome);
}

static void attempt(struct cluster *cluster)
{
    struct cluster_undo *undo = &cluster->undo;
    uv_timer_stop(&undo->due);
    undo->busy = true;
    undo->step = (struct backend_step){.backend = cluster->backend,
                                       .changes = &undo->changes,
                                       .rollback = true,
                                       .ends_unconfirmed = true,
                                       .keeps_data = true,
                                       .done = on_prepared};
    find_changes(cluster);
    cluster_plan(&undo->step);
}

/*
 * Return whether the cluster is ready for the rollback. Without a coordinator or without quorum,
 * this node's copy of the CIB may be stale.
 */
static bool is_ready(const struct cluster *cluster)
{
    const struct cluster_state *state = cluster->state;
    if (!cluster->watcher)
        return true;
    if (!state || state->membership == CLUSTER_SERVICE_UNKNOWN)
        return false;
    return !cluster->undo.needs_manager ||
           (cluster_manager_runs(cluster) && state->coordinator && state->quorate != CLUSTER_NO);
}

bool cluster_undo_is_due(const struct cluster *cluster)
{
    const struct cluster_undo *undo = &cluster->undo;
    return undo->busy || (undo->left.count && !undo->failed && is_ready(cluster));
}

static void on_due(uv_timer_t *timer)
{
    struct cluster *cluster = timer->data;
    const struct cluster_state *state = cluster->state;
    if (cluster->ending || cluster->drift.commits)
        return;
    if (is_ready(cluster) && !cluster_is_busy(cluster))
        attempt(cluster);
    else if ((state && state->manager == CLUSTER_SERVICE_STOPPED) ||
             uv_now(timer->loop) - cluster->undo.since > PATIENCE_MS)
        backend_report_not_restored(
            cluster->backend,
            "The agent ended during a commit, or before its confirmation. It takes the "
            "change back in the cluster when that runs and has quorum.");
}

static void on_transaction(void *arg, const struct change_set *changes)
{
    struct cluster *cluster = arg;
    struct cluster_undo *undo = &cluster->undo;
    const size_t left = undo->left.count;
    if (changes && !undo->busy)
        cluster_unconfirmed_forget(&undo->left, changes);
    if (left != undo->left.count && !survey(cluster)) {
        forget_left(cluster);
        backend_report_restored(cluster->backend);
    }
    if (!undo->current.count || cluster->drift.commits ||
        confirmed_is_pending(cluster->backend->agent->confirmed))
        return;
    cluster_unconfirmed_clear(&undo->current);
    store(cluster, true);
}

void cluster_undo_open(struct cluster *cluster)
{
    struct backend *backend = cluster->backend;
    struct cluster_undo *undo = &cluster->undo;
    CLEANUP(error_clear) struct error err = {0};
    uv_timer_init(backend->loop, &undo->due);
    undo->due.data = cluster;
    uv_update_time(backend->loop);
    undo->since = uv_now(backend->loop);
    undo->follower = (struct transactions_follower){.ended = on_transaction, .arg = cluster};
    transactions_follow(backend->agent->transactions, &undo->follower);
    if (cluster_unconfirmed_load(&undo->left, backend->schema, backend->agent->options.state_dir,
                                 &err) != DONE)
        log_warning(AREA_CLUSTER, "%s The cluster may keep a change that was not stored.",
                    error_message(&err));
    if (undo->left.count && survey(cluster))
        uv_timer_start(&undo->due, on_due, 0, LOOK_MS);
    else if (undo->left.count || err.outcome != DONE)
        forget_left(cluster);
}

/*
 * Wait here for a rollback in progress. At shutdown the agent waits only for transactions, and this
 * rollback runs outside any transaction.
 */
void cluster_undo_close(struct cluster *cluster)
{
    struct cluster_undo *undo = &cluster->undo;
    while (undo->busy)
        uv_run(cluster->backend->loop, UV_RUN_ONCE);
    transactions_unfollow(cluster->backend->agent->transactions, &undo->follower);
    cluster_unconfirmed_clear(&undo->left);
    cluster_unconfirmed_clear(&undo->current);
}
