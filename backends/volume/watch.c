/*
 * Watch the kernel's DRBD state. One permanent `drbdsetup events2` covers all resources. A second
 * one runs briefly from time to time to read the statistics, which DRBD does not send by itself.
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/program.h"
#include "backends/volume/volume.h"
#include "base/clock.h"
#include "base/process.h"
#include "distribution.h"

/* The delay before `drbdsetup events2` is restarted after it has exited. */
#define AGAIN_MS 5000

/* `drbdsetup events2` is restarted if it stays suspended by a signal (SIGSTOP) for this long. */
#define STOPPED_MS 10000

/*
 * The age at which DRBD's statistics are read again. FRESH_MS applies while clients read them or a
 * synchronisation runs, and STALE_MS otherwise.
 */
#define FRESH_MS 2000
#define STALE_MS 30000

#define EVENT_MAX 4096
#define COUNT_LIMIT_MS 20000

/* How long events2 may take to report the initial state. */
#define SILENT_MS 10000

static bool has_resources(const struct volume *volume)
{
    return volume->runtime_count;
}

/* Following the kernel's state. */

void volume_evaluate(struct volume *volume, const char *name)
{
    if (!volume->table.complete)
        return;
    for (size_t i = 0; i < volume->runtime_count; i++) {
        struct volume_runtime *runtime = &volume->runtimes[i];
        const struct lyd_node *node =
            name && strcmp(runtime->name, name) != 0 ? NULL : volume_node_of(volume, runtime->name);
        if (!node)
            continue;
        volume_disks_follow(volume, runtime, node);
        volume_repairs_follow(volume, runtime);
        volume_staleness_update(volume, runtime, node);
    }
    volume_observe(volume, name);
    volume_roles_follow(volume, name);
}

/*
 * Report the backend as up or down while `drbdsetup events2` is working. That alone does not make
 * the backend up, because a failover also needs the other programs of drbd-utils.
 */
static void report_tools(struct volume *volume)
{
    const char *missing = volume_missing_utility();
    if (missing)
        backend_report_down(volume->backend, "%s is missing. Install %s.", missing,
                            NORIA_PACKAGE_DRBD);
    else if (volume->count_failed)
        backend_report_down(volume->backend, "'drbdsetup events2 --now' does not answer.");
    else
        backend_report_up(volume->backend);
}

static void on_line(void *arg, const char *line)
{
    struct volume *volume = arg;
    const struct drbd_watcher watcher = {volume_notify_change, volume};
    struct drbd_event event;
    char copy[EVENT_MAX + 1];
    volume->ran_at = uv_now(volume->backend->loop);
    if (volume->stale)
        return;
    snprintf(copy, sizeof(copy), "%s", line);
    const bool first = !volume->table.complete, read = drbd_event_read(copy, &event);
    if (read)
        volume_staleness_event(volume, &event);
    uv_mutex_lock(&volume->lock);
    volume->stale = !read || !drbd_table_take(&volume->table, &event, clock_now(), &watcher);
    if (first && volume->table.complete)
        volume_verifications_refresh(volume);
    uv_mutex_unlock(&volume->lock);
    if (volume->stale) {
        log_warning(AREA_VOLUME, "the state is read anew: drbdsetup says '%s'", line);
        /* volume_tick() restarts events2 later; its output is still being delivered here. */
        return;
    }
    if (first && volume->table.complete) {
        report_tools(volume);
        if (!volume->taken_over)
            volume_take_over(volume);
        volume_evaluate(volume, NULL);
        volume_reconcile_due(volume);
    } else if (drbd_event_get(&event, "name")) {
        volume_evaluate(volume, drbd_event_get(&event, "name"));
    }
    volume_refresh_wake(volume);
}

static void forget(struct volume *volume)
{
    uv_mutex_lock(&volume->lock);
    drbd_table_clear(&volume->table);
    uv_mutex_unlock(&volume->lock);
}

/*
 * Handle the exit or hang of `drbdsetup events2`: clear the state table, schedule a restart, and
 * report the backend as down.
 * @param how What has happened to the program, for the message, or NULL if drbdsetup is missing.
 */
static void lose_events(struct volume *volume, const char *how)
{
    volume->events = NULL;
    volume->restart_at = uv_now(volume->backend->loop) + AGAIN_MS;
    forget(volume);
    volume_observe(volume, NULL);
    if (how)
        backend_report_down(volume->backend,
                            "'drbdsetup events2' %s: the state of volumes is not known. The agent "
                            "starts it again.",
                            how);
    else
        backend_report_down(volume->backend, "%s", VOLUME_NO_TOOLS);
}

static void on_end(void *arg, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    lose_events(arg, result->fault == PROGRAM_NO_FILE ? NULL : program_ending(result, ending));
}

static void begin(struct volume *volume)
{
    char *arguments[] = {"drbdsetup", "events2", "--statistics", NULL};
    const struct program_options options = {.arguments = arguments,
                                            .output_max = EVENT_MAX,
                                            .line = on_line,
                                            .done = on_end,
                                            .arg = volume};
    forget(volume);
    volume->stale = false;
    volume->restart_at = 0;
    volume->begun_at = uv_now(volume->backend->loop);
    volume->events = program_start(volume->backend->loop, &options);
    volume_utilities_look(volume);
}

