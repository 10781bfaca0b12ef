/*
 * Polls for state that DRBD has no events for: whether services run or could start, how full file
 * systems are, and whether a disk holds data. One background job does all the checks that are due.
 * A result is discarded if other work has locked the DRBD resource (turn.h) during the check.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/volume/use/services.h"
#include "backends/volume/volume.h"
#include "base/array.h"

#define EVERY_MS 5000

/* A service that was restarted after a failure must be this old when it passes its check. */
#define TRIAL_MS 3000

/*
 * The dd block size, which is how much is read from the start of a disk. Every file system and
 * partition table writes something within these first 128 KiB.
 */
#define HEAD "bs=128K"

enum kind { LOOK_SERVICE, LOOK_FAILED, LOOK_STANDBY, LOOK_FULLNESS, LOOK_DATA };

/* One pending check of a service, a mount point or a disk, and its result. */
struct look {
    enum kind kind;
    char resource[DRBD_NAME_SIZE];
    unsigned turns;
    /* The volume's number, or the service's index among the resource's recorded services. */
    unsigned number;
    char path[256];                 /* The mount point, or the disk. */
    struct ledger_service *service; /* A copy of the service's record, which this struct owns. */
    const struct lyd_node *node;    /* For LOOK_STANDBY, the service's configuration. */
    /*
     * The result, whose meaning depends on `kind`. LOOK_SERVICE: the service has ended.
     * LOOK_FAILED: the failed service runs again. LOOK_STANDBY: the service runs on a secondary.
     * LOOK_FULLNESS: `percent` is valid. LOOK_DATA: the disk holds data.
     */
    bool found;
    unsigned percent;
};

struct monitor {
    struct volume_job job; /* Must be first, for the cast from a job. */
    /* A reference to the configuration, which keeps the `node` pointers in `looks` valid. */
    struct snapshot *running;
    struct look *looks;
    size_t count, room;
};

/* The checks themselves, which run on the job's thread. */

static void look_for_data(struct look *look, const atomic_bool *hurry)
{
    char input[sizeof(look->path) + 8];
    struct command tool = {
        .hurry = hurry, .limit_ms = COMMAND_QUICK_MS, .output_max = VOLUME_OUTPUT_MAX};
    snprintf(input, sizeof(input), "if=%s", look->path);
    /* Use direct I/O, because DRBD's writes bypass the disk's page cache. */
    if (volume_tool_run(&tool, ARGUMENTS("dd", input, HEAD, "count=1", "iflag=direct")))
        for (size_t i = 0; !look->found && i < tool.size; i++)
            look->found = tool.output[i];
    free(tool.output);
}

/*
 * Parse a line of stat's output, and compute the usage as df(1) does: blocks reserved for root do
 * not count as free.
 */
static void take_fullness(struct monitor *monitor, const char *line)
{
    uint64_t all, unused, available;
    int at = 0;
    if (sscanf(line, "%" SCNu64 " %" SCNu64 " %" SCNu64 " %n", &all, &unused, &available, &at) != 3)
        return;
    for (size_t i = 0; i < monitor->count; i++) {
        struct look *look = &monitor->looks[i];
        if (look->kind != LOOK_FULLNESS || strcmp(look->path, line + at) != 0 || all <= unused)
            continue;
        look->found = true;
        look->percent = (unsigned)((all - unused) * 100 / (all - unused + available));
    }
}

static void look_at_fullness(struct monitor *monitor, const atomic_bool *hurry)
{
    struct command tool = {.hurry = hurry,
                           .limit_ms = COMMAND_QUICK_MS,
                           .outside = true,
                           .output_max = VOLUME_OUTPUT_MAX};
    char *rest = NULL;
    for (size_t i = 0; i < monitor->count; i++) {
        if (monitor->looks[i].kind != LOOK_FULLNESS)
            continue;
        if (!tool.arguments.count)
            command_add(&tool, "stat", "--file-system", "--format=%b %f %a %n");
        command_add(&tool, monitor->looks[i].path);
    }
    if (tool.arguments.count)
        volume_tool_run(&tool, NULL);
    for (char *line = tool.output ? strtok_r(tool.output, "\n", &rest) : NULL; line;
         line = strtok_r(NULL, "\n", &rest))
        take_fullness(monitor, line);
    free(tool.output);
}

