/*
 * Drift detection compares the cluster with the configuration whenever either has changed.
 * Differences are only reported, not corrected, because the cluster may be right: all nodes share
 * one cluster configuration, and this node's stored copy may lack changes that were committed
 * through another node's agent.
 */
#include "agent/core/agent.h"
#include "agent/event/conditions.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/judge.h"
#include "backends/cluster/model/area.h"
#include "backends/cluster/shared_storage.h"

/*
 * The interval of the periodic comparison. It is needed because changes to the cluster's
 * configuration files cause no event.
 */
#define AGAIN_MS 30000

/* Changes within this time are batched into one comparison. */
#define GATHER_MS 1000

static void compare(struct cluster *cluster);

static void on_due(uv_timer_t *timer)
{
    compare(timer->data);
}

static void look_soon(struct cluster_drift *drift)
{
    const uint64_t wait = pace_wait(&drift->pace, GATHER_MS);
    if (!uv_is_active((uv_handle_t *)&drift->due) || uv_timer_get_due_in(&drift->due) > wait)
        uv_timer_start(&drift->due, on_due, wait, 0);
}

static void publish(struct cluster *cluster, const char *differences, const char *failure)
{
    struct judgement judgement = {.table = &cluster_conditions};
    cluster_judge_drift(differences, failure, &judgement);
    cluster_judge_gaps(&cluster->drift.gaps, &judgement);
    conditions_publish(cluster->backend->agent, CLUSTER_TOP, &judgement);
}

static void on_compared(void *arg, enum outcome outcome, const char *differences, struct error *err)
{
    struct cluster *cluster = arg;
    struct cluster_drift *drift = &cluster->drift;
    drift->busy = false;
    pace_end(&drift->pace);
    const bool soon = drift->again || drift->outdated || cluster->restoring.next == RESTORE_NODE;
    uv_timer_start(&drift->due, on_due, soon ? pace_wait(&drift->pace, GATHER_MS) : AGAIN_MS, 0);
    if (drift->outdated)
        return;
    if (outcome == DONE)
        drift->differs = *differences;
    else
        log_warning(AREA_CLUSTER, "cannot compare the cluster with the configuration: %s",
                    error_message(err));
    publish(cluster, differences, outcome == DONE ? NULL : error_message(err));
    cluster_restoring_follow(cluster);
}

static void compare(struct cluster *cluster)
{
    struct cluster_drift *drift = &cluster->drift;
    if (drift->busy || drift->commits || !drift->ready || !cluster->watcher ||
        cluster_undo_is_due(cluster))
        return;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(cluster->backend->agent), *wanted = NULL;
    CLEANUP(error_clear) struct error err = {0};
    enum outcome outcome = cluster_wanted(cluster->backend->schema, running, &wanted, &err);
    struct cluster_check check = {
        .wanted = wanted, .done = on_compared, .arg = cluster, .gaps = &drift->gaps};
    const struct cluster_seat *seat = cluster_engine_of(cluster, running);
    cluster_gaps_clear(&drift->gaps);
    drift->busy = true;
    pace_begin(&drift->pace);
    drift->again = drift->outdated = false;
    if (outcome == DONE)
        seat->engine->compare(seat->watcher, &check);
    else
        on_compared(cluster, outcome, "", &err);
}

void cluster_drift_open(struct cluster *cluster)
{
    uv_timer_init(cluster->backend->loop, &cluster->drift.due);
    cluster->drift.due.data = cluster;
}

/*
 * Schedule a comparison for a new cluster state. Wait until the cluster has a coordinator, because
 * before that a starting node may have an old copy of the configuration.
 */
void cluster_drift_follow(struct cluster *cluster, const struct cluster_state *state)
{
    struct cluster_drift *drift = &cluster->drift;
    if (!state) {
        drift->ready = drift->busy = drift->differs = false;
        uv_timer_stop(&drift->due);
        cluster_gaps_clear(&drift->gaps);
        publish(cluster, "", NULL);
        return;
    }
    bool runs = state->manager == CLUSTER_SERVICE_RUNNING &&
                (state->coordinator || cluster->engine->by_files);
    bool was_ready = drift->ready;
    drift->ready = runs || state->manager == CLUSTER_SERVICE_STOPPED;
    if (!runs && drift->differs) /* A restart of the resource manager must not clear the alarm. */
        return;
    drift->again = true;
    if (was_ready)
        look_soon(drift);
    else
        compare(cluster);
}

void cluster_drift_hold(struct cluster *cluster)
{
    cluster->drift.commits++;
    cluster->drift.outdated = true;
}

/* Restart the timer, so that a series of commits is not slowed down by comparisons between them. */
void cluster_drift_resume(struct cluster *cluster)
{
    cluster->drift.commits--;
    if (!cluster->ending)
        uv_timer_start(&cluster->drift.due, on_due, GATHER_MS, 0);
}
