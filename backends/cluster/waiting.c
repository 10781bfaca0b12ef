#include "backends/cluster/waiting.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/readiness/evidence.h"
#include "agent/transaction/confirmed.h"
#include "backends/cluster/cluster.h"
#include "base/process.h"

/* The maximum wait, and the interval at which the state is polled during it. */
#define LIMIT_MS 30000
#define LOOK_MS 100

bool cluster_manager_runs(const struct cluster *cluster)
{
    return cluster->watcher && cluster->state && cluster->state->manager == CLUSTER_SERVICE_RUNNING;
}

bool cluster_is_busy(const struct cluster *cluster)
{
    return cluster->watcher && cluster->engine->is_busy &&
           cluster->engine->is_busy(cluster->watcher);
}

/* Return whether /run/NAME.pid refers to a live process of that name. */
static bool daemon_lives(const char *name)
{
    char path[64];
    snprintf(path, sizeof(path), "/run/%s.pid", name);
    const char state = process_state_by_file(path, name);
    return state && state != 'Z';
}

bool cluster_daemon_lives(void)
{
    return daemon_lives("corosync") || daemon_lives("heartbeat");
}

/*
 * Return whether there is no cluster state yet, or the state does not show a cluster daemon that is
 * in fact running. The daemons are found by polling, so one that has just started can be missed.
 */
static bool is_unseen(const struct cluster_state *state)
{
    return !state || (!state->engine && cluster_daemon_lives());
}

/*
 * Return whether a reply from the resource manager is still expected. If its state is unknown and
 * `reason` is set, it is hanging. If `reason` is not set, the query is merely still pending.
 */
static bool is_coming(const struct cluster *cluster)
{
    const struct cluster_state *state = cluster->state;
    if (!state || state->manager == CLUSTER_SERVICE_STARTING)
        return true;
    if (state->manager == CLUSTER_SERVICE_STOPPED)
        return uv_now(cluster->backend->loop) < cluster->waiting.starting;
    return state->manager == CLUSTER_SERVICE_UNKNOWN && !state->reason;
}

static void on_reading(void *arg, enum outcome outcome, bool settled, struct error *err)
{
    struct cluster_waiting *waiting = arg;
    waiting->asked = false;
    waiting->read_at = waiting->asked_at;
    waiting->readings++;
}

static void ask(struct cluster *cluster)
{
    const struct cluster_command command = {
        .verb = CLUSTER_SETTLE, .done = on_reading, .arg = &cluster->waiting};
    if (cluster->waiting.asked)
        return;
    cluster->waiting.asked = true;
    cluster->waiting.asked_at = uv_hrtime();
    cluster->engine->command(cluster->watcher, &command);
}

bool cluster_refresh(void *arg, const struct readiness_question *question)
{
    struct cluster *cluster = arg;
    if (!question->decides_move || !cluster_manager_runs(cluster) ||
        cluster->waiting.read_at >= question->since)
        return true;
    ask(cluster);
    return false;
}

static void on_settled(void *arg, enum outcome outcome, bool settled, struct error *err)
{
    struct cluster_waiting *waiting = arg;
    if (waiting->commit == COMMIT_AWAITED)
        waiting->commit = settled || outcome != DONE ? COMMIT_SETTLED : COMMIT_UNSETTLED;
}

void cluster_add_evidence(void *arg, json_t *findings)
{
    struct cluster *cluster = arg;
    struct cluster_waiting *waiting = &cluster->waiting;
    const struct cluster_command command = {
        .verb = CLUSTER_SETTLE, .wait = LIMIT_MS / 1000, .done = on_settled, .arg = waiting};
    if (waiting->commit == COMMIT_SETTLED || !cluster_manager_runs(cluster) ||
        !confirmed_is_pending(cluster->backend->agent->confirmed))
        return;
    evidence_add(findings, "unsettled",
                 (struct evidence_finding){EVIDENCE_PENDING, CLUSTER_TOP,
                                           "It has not carried the commit out yet.", END_UNKNOWN});
    if (waiting->commit == COMMIT_AWAITED)
        return;
    waiting->commit = COMMIT_AWAITED;
    cluster->engine->command(cluster->watcher, &command);
}

static unsigned next_reading(const struct cluster_waiting *waiting)
{
    return waiting->readings + 1 + waiting->asked;
}

static bool may_proceed(struct cluster *cluster, struct cluster_waiter *waiter)
{
    if (!cluster->watcher || uv_now(cluster->backend->loop) >= waiter->deadline)
        return true;
    if (waiter->patience_ms)
        return waiter->passes(waiter->arg);
    if (is_unseen(cluster->state) || cluster_undo_is_due(cluster) || cluster->restoring.busy ||
        (waiter->configures && cluster_is_busy(cluster))) {
        /* The cluster is about to change, so require a newer state query. */
        waiter->reading = next_reading(&cluster->waiting);
        return false;
    }
    if (waiter->passes(waiter->arg))
        return true;
    if (cluster->waiting.readings < waiter->reading)
        ask(cluster);
    return cluster->waiting.readings >= waiter->reading && !is_coming(cluster);
}

/*
 * Remove each waiter that is ready, and call its proceed(). The scan restarts from the head of the
 * list after each call, because proceed() may add another waiter.
 */
static void look(uv_timer_t *timer)
{
    struct cluster *cluster = timer->data;
    for (struct cluster_waiter **at = &cluster->waiting.first, *waiter; (waiter = *at);) {
        if (!may_proceed(cluster, waiter)) {
            at = &waiter->next;
            continue;
        }
        *at = waiter->next;
        waiter->proceed(waiter->arg);
        at = &cluster->waiting.first;
    }
    if (!cluster->waiting.first)
        uv_timer_stop(timer);
}

void cluster_wait(struct cluster *cluster, struct cluster_waiter *waiter)
{
    struct cluster_waiting *waiting = &cluster->waiting;
    waiter->deadline =
        uv_now(cluster->backend->loop) + (waiter->patience_ms ? waiter->patience_ms : LIMIT_MS);
    waiter->reading = next_reading(waiting);
    waiter->next = NULL;
    if (may_proceed(cluster, waiter)) {
        waiter->proceed(waiter->arg);
        return;
    }
    struct cluster_waiter **at = &waiting->first;
    while (*at)
        at = &(*at)->next;
    *at = waiter;
    if (!uv_is_active((uv_handle_t *)&waiting->due))
        uv_timer_start(&waiting->due, look, LOOK_MS, LOOK_MS);
}

void cluster_expect_manager(struct cluster *cluster)
{
    cluster->waiting.starting = uv_now(cluster->backend->loop) + LIMIT_MS;
}

void cluster_waiting_open(struct cluster *cluster)
{
    uv_timer_init(cluster->backend->loop, &cluster->waiting.due);
    cluster->waiting.due.data = cluster;
}

void cluster_waiting_end(struct cluster *cluster)
{
    look(&cluster->waiting.due);
}
