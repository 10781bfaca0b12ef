/*
 * Reconciles the kernel's DRBD state with the configuration and with operators' orders (such as
 * disconnect), in two steps:
 *
 * 1. A background job stops the use of every volume that is to be removed, and examines the disks
 * that are to be attached.
 * 2. A single `drbdadm adjust` does the rest for all resources. But adjust would also attach disks
 * that must stay detached, and connect peers that must stay disconnected. For a resource with such
 * disks or peers, the agent has `drbdadm -d` print its commands, and runs only the wanted ones.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/disk/user.h"
#include "backends/volume/drbd/script.h"
#include "backends/volume/owners.h"
#include "backends/volume/volume.h"

/* The retry interval for a resource whose settings could not be applied. */
#define AGAIN_MS 10000

/* A disk that may have to be attached: it is detached, or it replaces another disk. */
struct candidate {
    struct drbd_place place;
    struct volume_disk disk;
    bool barred; /* The disk stays detached without being examined. */
    /* The attach could hang, so the disk stays detached while this node is primary. */
    bool may_hang;
};

/* The work for one resource. */
struct task {
    const char *name;
    const struct lyd_node *node;
    unsigned order;
    bool may_be_paused;
    bool up;        /* The resource should be up. */
    bool releases;  /* A volume that is in use is to be removed or taken down. */
    struct use use; /* The argument for use_end(), which is called if `releases` is set. */
    struct candidate *candidates;
    size_t count;
    /* The output of 'drbdadm -d adjust' if some commands must be skipped, or else NULL. */
    char *script;
    char fault[VOLUME_FAULT_SIZE];
};

struct batch {
    struct volume_job job;        /* Must be first, for the cast from a job. */
    struct volume_owners *owners; /* The list of detached volumes, copied for the job's thread. */
    struct volume_waiter waiter;
    struct volume_callback callback;
    struct snapshot *running;
    bool broken_off; /* The batch was aborted before all commands had run. */
    size_t count;
    struct task tasks[];
};

void volume_drbdadm(struct volume *volume, struct command_queue *commands, const char *verb,
                    const char *option, const char *name)
{
    command_queue_add(commands, name,
                      ARGUMENTS("drbdadm", "-c", volume->file, verb, option ? option : name,
                                option ? name : NULL));
}

bool volume_is_to_be_up(const struct lyd_node *node, const struct volume_runtime *runtime)
{
    return leaf_flag(node, "enabled") && runtime->order.kind != VOLUME_ORDER_DOWN;
}

/* Planning. */

static void plan_disks(struct volume *volume, struct task *task, struct volume_runtime *runtime,
                       const struct drbd_resource *resource)
{
    task->candidates = xcalloc(runtime->disk_count, sizeof(*task->candidates));
    for (size_t i = 0; i < runtime->disk_count; i++) {
        struct volume_disk *disk = &runtime->disks[i];
        const struct drbd_device *device =
            resource ? drbd_device_find(resource, disk->number) : NULL;
        const struct drbd_place place =
            volume_disk_place(volume, volume_place_of(task->node, disk->number));
        if (disk->changed || (!device && volume->table.complete))
            disk->state = VOLUME_DISK_FINE;
        if (!place.disk || (!disk->changed && device && strcmp(device->disk, "Diskless") != 0))
            continue;
        struct candidate *candidate = &task->candidates[task->count++];
        *candidate = (struct candidate){.place = place, .disk = *disk};
        candidate->may_hang = volume_attach_may_hang(volume, resource, disk->number);
        candidate->barred = disk->state == VOLUME_DISK_LOST ||
                            !volume_disk_check_owner(volume, &place, &candidate->disk);
    }
}

static void plan(struct volume *volume, struct task *task, struct volume_runtime *runtime)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
    task->node = volume_node_of(volume, runtime->name);
    task->order = runtime->order.kind;
    task->may_be_paused = runtime->may_be_paused;
    task->up = volume_is_to_be_up(task->node, runtime);
    volume_use_of(volume, runtime, task->node, &task->use);
    if (task->up)
        plan_disks(volume, task, runtime, resource);
    if (task->up && volume->unwritten && !volume_file_put(volume, NULL))
        volume_fail(task->fault, "Cannot write %s: %s.", volume->file, strerror(errno));
    task->use.whole = !task->up;
    task->releases = !task->up && volume->table.complete &&
                     (task->use.primary || !ledger_is_empty(runtime->ledger));
    for (size_t i = 0; i < task->use.count; i++)
        task->releases = task->releases || (task->use.primary && task->use.volumes[i].leaves);
}

