/*
 * Starts and stops the storage backend.
 */
#include "backends/storage/backend.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/storage/fstab.h"
#include "backends/storage/judge.h"
#include "backends/storage/metrics.h"
#include "backends/storage/mib/tables.h"
#include "backends/storage/sharing.h"
#include "backends/storage/storage.h"

static void free_storage(struct storage *storage)
{
    lvm_report_unref(storage->report);
    snapshot_unref(storage->applied);
    uv_mutex_destroy(&storage->lock);
    uv_cond_destroy(&storage->wake);
    free(storage->answers.sanlock);
    free(storage->dlm_conf);
    free(storage->runtimes);
    free(storage->strays);
    free(storage->usages);
    free(storage->waits);
    free(storage);
}

/* Refuse a maintenance while only this node has a file system that other nodes are to mount. */
static enum outcome check_maintenance(void *arg, json_t *stranded, struct error *err)
{
    const struct storage *storage = arg;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(storage->backend->agent);
    EACH_ENTRY(storage->backend->schema, running, STORAGE_GROUP, entry) {
        AUTO_GROUP struct storage_group *group = storage_group_read(storage, running, entry->node);
        for (size_t i = 0; i < group->volume_count; i++) {
            const struct storage_volume *volume = &group->volumes[i];
            struct kernel_members mounters;
            if (volume->activation != STORAGE_SHARED || !*volume->lock_table ||
                kernel_count_nodes() < volume->without + 2 ||
                !kernel_members_read(volume->lock_table, &mounters) || mounters.count > 1)
                continue;
            refuse(err, TAG_OPERATION_FAILED, NULL,
                   "No other node has mounted %s/%s: 'noria storage' there says why. Nothing was "
                   "moved; --force overrides this.",
                   group->name, volume->name);
            /* A node that has just booted mounts soon. */
            error_set_app_tag(err, "not-ready-yet");
            return REFUSED;
        }
    }
    return DONE;
}

static bool serves_in_place(void *arg)
{
    struct storage *storage = arg;
    return atomic_load(&storage->serves);
}

/*
 * Start the backend. The volume groups are reconciled later: the watcher thread notices that they
 * need it, and queues the job for the worker thread.
 */
static enum outcome start(struct backend *backend, const struct snapshot *running,
                          struct error *err)
{
    struct storage *storage = xcalloc(1, sizeof(*storage));
    struct utsname node;
    storage->backend = backend;
    uv_mutex_init(&storage->lock);
    uv_cond_init(&storage->wake);
    if (!uname(&node))
        snprintf(storage->host, sizeof(storage->host), "%.64s", node.nodename);
    backend->data = storage;
    storage_applied_set(storage, running);
    storage_runtimes_set(storage, running);
    storage_fencing_set(storage, running);
    storage_orders_open(storage);
    storage_removals_open(storage, running);
    storage_cleanups_open(storage);
    if (!storage_worker_begin(storage) || !storage_watch_begin(storage))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot start a thread for storage: %s.",
                    strerror(errno));
    fstab_queue_update(storage); /* Also without groups: a restore may have removed them. */
    storage->follower =
        (struct transactions_follower){.ended = storage_transaction_ended, .arg = storage};
    transactions_follow(backend->agent->transactions, &storage->follower);
    storage->readiness = (struct readiness_follower){
        .check_maintenance = check_maintenance, .serves_in_place = serves_in_place, .arg = storage};
    readiness_follow(backend->agent, &storage->readiness);
    backend_report_up(backend);
    return DONE;
}

/* Stop the backend. File systems stay mounted, unless the node is shutting down. */
static void stop(struct backend *backend)
{
    struct storage *storage = backend->data;
    transactions_unfollow(backend->agent->transactions, &storage->follower);
    readiness_unfollow(backend->agent, &storage->readiness);
    storage_worker_end(storage);
    storage_watch_end(storage);
    /* Clear the flag `ending`, since it would abort the programs that storage_leave() runs. */
    atomic_store(&storage->ending, false);
    storage_leave(storage);
    orders_close(storage->orders);
    storage_removals_close(storage);
    storage_cleanups_close(storage);
    backend->data = NULL;
    free_storage(storage);
}

static const char *const claims[] = {STORAGE_TOP, NULL};
static const char *const follows[] = {STORAGE_CLUSTER, NULL};
static const char *const objects[] = {STORAGE_GROUP, STORAGE_GROUP "/physical-volume",
                                      STORAGE_GROUP "/logical-volume", NULL};

struct log_area storage_area = {.name = "storage"};

static const struct yang_module modules[] = {{.name = "noria-storage"}, {.name = NULL}};

const struct backend_ops storage_backend = {
    .name = "storage",
    .summary = "volume groups and their file systems, by LVM, dlm and GFS2",
    .claims = claims,
    .sharing = storage_sharing,
    .conditions = &storage_conditions,
    .objects = objects,
    .follows = follows,
    .operations = storage_operations,
    .modules = modules,
    .log_area = AREA_STORAGE,
    .metrics = storage_metrics,
    .tables = storage_tables,
    .reports_restored = true,
    .start = start,
    .prepare = storage_prepare,
    .apply = storage_apply,
    .revert = storage_revert,
    .release = storage_release,
    .operational = storage_operational,
    .adopt = storage_adopt,
    .stop = stop,
};
