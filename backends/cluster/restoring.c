#include "backends/cluster/restoring.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "agent/backup/folder.h"
#include "agent/replica/peers.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/founding.h"
#include "backends/cluster/model/area.h"
#include "base/file.h"
#include "base/state_folder.h"

/*
 * The number of failed attempts before giving up. A cluster that is still forming may not reply in
 * time.
 */
#define FAILURES_MAX 5

/*
 * This file in the state folder exists while a step of the cluster's rebuild is pending. It holds
 * one digit for the step, and one for the flag `catches_up`.
 */
#define FILE_NAME "cluster-build"

static bool change_file(int folder, const char *data, size_t size)
{
    return data ? file_replace(folder, FILE_NAME, FILE_NAME ".new", data, size)
                : file_remove(folder, FILE_NAME);
}

void cluster_restoring_plan(struct cluster *cluster, enum cluster_restoring_step next)
{
    const char text[] = {(char)('0' + next), cluster->restoring.catches_up ? '1' : '0', '\n'};
    if (next == cluster->restoring.next)
        return;
    cluster->restoring.next = next;
    if (!state_folder_change(cluster->backend->agent->options.state_dir, FILE_NAME, text,
                             next == RESTORE_NOTHING ? 0 : sizeof(text), change_file))
        log_warning(AREA_CLUSTER, "cannot store how far the new cluster is built: %s",
                    state_folder_strerror(errno));
}

void cluster_restoring_open(struct cluster *cluster, const struct snapshot *running)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" FILE_NAME, cluster->backend->agent->options.state_dir);
    AUTO_FREE char *text = file_read_at(AT_FDCWD, path, 16, NULL);
    if (text && (*text == '0' + RESTORE_NODE || *text == '0' + RESTORE_RESOURCES)) {
        cluster->restoring.next = (enum cluster_restoring_step)(*text - '0');
        cluster->restoring.catches_up = text[1] == '1';
    }
    if (backup_was_exchanged() && cluster_has_nodes(cluster, running)) {
        cluster->restoring.catches_up = false;
        cluster_restoring_plan(cluster, RESTORE_NODE);
    }
}

static void finish(void *arg, enum outcome outcome, struct error *err)
{
    struct cluster *cluster = arg;
    struct cluster_restoring *restoring = &cluster->restoring;
    const bool started = outcome == DONE && restoring->next == RESTORE_NODE;
    if (outcome == DONE)
        log_notice(AREA_CLUSTER, started ? "started the cluster of the restored configuration"
                                         : "the new cluster has its resources");
    else
        log_error(AREA_CLUSTER, "cannot build the new cluster: %s", error_message(err));
    if (started)
        cluster_expect_manager(cluster);
    cluster_changes_end(&restoring->changes);
    if (outcome != FAILED || ++restoring->failures == FAILURES_MAX)
        cluster_restoring_plan(cluster, started ? RESTORE_RESOURCES : RESTORE_NOTHING);
    restoring->busy = false;
    cluster_drift_resume(cluster);
}

static void on_reviewed(void *arg, enum outcome outcome, struct error *err)
{
    struct cluster *cluster = arg;
    const struct cluster_changes *changes = &cluster->restoring.changes;
    const struct cluster_seat *seat = cluster_engine_of(cluster, changes->after);
    if (outcome == DONE)
        seat->engine->configure(seat->watcher, &changes->set, false, changes->peers, finish,
                                cluster);
    else
        finish(cluster, outcome, err);
}

static void begin(struct cluster *cluster, const struct cluster_seat *seat)
{
    const struct agent *agent = cluster->backend->agent;
    struct cluster_changes *changes = &cluster->restoring.changes;
    const bool of_node = cluster->restoring.next == RESTORE_NODE;
    struct snapshot *empty = NULL;
    CLEANUP(error_clear) struct error err = {0};
    cluster->restoring.busy = true;
    cluster->is_new = cluster->is_new || of_node;
    cluster_drift_hold(cluster);
    changes->peers = (struct cluster_peers){.grouped = replica_in_group(agent),
                                            .catches_up = cluster->restoring.catches_up,
                                            .spares_manager = of_node,
                                            .spares_nodes = !of_node};
    enum outcome outcome = snapshot_new_empty(agent->schema, &empty, &err);
    if (outcome == DONE)
        outcome = cluster_changes_begin(agent->schema, empty, agent->running, changes, &err);
    snapshot_unref(empty);
    if (outcome == DONE)
        outcome = cluster_check_change(cluster, changes, &err);
    const struct cluster_review review = {.changes = &changes->set,
                                          .restores = true,
                                          .peers = changes->peers,
                                          .done = on_reviewed,
                                          .arg = cluster};
    if (outcome == DONE)
        seat->engine->review(seat->watcher, &review);
    else
        finish(cluster, outcome, &err);
}

void cluster_restoring_follow(struct cluster *cluster)
{
    const struct agent *agent = cluster->backend->agent;
    const struct cluster_state *state = cluster->state;
    struct cluster_restoring *restoring = &cluster->restoring;
    if (restoring->next == RESTORE_NOTHING || cluster->ending || !state ||
        replica_may_be_stale(agent))
        return;
    const struct cluster_seat *seat = cluster_engine_of(cluster, agent->running);
    /*
     * Skip the step that starts the cluster if the cluster is running, or if its files already
     * match the configuration. In both cases the machine is not new, and a stopped cluster may have
     * been stopped on purpose.
     */
    if (cluster_state_runs(state) || !cluster->drift.differs)
        cluster_restoring_plan(cluster, RESTORE_RESOURCES);
    if (!cluster_has_nodes(cluster, agent->running) || state->resource_count ||
        (restoring->next == RESTORE_RESOURCES && seat->engine->by_files))
        cluster_restoring_plan(cluster, RESTORE_NOTHING);
    else if (restoring->next == RESTORE_NODE || !cluster_find_absent(cluster, agent->running))
        begin(cluster, seat);
}

void cluster_restoring_close(struct cluster *cluster)
{
    while (cluster->restoring.busy)
        uv_run(cluster->backend->loop, UV_RUN_ONCE);
}