/* The preparation of each resource, which runs on the job's thread. */

static bool needs_job(const struct task *task)
{
    return !*task->fault &&
           (task->releases || task->count || (task->up && task->order == VOLUME_ORDER_DISCONNECT));
}

static void prepare(const struct batch *batch, struct task *task)
{
    struct command tool = {.hurry = &batch->job.volume->ending, .output_max = VOLUME_OUTPUT_MAX};
    bool partly = task->up && task->order == VOLUME_ORDER_DISCONNECT;
    if (task->releases && !use_end(&task->use)) {
        volume_fail(task->fault, "%s", task->use.fault);
        return;
    }
    for (size_t i = 0; i < task->count; i++) {
        struct candidate *candidate = &task->candidates[i];
        if (!candidate->barred)
            volume_disk_survey(batch->owners, &candidate->place, &candidate->disk);
        if (candidate->may_hang && candidate->disk.state == VOLUME_DISK_FINE) {
            candidate->disk.state = VOLUME_DISK_MISSING;
            snprintf(candidate->disk.why, sizeof(candidate->disk.why),
                     VOLUME_ATTACH_MAY_HANG " The agent attaches it when this node is secondary.");
        }
        partly = partly || candidate->disk.state != VOLUME_DISK_FINE;
    }
    if (partly && !volume_tool_run(&tool, ARGUMENTS("drbdadm", "-d", "-c", batch->job.volume->file,
                                                    "adjust", task->name)))
        volume_fail(task->fault, "%s", tool.text);
    task->script = tool.output;
}

static void run_job(struct volume_job *job)
{
    struct batch *batch = (struct batch *)job;
    for (size_t i = 0; i < batch->count; i++)
        if (needs_job(&batch->tasks[i]))
            prepare(batch, &batch->tasks[i]);
}

/* Queueing the drbdadm and drbdsetup commands. */

static bool is_left_out(const struct task *task, char *const *arguments)
{
    const bool meta = !strcmp(arguments[0], "drbdmeta");
    const char *minor = meta ? arguments[1] : arguments[2];
    if (!meta && !strcmp(arguments[1], "connect"))
        return task->order == VOLUME_ORDER_DISCONNECT;
    if (!meta && strcmp(arguments[1], "attach") != 0 && strcmp(arguments[1], "check-resize") != 0)
        return false;
    for (size_t i = 0; i < task->count; i++)
        if (!strcmp(task->candidates[i].place.minor, minor))
            return task->candidates[i].disk.state != VOLUME_DISK_FINE;
    return false;
}

/*
 * Queue one of the commands that `drbdadm -d adjust` has printed. Resources and devices are created
 * through drbdadm instead of drbdsetup, because drbdadm records their configuration file in
 * /run/drbd. The kernel calls drbdadm before each synchronisation, and drops the peer if drbdadm
 * cannot find that file.
 */
static void add_line(struct volume *volume, const struct task *task, char *const *arguments,
                     struct command_queue *commands)
{
    if (!strcmp(arguments[1], "new-resource") || !strcmp(arguments[1], "new-minor")) {
        char target[DRBD_NAME_SIZE + 8];
        const char *number =
            !strcmp(arguments[1], "new-minor") && arguments[3] ? arguments[4] : NULL;
        snprintf(target, sizeof(target), "%s%s%s", task->name, number ? "/" : "",
                 number ? number : "");
        command_queue_add(commands, task->name,
                          ARGUMENTS("drbdadm", "-c", volume->file, arguments[1], target));
    } else if (!is_left_out(task, arguments)) {
        command_queue_add(commands, task->name, (const char *const *)arguments);
    }
}