static void run(struct volume_job *job)
{
    struct monitor *monitor = (struct monitor *)job;
    const atomic_bool *hurry = &job->volume->ending;
    look_at_fullness(monitor, hurry);
    for (size_t i = 0; i < monitor->count; i++) {
        struct look *look = &monitor->looks[i];
        if (look->kind == LOOK_SERVICE)
            look->found = service_has_ended(look->service, hurry, look->service->fault);
        else if (look->kind == LOOK_FAILED)
            look->found = service_runs(look->service, hurry);
        else if (look->kind == LOOK_STANDBY)
            look->found = service_check_standby(look->node, hurry, look->service->fault);
        else if (look->kind == LOOK_DATA)
            look_for_data(look, hurry);
    }
}

/* Applying the results of the checks, on the core thread. */

static void take(struct volume *volume, struct look *look)
{
    struct volume_runtime *runtime = volume_runtime_find(volume, look->resource);
    struct volume_disk *disk = runtime ? volume_disk_find(runtime, look->number) : NULL;
    /*
     * On a secondary, record why a service could not start here. If several could not, keep the
     * reason of the first.
     */
    if (runtime && look->kind == LOOK_STANDBY && !atomic_load(&volume->ending) &&
        (!look->number || !*runtime->service_lack))
        memcpy(runtime->service_lack, look->service->fault, sizeof(runtime->service_lack));
    if (!runtime || !look->found)
        return;
    if (runtime->turns != look->turns || volume_is_busy(volume, runtime->name)) {
        if (disk && look->kind == LOOK_DATA)
            disk->probe = true;
    } else if (look->kind == LOOK_SERVICE && look->number < runtime->ledger->service_count) {
        look->service->state = SERVICE_FAILED;
        ledger_service_put(runtime->ledger, look->number, look->service);
        volume_service_failed(volume, runtime, look->service->fault);
        /* A cluster manager's restart has its own trial, in services_confirm(). */
        volume_set_on_trial(volume, runtime,
                            !volume_is_clustered(volume_node_of(volume, runtime->name)));
    } else if (look->kind == LOOK_FAILED && look->number < runtime->ledger->service_count) {
        log_notice(AREA_VOLUME, "%s: service %s runs again", runtime->name, look->service->name);
        look->service->state = SERVICE_RUNNING;
        ledger_service_put(runtime->ledger, look->number, look->service);
        runtime->move_again = 0;
    } else if (look->kind == LOOK_STANDBY &&
               !drbd_is_primary(drbd_resource_find(&volume->table, runtime->name))) {
        log_warning(AREA_VOLUME, "%s: the unit %s runs without its volume, and is stopped",
                    runtime->name, look->service->unit);
        look->service->state = SERVICE_RUNNING; /* volume_roles_follow() then stops the unit. */
        ledger_service_put(runtime->ledger, runtime->ledger->service_count, look->service);
    } else if (look->kind == LOOK_FULLNESS && disk) {
        /* At least 1, because 0 means "not measured". */
        disk->percent = look->percent ? look->percent : 1;
    } else if (look->kind == LOOK_DATA && disk) {
        disk->used = true;
        state_file_changed(volume->stored_state);
    }
}

/* End a resource's trial if its services have passed. A failed one has cleared `settled`. */
static void end_trial(struct volume *volume, const struct look *look)
{
    struct volume_runtime *runtime = volume_runtime_find(volume, look->resource);
    if (look->kind == LOOK_SERVICE && runtime && runtime->settled &&
        runtime->turns == look->turns && volume->monitored_at >= runtime->moved_at + TRIAL_MS)
        volume_set_on_trial(volume, runtime, false);
}

static void on_done(struct volume_job *job)
{
    struct monitor *monitor = (struct monitor *)job;
    for (size_t i = 0; i < monitor->count; i++)
        take(job->volume, &monitor->looks[i]);
    for (size_t i = 0; i < monitor->count; i++) {
        end_trial(job->volume, &monitor->looks[i]);
        free(monitor->looks[i].service);
    }
    job->volume->monitoring = false;
    volume_evaluate(job->volume, NULL);
    snapshot_unref(monitor->running);
    free(monitor->looks);
    free(monitor);
}

/* Collecting the checks that are due. */