static void on_loaded(void *arg, const struct command_fault *fault)
{
    struct volume *volume = arg;
    if (!volume->restart_at) /* The agent is shutting down, and no longer follows DRBD's events. */
        return;
    if (volume_module_look(volume)) {
        volume->restart_at = 0;
        volume_watch(volume);
    } else {
        backend_report_down(volume->backend, "%s", VOLUME_NO_MODULE);
        /* Tell VRRP that all resources are down. */
        for (size_t i = 0; i < volume->runtime_count; i++)
            volume_staleness_update(volume, &volume->runtimes[i],
                                    volume_node_of(volume, volume->runtimes[i].name));
        volume->restart_at = uv_now(volume->backend->loop) + AGAIN_MS;
    }
}

void volume_watch(struct volume *volume)
{
    if (atomic_load(&volume->ending))
        return;
    if (!has_resources(volume)) {
        volume_watch_end(volume);
        backend_report_up(volume->backend);
        return;
    }
    if (volume->events ||
        (volume->restart_at && uv_now(volume->backend->loop) < volume->restart_at))
        return;
    if (volume_module_look(volume)) {
        begin(volume);
        return;
    }
    const struct command_callbacks callbacks = {.done = on_loaded, .arg = volume};
    struct command_queue *commands = command_queue_new();
    volume->restart_at = UINT64_MAX;
    volume_module_load(commands);
    command_queue_run(&volume->runner, commands, &callbacks);
}

void volume_watch_end(struct volume *volume)
{
    program_cancel(volume->events);
    program_cancel(volume->count);
    program_cancel(volume->asking);
    volume->events = volume->count = volume->asking = NULL;
    volume->restart_at = 0;
    forget(volume);
    volume_refresh_wake(volume);
}

void volume_watch_anew(struct volume *volume)
{
    program_cancel(volume->events);
    begin(volume);
}

/* Reading statistics. */

static void on_count_line(void *arg, const char *line)
{
    struct volume *volume = arg;
    struct drbd_event event;
    char copy[EVENT_MAX + 1];
    snprintf(copy, sizeof(copy), "%s", line);
    uv_mutex_lock(&volume->lock);
    if (drbd_event_read(copy, &event))
        drbd_table_count(&volume->table, &event, clock_now());
    uv_mutex_unlock(&volume->lock);
}

static void on_counted(void *arg, const struct program_result *result)
{
    struct volume *volume = arg;
    volume->count = NULL;
    volume->count_failed = result->late;
}

static void count(struct volume *volume)
{
    char *arguments[] = {"drbdsetup", "events2", "--now", "--statistics", NULL};
    const struct program_options options = {.arguments = arguments,
                                            .output_max = EVENT_MAX,
                                            .limit_ms = COUNT_LIMIT_MS,
                                            .line = on_count_line,
                                            .done = on_counted,
                                            .arg = volume};
    volume->counted_at = uv_now(volume->backend->loop);
    volume->count = program_start(volume->backend->loop, &options);
}

static bool is_busy(const struct drbd_table *table)
{
    for (size_t i = 0; i < table->count; i++)
        for (size_t j = 0; j < table->resources[i].connection_count; j++)
            for (size_t k = 0; k < table->resources[i].connections[j].count; k++)
                if (drbd_is_syncing(table->resources[i].connections[j].devices[k].replication))
                    return true;
    return false;
}

/* Clear the alarm about a failed rollback once all affected resources are repaired. */
static void report_restored(struct volume *volume)
{
    for (size_t i = 0; i < volume->runtime_count; i++)
        if (volume->runtimes[i].not_undone)
            return;
    backend_report_restored(volume->backend);
}

/*
 * Return whether a signal has stopped a program. events2 is silent while nothing changes, so only
 * the process state reveals a SIGSTOP.
 */
static bool is_stopped(const struct program *program)
{
    return process_read(program_pid(program)).state == 'T';
}

void volume_tick(uv_timer_t *timer)
{
    struct volume *volume = timer->data;
    uint64_t age = uv_now(timer->loop) - volume->counted_at;
    report_restored(volume);
    if (!has_resources(volume)) {
        volume_watch(volume);
        return;
    }
    if (!volume->events || !is_stopped(volume->events)) {
        volume->ran_at = uv_now(timer->loop);
    } else if (uv_now(timer->loop) - volume->ran_at > STOPPED_MS) {
        program_cancel(volume->events);
        lose_events(volume, "was stopped by a signal");
    }
    bool silent = volume->events && !volume->table.complete &&
                  uv_now(timer->loop) - volume->begun_at > SILENT_MS;
    if (silent)
        backend_report_down(volume->backend, "'drbdsetup events2' says nothing: the state of "
                                             "volumes is not known. The agent starts it again.");
    if (volume->stale || silent) {
        program_cancel(volume->events);
        volume->events = NULL;
        volume->stale = false;
    }
    volume_watch(volume);
    if (!volume->table.complete) {
        volume_observe(volume, NULL);
        return;
    }
    report_tools(volume);
    if (!volume->count &&
        (age >= STALE_MS ||
         (age >= FRESH_MS && (is_busy(&volume->table) || atomic_exchange(&volume->wanted, false)))))
        count(volume);
    volume_reconcile_due(volume);
    volume_evaluate(volume, NULL);
    volume_negotiations_watch(volume);
    volume_resume_first_metadata(volume);
    volume_monitor(volume);
    volume_verifications_begin(volume);
}