static void add_script(struct volume *volume, struct task *task, struct command_queue *commands)
{
    struct drbd_script script;
    if (!drbd_script_read(task->script, &script))
        volume_fail(task->fault, "What 'drbdadm -d adjust' prints is not understood.");
    for (size_t i = 0; i < script.count; i++)
        add_line(volume, task, script.commands[i], commands);
    drbd_script_free(&script);
}

/*
 * Return whether the peers must reconnect. DRBD 8.4 gives a diskless device its size only when the
 * nodes connect. If such a device gets a new minor while they are connected, it has the size 0 and
 * cannot be mounted.
 */
static bool needs_reconnect(const struct volume *volume, const struct task *task,
                            const struct drbd_resource *resource)
{
    if (volume->version != DRBD_8_4 || task->order == VOLUME_ORDER_DISCONNECT || !resource ||
        drbd_is_primary(resource) || !resource->connection_count ||
        !drbd_is_connected(resource->connections))
        return false;
    for (size_t i = 0; i < task->count; i++) {
        const struct volume_disk *disk = &task->candidates[i].disk;
        const struct drbd_device *device = drbd_device_find(resource, disk->number);
        if (device && disk->state != VOLUME_DISK_FINE &&
            device->minor != leaf_number(volume_place_of(task->node, disk->number), "minor"))
            return true;
    }
    return false;
}

/*
 * Queue the command that disconnects the peers. On a DRBD 8.4 primary, set a fencing policy while
 * the command runs. DRBD then marks the peer's data as outdated, even if no agent runs on the peer.
 */
static void add_disconnect(struct volume *volume, const struct task *task,
                           const struct drbd_resource *resource, struct command_queue *commands)
{
    const bool outdates =
        volume->version == DRBD_8_4 && drbd_is_primary(resource) && !volume_fences(task->node);
    bool disconnected = true;
    for (size_t i = 0; resource && i < resource->connection_count; i++)
        disconnected = disconnected && !strcmp(resource->connections[i].state, "StandAlone");
    if (disconnected)
        return;
    const bool connected = drbd_is_connected(resource->connections);
    if (outdates && connected) {
        volume_drbdadm(volume, commands, "disk-options", "--fencing=resource-only", task->name);
        command_queue_allow_failure(commands);
    }
    volume_drbdadm(volume, commands, "disconnect", NULL, task->name);
    if (outdates && connected) {
        volume_drbdadm(volume, commands, "disk-options", "--fencing=dont-care", task->name);
        command_queue_allow_failure(commands);
    }
}

/*
 * Queue pause-sync or resume-sync if necessary. While a connection is StandAlone, DRBD remembers a
 * pause but does not report it. DRBD also refuses to pause or resume twice. So the command is
 * allowed to fail while no peer is connected.
 */
static void add_pause(struct volume *volume, const struct task *task,
                      const struct drbd_resource *resource, struct command_queue *commands)
{
    const bool pauses = task->order == VOLUME_ORDER_PAUSE_SYNC;
    bool shown = false, paused = false;
    for (size_t i = 0; resource && i < resource->connection_count; i++)
        for (size_t j = 0; j < resource->connections[i].count; j++) {
            shown = shown || drbd_is_connected(&resource->connections[i]);
            paused = paused || resource->connections[i].devices[j].suspended & DRBD_USER;
        }
    if (pauses == paused && (shown || !task->may_be_paused))
        return;
    volume_drbdadm(volume, commands, pauses ? "pause-sync" : "resume-sync", NULL, task->name);
    if (!shown)
        command_queue_allow_failure(commands);
}

/*
 * Set the disk options again after an attach. DRBD 8.4 adopts the sync settings of a peer that
 * connects, and this node has sent the default settings while it had no disk. Setting the options
 * again sends the configured values.
 */
static void add_options(struct volume *volume, const struct task *task,
                        const struct drbd_resource *resource, struct command_queue *commands)
{
    char target[DRBD_NAME_SIZE + 8];
    for (size_t i = 0; resource && volume->version == DRBD_8_4 && i < task->count; i++) {
        if (task->candidates[i].disk.state != VOLUME_DISK_FINE)
            continue;
        snprintf(target, sizeof(target), "%s/%u", task->name, task->candidates[i].disk.number);
        volume_drbdadm(volume, commands, "disk-options", NULL, target);
        command_queue_allow_failure(commands);
    }
}