static struct look *add(struct monitor *monitor, enum kind kind,
                        const struct volume_runtime *runtime, unsigned number, const char *path)
{
    array_grow(&monitor->looks, monitor->count, &monitor->room, sizeof(*monitor->looks));
    struct look *look = &monitor->looks[monitor->count++];
    *look = (struct look){.kind = kind, .turns = runtime->turns, .number = number};
    memcpy(look->resource, runtime->name, sizeof(look->resource));
    snprintf(look->path, sizeof(look->path), "%s", path);
    return look;
}

static struct look *add_service(struct monitor *monitor, enum kind kind,
                                const struct volume_runtime *runtime, unsigned index,
                                const struct ledger_service *service)
{
    struct look *look = add(monitor, kind, runtime, index, "");

    look->service = xmemdup(service, sizeof(*service));
    return look;
}

/*
 * Add the checks of a resource's services. A secondary is checked too, because a boot or a package
 * upgrade may start a service's systemd unit there. That unit would write into the folder
 * underneath the unmounted mount point, and would keep doing so after the next takeover.
 */
static void add_services(struct monitor *monitor, struct volume_runtime *runtime,
                         const struct lyd_node *resource, bool primary)
{
    struct ledger_service other;
    for (unsigned i = 0; i < runtime->ledger->service_count; i++) {
        const struct ledger_service *service = &runtime->ledger->services[i];
        if (service->state == SERVICE_RUNNING && ledger_service_has_check(service))
            add_service(monitor, LOOK_SERVICE, runtime, i, service);
        /* The agent does not restart this one, but an operator may. */
        else if (service->state == SERVICE_FAILED && primary && volume_is_clustered(resource))
            add_service(monitor, LOOK_FAILED, runtime, i, service);
    }
    unsigned count = 0;
    EACH_OWN_SERVICE(!primary && ledger_is_empty(runtime->ledger) ? resource : NULL, node) {
        ledger_service_read(node, &other);
        add_service(monitor, LOOK_STANDBY, runtime, count++, &other)->node = node;
    }
    if (!count)
        *runtime->service_lack = 0;
}

/*
 * Add the checks of a resource's volumes. A disk is checked for data only in two cases: if the disk
 * has external metadata, and so could be swapped unnoticed, or if the agent may create a file
 * system on it.
 */
static void add_volumes(struct monitor *monitor, struct volume *volume,
                        struct volume_runtime *runtime, const struct drbd_resource *resource,
                        bool regular)
{
    const struct lyd_node *node = volume_node_of(volume, runtime->name);
    for (size_t i = 0; i < runtime->disk_count; i++) {
        struct volume_disk *disk = &runtime->disks[i];
        const struct drbd_device *device = drbd_device_find(resource, disk->number);
        const struct ledger_mount *mount =
            device ? ledger_mount_find(runtime->ledger, device->minor) : NULL;
        if (mount && regular)
            add(monitor, LOOK_FULLNESS, runtime, disk->number, mount->point);
        if (!device || disk->used || !disk->noted ||
            (!disk->probe && disk->written == device->written) ||
            !strcmp(device->disk, "Inconsistent"))
            continue;
        const struct lyd_node *place = volume_place_of(node, disk->number);
        const struct drbd_place where = volume_disk_place(volume, place);
        disk->probe = false;
        disk->written = device->written;
        if (where.disk && (where.meta || child_node(place, "file-system")))
            add(monitor, LOOK_DATA, runtime, disk->number, where.disk);
    }
}

void volume_monitor(struct volume *volume)
{
    const uint64_t now = uv_now(volume->backend->loop);
    const bool regular = now - volume->monitored_at >= EVERY_MS;

    if (volume->monitoring)
        return;
    struct monitor *monitor = xcalloc(1, sizeof(*monitor));
    for (size_t i = 0; i < volume->runtime_count; i++) {
        struct volume_runtime *runtime = &volume->runtimes[i];
        const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
        if (!runtime->configured || !resource || volume_is_busy(volume, runtime->name))
            continue;
        if (regular)
            add_services(monitor, runtime, volume_node_of(volume, runtime->name),
                         drbd_is_primary(resource));
        add_volumes(monitor, volume, runtime, resource, regular);
    }
    volume->monitored_at = regular ? now : volume->monitored_at;
    volume->monitoring = monitor->count;
    monitor->job = (struct volume_job){.run = run, .done = on_done};
    if (!monitor->count) {
        free(monitor);
        return;
    }
    monitor->running = snapshot_ref(volume->running);
    volume_job_start(volume, &monitor->job);
}