/*
 * Return whether the configuration file that drbdadm has recorded for a resource differs from the
 * agent's. That is the case for a resource that was set up before the agent managed it.
 */
static bool is_of_other_file(const struct volume *volume, const struct drbd_resource *resource)
{
    char link[64], file[PATH_MAX];
    if (!resource || !resource->device_count)
        return false;
    snprintf(link, sizeof(link), "/run/drbd/drbd-minor-%u.conf", resource->devices->minor);
    const ssize_t length = readlink(link, file, sizeof(file) - 1);
    file[length > 0 ? length : 0] = 0;
    return strcmp(file, volume->file) != 0;
}

/*
 * Remove and forget the peers that have left the configuration. adjust alone would remove the
 * connection, but leave the peer's bitmap slot in use.
 */
static void add_departures(const struct task *task, const struct drbd_resource *resource,
                           struct command_queue *commands)
{
    char id[16];
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *link = &resource->connections[i];
        snprintf(id, sizeof(id), "%u", link->peer);
        bool stays = false;
        /* A node without a node-id may be this peer under another name. */
        CHILDREN(task->node, "node", node)
            stays = stays || leaf_is(node, "name", link->name) || leaf_is(node, "node-id", id) ||
                    !child_node(node, "node-id");
        if (stays)
            continue;
        command_queue_add(commands, task->name, ARGUMENTS("drbdsetup", "del-peer", task->name, id));
        command_queue_add(commands, task->name,
                          ARGUMENTS("drbdsetup", "forget-peer", task->name, id));
    }
}

static void add_commands(struct batch *batch, struct task *task, struct command_queue *commands)
{
    struct volume *volume = batch->job.volume;
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, task->name);
    if (!task->up) {
        if (resource || (!volume->table.complete && volume->version))
            command_queue_add(commands, task->name, ARGUMENTS("drbdsetup", "down", task->name));
        return;
    }
    if (task->order == VOLUME_ORDER_DISCONNECT)
        add_disconnect(volume, task, resource, commands);
    if (resource && volume->version == DRBD_9)
        add_departures(task, resource, commands);
    if (task->script)
        add_script(volume, task, commands);
    else
        command_queue_join(commands, task->name,
                           ARGUMENTS("drbdadm", "-v", "-c", volume->file, "adjust"));
    if (needs_reconnect(volume, task, resource)) {
        volume_drbdadm(volume, commands, "disconnect", NULL, task->name);
        volume_drbdadm(volume, commands, "connect", NULL, task->name);
    }
    if (is_of_other_file(volume, resource)) { /* Have drbdadm record our file; see add_line(). */
        volume_drbdadm(volume, commands, "new-resource", NULL, task->name);
        command_queue_allow_failure(commands);
        volume_drbdadm(volume, commands, "new-minor", NULL, task->name);
        command_queue_allow_failure(commands);
    }
    add_options(volume, task, resource, commands);
    add_pause(volume, task, resource, commands);
}

/* Finishing the batch. */

static void conclude(struct volume *volume, const struct task *task, bool done)
{
    struct volume_runtime *runtime = volume_runtime_find(volume, task->name);
    if (!runtime)
        return;
    runtime->needs_reconcile = runtime->pending = !done;
    runtime->reconcile_again = done ? 0 : uv_now(volume->backend->loop) + AGAIN_MS;
    runtime->may_be_paused = runtime->may_be_paused && !done;
    runtime->settled = runtime->settled && !task->releases;
    for (size_t i = 0; i < runtime->disk_count; i++) {
        runtime->disks[i].changed = runtime->disks[i].changed && !done;
        runtime->disks[i].required = false;
    }
    if (done || *task->fault)
        volume_runtime_set_fault(volume, runtime, VOLUME_FAULT_SETTINGS, done ? NULL : task->fault);
    if (done && !runtime->configured)
        volume_runtime_drop(volume, runtime);
}

static void on_fresh(struct volume_waiter *waiter)
{
    struct batch *batch = (struct batch *)((char *)waiter - offsetof(struct batch, waiter));
    struct volume *volume = batch->job.volume;
    const struct task *first = NULL;
    bool rewrites = false;
    for (size_t i = 0; i < batch->count; i++) {
        const struct task *task = &batch->tasks[i];
        const struct volume_runtime *runtime = volume_runtime_find(volume, task->name);
        const bool done = !*task->fault && !batch->broken_off;
        first = first || !*task->fault ? first : task;
        rewrites = rewrites || (runtime && runtime->pending == done);
        conclude(volume, task, done);
    }
    if (rewrites)
        volume_file_put(volume, NULL);
    batch->callback.done(batch->callback.arg, first ? first->name : NULL,
                         first ? first->fault : NULL);
    for (size_t i = 0; i < batch->count; i++) {
        free(batch->tasks[i].use.volumes);
        free(batch->tasks[i].candidates);
        free(batch->tasks[i].script);
    }
    snapshot_unref(batch->running);
    free(batch->owners);
    free(batch);
}

/*
 * Store a command's error text in `task->fault`, and add details that DRBD omits: what is using a
 * busy disk, or which algorithm an error number of enum drbd_ret_code (linux/drbd.h) refers to.
 */
static void explain_failure(struct task *task, const char *text)
{
    static const struct {
        const char *missing, *no_digest, *leaf;
    } codes[] = {{"(120)", "(121)", "cram-hmac-alg"},
                 {"(141)", "(142)", "data-integrity-alg"},
                 {"(144)", "(145)", "csums-alg"},
                 {"(146)", "(147)", "verify-alg"}};
    volume_fail(task->fault, "%s", text);
    if (strstr(text, "(162)"))
        volume_fail(
            task->fault,
            "%s. If a node was added, the metadata may have no free bitmap slot; 'dmesg' "
            "tells. Make them anew by create-metadata with max-peers, on one node at a time.",
            text);
    for (size_t i = 0; strstr(text, strerror(EBUSY)) && i < task->count; i++) {
        char user[DISK_USER_SIZE];
        struct stat status;
        const char *disk = task->candidates[i].place.disk;
        if (strstr(text, disk) && !stat(disk, &status) && disk_find_user(status.st_rdev, user))
            volume_fail(task->fault, "%s is in use: %s. End that first.", disk, user);
    }
    for (size_t i = 0; i < COUNT(codes); i++) {
        const char *value = leaf_value(child_node(task->node, "net-options"), codes[i].leaf);
        if (value && (strstr(text, codes[i].missing) || strstr(text, codes[i].no_digest)))
            volume_fail(task->fault,
                        "The %s %s is not known in the kernel as a digest. /proc/crypto lists "
                        "those that are loaded.",
                        codes[i].leaf, value);
    }
}

/*
 * Record a command's failure for the resource that `fault->subject` names, and return whether to
 * run the remaining commands. A failure with an empty subject applies to all resources.
 */
static bool on_failed(void *arg, const struct command_fault *fault)
{
    struct batch *batch = arg;
    for (size_t i = 0; i < batch->count; i++) {
        struct task *task = &batch->tasks[i];
        if (!*task->fault && (!*fault->subject || !strcmp(task->name, fault->subject)))
            explain_failure(task, fault->missing ? VOLUME_NO_TOOLS : fault->text);
    }
    return !batch->callback.stops && !fault->missing;
}

static void on_done(void *arg, const struct command_fault *fault)
{
    struct batch *batch = arg;
    if (fault)
        on_failed(batch, fault);
    batch->broken_off = batch->broken_off || fault;
    volume_refresh(batch->job.volume, &batch->waiter);
}

static void note_disks(struct volume *volume, const struct task *task)
{
    const struct volume_runtime *runtime = volume_runtime_find(volume, task->name);
    for (size_t i = 0; runtime && i < task->count; i++) {
        const struct volume_disk *found = &task->candidates[i].disk;
        struct volume_disk *disk = volume_disk_find(runtime, found->number);
        disk->state = found->state;
        disk->found_uuid = found->found_uuid;
        memcpy(disk->why, found->why, sizeof(disk->why));
        state_file_changed(volume->stored_state);
    }
}

static void on_prepared(struct volume_job *job)
{
    struct batch *batch = (struct batch *)job;
    const struct command_callbacks callbacks = {.failed = on_failed, .done = on_done, .arg = batch};
    struct command_queue *commands = command_queue_new();
    for (size_t i = 0; i < batch->count; i++) {
        struct task *task = &batch->tasks[i];
        if (!job->ran && needs_job(task))
            volume_fail(task->fault, VOLUME_NOT_RUN);
        note_disks(job->volume, task);
        batch->broken_off = batch->broken_off || (*task->fault && batch->callback.stops);
    }
    for (size_t i = 0; !batch->broken_off && i < batch->count; i++)
        if (!*batch->tasks[i].fault)
            add_commands(batch, &batch->tasks[i], commands);
    command_queue_run(&job->volume->runner, commands, &callbacks);
}

/*
 * Allocate a batch with one task for each resource that `turn` has locked. The names are copied to
 * the end of the batch, because the final callback may release the lock and free its names.
 */
static struct batch *new_batch(const struct volume_turn *turn)
{
    const size_t tasks = sizeof(struct batch) + turn->count * sizeof(struct task);
    struct batch *batch = xcalloc(1, tasks + turn->count * sizeof(*turn->names));
    for (size_t i = 0; i < turn->count; i++)
        if (volume_runtime_find(turn->volume, turn->names[i]))
            batch->tasks[batch->count++].name =
                memcpy((char *)batch + tasks + i * DRBD_NAME_SIZE, turn->names[i], DRBD_NAME_SIZE);
    return batch;
}

void volume_reconcile(struct volume_turn *turn, const struct volume_callback *callback)
{
    struct volume *volume = turn->volume;
    struct batch *batch = new_batch(turn);
    bool job = false;
    batch->job = (struct volume_job){.run = run_job, .done = on_prepared, .volume = volume};
    batch->waiter.fresh = on_fresh;
    batch->callback = *callback;
    batch->running = snapshot_ref(volume->running);
    for (size_t i = 0; i < batch->count; i++) {
        plan(volume, &batch->tasks[i], volume_runtime_find(volume, batch->tasks[i].name));
        job = job || needs_job(&batch->tasks[i]);
    }
    batch->owners = job ? volume_owners_copy(volume) : NULL;
    if (job)
        volume_job_start(volume, &batch->job);
    else
        on_prepared(&batch->job);
}

/*
 * Reconciling in the background: after the agent's start, when an operator's order expires, and to
 * retry after a failure.
 */

static void catch_up(void *arg)
{
    const struct volume_callback callback = {.done = volume_turn_free, .arg = arg};
    const struct volume_turn *turn = arg;
    if (turn->volume->table.complete)
        volume_reconcile(arg, &callback);
    else
        volume_turn_free(arg, NULL, NULL);
}

static bool has_got_disk(struct volume *volume, const struct volume_runtime *runtime)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
    for (size_t i = 0; resource && runtime->configured && i < runtime->disk_count; i++) {
        if (runtime->disks[i].state != VOLUME_DISK_MISSING ||
            volume_attach_may_hang(volume, resource, runtime->disks[i].number))
            continue;
        const struct drbd_place place =
            volume_disk_place(volume, volume_place_of(volume_node_of(volume, runtime->name),
                                                      runtime->disks[i].number));
        if (place.disk && !access(place.disk, F_OK) && (!place.meta || !access(place.meta, F_OK)))
            return true;
    }
    return false;
}

void volume_reconcile_due(struct volume *volume)
{
    struct volume_turn *turn = NULL;
    for (size_t i = 0; volume->table.complete && i < volume->runtime_count; i++) {
        const struct volume_runtime *runtime = &volume->runtimes[i];
        if ((!runtime->needs_reconcile && !has_got_disk(volume, runtime)) ||
            uv_now(volume->backend->loop) < runtime->reconcile_again ||
            volume_is_busy(volume, runtime->name))
            continue;
        if (!turn)
            turn = xcalloc(1, sizeof(*turn));
        volume_turn_add(turn, runtime->name);
    }
    if (turn)
        volume_turn_take(volume, turn, catch_up, turn);
}
