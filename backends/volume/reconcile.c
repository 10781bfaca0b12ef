/*
 * Bring the kernel's DRBD to what is configured and ordered, in two steps:
 *
 * 1. A job takes out of use what is to go, and looks at the disks that are to be attached.
 * 2. One `drbdadm adjust` does the rest for all resources. It would also attach disks and connect
 *    peers that are to stay apart; for such a resource, the agent asks it for its commands and runs
 *    the others.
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
#include "backends/volume/volume.h"

/* Until a resource that DRBD has refused is tried again. */
#define AGAIN_MS 10000

/* A disk that is not attached, or that is to be exchanged. */
struct candidate {
    struct drbd_place place;
    struct volume_disk disk;
};

/* What is to be done for one resource. */
struct chore {
    const char *name;
    const struct lyd_node *node;
    unsigned order;
    bool may_be_paused;
    bool up;        /* it is to be */
    bool releases;  /* something of it is in use, and is to go */
    struct use use; /* for that */
    struct candidate *candidates;
    size_t count;
    char *script; /* the commands of 'adjust', where some are left out; else NULL */
    char fault[VOLUME_FAULT_SIZE];
};

struct obeying {
    struct volume_job job; /* first */
    struct volume_waiter waiter;
    struct volume_asker asker;
    struct snapshot *running;
    char file[PATH_MAX];
    bool broken_off; /* commands were left that have not run */
    size_t count;
    struct chore chores[];
};

void volume_drbdadm(struct volume *volume, struct command_queue *commands, const char *verb,
                    const char *option, const char *name)
{
    char file[PATH_MAX];
    snprintf(file, sizeof(file), "%s/" VOLUME_FILE, volume->folder);
    command_queue_add(
        commands, name,
        ARGUMENTS("drbdadm", "-c", file, verb, option ? option : name, option ? name : NULL));
}

bool volume_is_to_be_up(const struct lyd_node *node, const struct volume_item *item)
{
    return leaf_flag(node, "enabled") && item->order.kind != VOLUME_ORDER_DOWN;
}

/* Planning. */

static bool plan_disks(struct volume *volume, struct chore *chore, struct volume_item *item,
                       const struct drbd_resource *resource)
{
    chore->candidates = calloc(item->disk_count + 1, sizeof(*chore->candidates));
    for (size_t i = 0; chore->candidates && i < item->disk_count; i++) {
        struct volume_disk *disk = &item->disks[i];
        const struct drbd_device *device =
            resource ? drbd_device_find(resource, disk->number) : NULL;
        const struct drbd_place place =
            volume_disk_place(volume, volume_place_of(chore->node, disk->number));
        if (disk->changed || (!device && volume->table.complete))
            disk->state = VOLUME_DISK_FINE;
        if (place.disk && (disk->changed || !device || !strcmp(device->disk, "Diskless")))
            chore->candidates[chore->count++] = (struct candidate){place, *disk};
    }
    return chore->candidates;
}

static void plan(struct volume *volume, struct chore *chore, struct volume_item *item)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, item->name);
    chore->node = volume_node_of(volume, item->name);
    chore->order = item->order.kind;
    chore->may_be_paused = item->may_be_paused;
    chore->up = volume_is_to_be_up(chore->node, item);
    if (!volume_use_of(volume, item, chore->node, &chore->use) ||
        (chore->up && !plan_disks(volume, chore, item, resource)))
        volume_fail(chore->fault, "The agent has no memory.");
    if (chore->up && volume->unwritten && !volume_file_put(volume, NULL))
        volume_fail(chore->fault, "Cannot write %s/" VOLUME_FILE ": %s.", volume->folder,
                    strerror(errno));
    chore->use.whole = !chore->up;
    chore->releases =
        !chore->up && volume->table.complete && (chore->use.primary || !duty_is_empty(item->duty));
    for (size_t i = 0; i < chore->use.count; i++)
        chore->releases = chore->releases || (chore->use.primary && chore->use.volumes[i].leaves);
}

/* The job. */

static bool needs_job(const struct chore *chore)
{
    return !*chore->fault && (chore->releases || chore->count ||
                              (chore->up && chore->order == VOLUME_ORDER_DISCONNECT));
}

static void prepare(const struct obeying *obeying, struct chore *chore)
{
    struct command tool = {.hurry = &obeying->job.volume->ending, .output_max = VOLUME_OUTPUT_MAX};
    bool partly = chore->up && chore->order == VOLUME_ORDER_DISCONNECT;
    if (chore->releases && !use_end(&chore->use)) {
        volume_fail(chore->fault, "%s", chore->use.fault);
        return;
    }
    for (size_t i = 0; i < chore->count; i++) {
        struct candidate *candidate = &chore->candidates[i];
        if (candidate->disk.state != VOLUME_DISK_LOST)
            volume_disk_survey(&candidate->place, &candidate->disk);
        partly = partly || candidate->disk.state != VOLUME_DISK_FINE;
    }
    if (partly && !volume_tool_run(&tool, ARGUMENTS("drbdadm", "-d", "-c", obeying->file, "adjust",
                                                    chore->name)))
        volume_fail(chore->fault, "%s", tool.text);
    chore->script = tool.output;
}

static void run_job(struct volume_job *job)
{
    struct obeying *obeying = (struct obeying *)job;
    for (size_t i = 0; i < obeying->count; i++)
        if (needs_job(&obeying->chores[i]))
            prepare(obeying, &obeying->chores[i]);
}

/* The commands. */

static bool is_left_out(const struct chore *chore, char *const *words)
{
    const bool meta = !strcmp(words[0], "drbdmeta");
    const char *minor = meta ? words[1] : words[2];
    if (!meta && !strcmp(words[1], "connect"))
        return chore->order == VOLUME_ORDER_DISCONNECT;
    if (!meta && strcmp(words[1], "attach") != 0 && strcmp(words[1], "check-resize") != 0)
        return false;
    for (size_t i = 0; i < chore->count; i++)
        if (!strcmp(chore->candidates[i].place.minor, minor))
            return chore->candidates[i].disk.state != VOLUME_DISK_FINE;
    return false;
}

/* drbdadm makes resources and devices itself, since it notes in /run/drbd which file they are from:
 * the kernel calls it before each synchronisation, and drops the peer if it does not find them. */
static void add_line(struct volume *volume, const struct chore *chore, char *const *words,
                     struct command_queue *commands)
{
    char file[PATH_MAX];
    snprintf(file, sizeof(file), "%s/" VOLUME_FILE, volume->folder);
    if (!strcmp(words[1], "new-resource") || !strcmp(words[1], "new-minor")) {
        char target[DRBD_NAME_SIZE + 8];
        const char *number = !strcmp(words[1], "new-minor") && words[3] ? words[4] : NULL;
        snprintf(target, sizeof(target), "%s%s%s", chore->name, number ? "/" : "",
                 number ? number : "");
        command_queue_add(commands, chore->name,
                          ARGUMENTS("drbdadm", "-c", file, words[1], target));
    } else if (!is_left_out(chore, words)) {
        command_queue_add(commands, chore->name, (const char *const *)words);
    }
}

static void add_script(struct volume *volume, struct chore *chore, struct command_queue *commands)
{
    struct drbd_script script;
    if (!drbd_script_read(chore->script, &script))
        volume_fail(chore->fault, "What 'drbdadm -d adjust' prints is not understood.");
    for (size_t i = 0; i < script.count; i++)
        add_line(volume, chore, script.commands[i], commands);
    drbd_script_free(&script);
}

/* DRBD 8.4 tells a device without a disk its size only when the nodes connect. One that gets
 * another minor while they are connected would have the size 0, and could not be mounted. */
static bool needs_reconnect(const struct volume *volume, const struct chore *chore,
                            const struct drbd_resource *resource)
{
    if (volume->version != DRBD_8_4 || chore->order == VOLUME_ORDER_DISCONNECT || !resource ||
        drbd_is_primary(resource) || !resource->connection_count ||
        !drbd_is_connected(resource->connections))
        return false;
    for (size_t i = 0; i < chore->count; i++) {
        const struct volume_disk *disk = &chore->candidates[i].disk;
        const struct drbd_device *device = drbd_device_find(resource, disk->number);
        if (device && disk->state != VOLUME_DISK_FINE &&
            device->minor != leaf_number(volume_place_of(chore->node, disk->number), "minor"))
            return true;
    }
    return false;
}

/* With a fencing policy, DRBD 8.4 outdates the peer that a primary disconnects from, whether an
 * agent runs there or not. */
static void add_disconnect(struct volume *volume, const struct chore *chore,
                           const struct drbd_resource *resource, struct command_queue *commands)
{
    const char *fencing = leaf_value(chore->node, "net-options/fencing");
    const bool outdates = volume->version == DRBD_8_4 && drbd_is_primary(resource) &&
                          (!fencing || !strcmp(fencing, "dont-care"));
    bool apart = true;
    for (size_t i = 0; resource && i < resource->connection_count; i++)
        apart = apart && !strcmp(resource->connections[i].state, "StandAlone");
    if (apart)
        return;
    const bool connected = drbd_is_connected(resource->connections);
    if (outdates && connected) {
        volume_drbdadm(volume, commands, "disk-options", "--fencing=resource-only", chore->name);
        command_queue_allow_failure(commands);
    }
    volume_drbdadm(volume, commands, "disconnect", NULL, chore->name);
    if (outdates && connected) {
        volume_drbdadm(volume, commands, "disk-options", "--fencing=dont-care", chore->name);
        command_queue_allow_failure(commands);
    }
}

/* DRBD keeps a pause while it stands alone, where it does not show it; and it refuses to set or end
 * one twice. */
static void add_pause(struct volume *volume, const struct chore *chore,
                      const struct drbd_resource *resource, struct command_queue *commands)
{
    const bool pauses = chore->order == VOLUME_ORDER_PAUSE_SYNC;
    bool shown = false, paused = false;
    for (size_t i = 0; resource && i < resource->connection_count; i++)
        for (size_t j = 0; j < resource->connections[i].count; j++) {
            shown = shown || drbd_is_connected(&resource->connections[i]);
            paused = paused || resource->connections[i].devices[j].suspended & DRBD_USER;
        }
    if (pauses == paused && (shown || !chore->may_be_paused))
        return;
    volume_drbdadm(volume, commands, pauses ? "pause-sync" : "resume-sync", NULL, chore->name);
    if (!shown)
        command_queue_allow_failure(commands);
}

/* DRBD 8.4 takes the settings of synchronisations from a peer that connects, and one without a disk
 * has sent the defaults. Setting the options again sends the configured ones. */
static void add_options(struct volume *volume, const struct chore *chore,
                        const struct drbd_resource *resource, struct command_queue *commands)
{
    char target[DRBD_NAME_SIZE + 8];
    for (size_t i = 0; resource && volume->version == DRBD_8_4 && i < chore->count; i++) {
        if (chore->candidates[i].disk.state != VOLUME_DISK_FINE)
            continue;
        snprintf(target, sizeof(target), "%s/%u", chore->name, chore->candidates[i].disk.number);
        volume_drbdadm(volume, commands, "disk-options", NULL, target);
        command_queue_allow_failure(commands);
    }
}

/* Whether drbdadm has noted another file for a resource, as for one that was taken over. */
static bool is_of_other_file(const struct obeying *obeying, const struct drbd_resource *resource)
{
    char link[64], file[PATH_MAX];
    if (!resource || !resource->device_count)
        return false;
    snprintf(link, sizeof(link), "/run/drbd/drbd-minor-%u.conf", resource->devices->minor);
    const ssize_t length = readlink(link, file, sizeof(file) - 1);
    file[length > 0 ? length : 0] = 0;
    return strcmp(file, obeying->file) != 0;
}

static void add_commands(struct obeying *obeying, struct chore *chore,
                         struct command_queue *commands)
{
    struct volume *volume = obeying->job.volume;
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, chore->name);
    if (!chore->up) {
        if (resource || (!volume->table.complete && volume->version))
            command_queue_add(commands, chore->name, ARGUMENTS("drbdsetup", "down", chore->name));
        return;
    }
    if (chore->order == VOLUME_ORDER_DISCONNECT)
        add_disconnect(volume, chore, resource, commands);
    if (chore->script)
        add_script(volume, chore, commands);
    else
        command_queue_join(commands, chore->name,
                           ARGUMENTS("drbdadm", "-v", "-c", obeying->file, "adjust"));
    if (needs_reconnect(volume, chore, resource)) {
        volume_drbdadm(volume, commands, "disconnect", NULL, chore->name);
        volume_drbdadm(volume, commands, "connect", NULL, chore->name);
    }
    if (is_of_other_file(obeying, resource)) { /* see add_line() */
        volume_drbdadm(volume, commands, "new-minor", NULL, chore->name);
        command_queue_allow_failure(commands);
    }
    add_options(volume, chore, resource, commands);
    add_pause(volume, chore, resource, commands);
}

/* The end. */

static void conclude(struct volume *volume, const struct chore *chore, bool done)
{
    struct volume_item *item = volume_item_find(volume, chore->name);
    if (!item)
        return;
    item->owed = item->pending = !done;
    item->obey_again = done ? 0 : uv_now(volume->backend->loop) + AGAIN_MS;
    item->may_be_paused = item->may_be_paused && !done;
    item->settled = item->settled && !chore->releases;
    for (size_t i = 0; i < item->disk_count; i++) {
        item->disks[i].changed = item->disks[i].changed && !done;
        item->disks[i].required = false;
    }
    if (done || *chore->fault)
        volume_item_blame(volume, item, VOLUME_FAULT_SETTINGS, done ? NULL : chore->fault);
    if (done && !item->configured)
        volume_item_drop(volume, item);
}

static void on_fresh(struct volume_waiter *waiter)
{
    struct obeying *obeying = (struct obeying *)((char *)waiter - offsetof(struct obeying, waiter));
    struct volume *volume = obeying->job.volume;
    const struct chore *first = NULL;
    bool rewrites = false;
    for (size_t i = 0; i < obeying->count; i++) {
        const struct chore *chore = &obeying->chores[i];
        const struct volume_item *item = volume_item_find(volume, chore->name);
        const bool done = !*chore->fault && !obeying->broken_off;
        first = first || !*chore->fault ? first : chore;
        rewrites = rewrites || (item && item->pending == done);
        conclude(volume, chore, done);
    }
    if (rewrites)
        volume_file_put(volume, NULL);
    obeying->asker.done(obeying->asker.arg, first ? first->name : NULL,
                        first ? first->fault : NULL);
    for (size_t i = 0; i < obeying->count; i++) {
        free(obeying->chores[i].use.volumes);
        free(obeying->chores[i].candidates);
        free(obeying->chores[i].script);
    }
    snapshot_unref(obeying->running);
    free(obeying);
}

/* Say what DRBD does not: what uses a disk, and which algorithm a number of enum drbd_ret_code
 * (linux/drbd.h) is about. */
static void blame(struct chore *chore, const char *text)
{
    static const struct {
        const char *missing, *no_digest, *leaf;
    } codes[] = {{"(120)", "(121)", "cram-hmac-alg"},
                 {"(141)", "(142)", "data-integrity-alg"},
                 {"(144)", "(145)", "csums-alg"},
                 {"(146)", "(147)", "verify-alg"}};
    volume_fail(chore->fault, "%s", text);
    for (size_t i = 0; strstr(text, strerror(EBUSY)) && i < chore->count; i++) {
        char user[DISK_USER_SIZE];
        struct stat status;
        const char *disk = chore->candidates[i].place.disk;
        if (strstr(text, disk) && !stat(disk, &status) && disk_find_user(status.st_rdev, user))
            volume_fail(chore->fault, "%s is in use: %s. End that first.", disk, user);
    }
    for (size_t i = 0; i < sizeof(codes) / sizeof(*codes); i++) {
        const char *value = leaf_value(child_node(chore->node, "net-options"), codes[i].leaf);
        if (value && (strstr(text, codes[i].missing) || strstr(text, codes[i].no_digest)))
            volume_fail(chore->fault,
                        "The %s %s is not known in the kernel as a digest. /proc/crypto lists "
                        "those that are loaded.",
                        codes[i].leaf, value);
    }
}

/* A fault without a subject, as for want of memory, is that of all. */
static bool on_failed(void *arg, const struct command_fault *fault)
{
    struct obeying *obeying = arg;
    for (size_t i = 0; i < obeying->count; i++) {
        struct chore *chore = &obeying->chores[i];
        if (!*chore->fault && (!*fault->subject || !strcmp(chore->name, fault->subject)))
            blame(chore, fault->missing ? VOLUME_NO_TOOLS : fault->text);
    }
    return !obeying->asker.stops && !fault->missing;
}

static void on_done(void *arg, const struct command_fault *fault)
{
    struct obeying *obeying = arg;
    if (fault)
        on_failed(obeying, fault);
    obeying->broken_off = obeying->broken_off || fault;
    volume_refresh(obeying->job.volume, &obeying->waiter);
}

static void note_disks(struct volume *volume, const struct chore *chore)
{
    const struct volume_item *item = volume_item_find(volume, chore->name);
    for (size_t i = 0; item && i < chore->count; i++) {
        const struct volume_disk *found = &chore->candidates[i].disk;
        struct volume_disk *disk = volume_disk_find(item, found->number);
        disk->state = found->state;
        memcpy(disk->why, found->why, sizeof(disk->why));
        state_file_changed(volume->facts);
    }
}

static void on_prepared(struct volume_job *job)
{
    struct obeying *obeying = (struct obeying *)job;
    const struct command_callbacks callbacks = {
        .failed = on_failed, .done = on_done, .arg = obeying};
    struct command_queue *commands = command_queue_new();
    for (size_t i = 0; i < obeying->count; i++) {
        struct chore *chore = &obeying->chores[i];
        if (!job->ran && needs_job(chore))
            volume_fail(chore->fault, VOLUME_NOT_RUN);
        note_disks(job->volume, chore);
        obeying->broken_off = obeying->broken_off || (*chore->fault && obeying->asker.stops);
    }
    for (size_t i = 0; !obeying->broken_off && i < obeying->count; i++)
        if (!*obeying->chores[i].fault)
            add_commands(obeying, &obeying->chores[i], commands);
    command_queue_run(&job->volume->runner, commands, &callbacks);
}

/* The turn may have ended when the last callback returns, so the names are copied behind it all. */
static struct obeying *new_obeying(const struct volume_turn *turn)
{
    const size_t chores = sizeof(struct obeying) + turn->count * sizeof(struct chore);
    struct obeying *obeying = calloc(1, chores + turn->count * sizeof(*turn->names));
    for (size_t i = 0; obeying && i < turn->count; i++)
        if (volume_item_find(turn->volume, turn->names[i]))
            obeying->chores[obeying->count++].name = memcpy(
                (char *)obeying + chores + i * DRBD_NAME_SIZE, turn->names[i], DRBD_NAME_SIZE);
    return obeying;
}

void volume_obey(struct volume_turn *turn, const struct volume_asker *asker)
{
    struct volume *volume = turn->volume;
    struct obeying *obeying = new_obeying(turn);
    bool job = false;
    if (!obeying) {
        asker->done(asker->arg, "", "The agent has no memory.");
        return;
    }
    obeying->job = (struct volume_job){.run = run_job, .done = on_prepared, .volume = volume};
    obeying->waiter.fresh = on_fresh;
    obeying->asker = *asker;
    obeying->running = snapshot_ref(volume->running);
    snprintf(obeying->file, sizeof(obeying->file), "%s/" VOLUME_FILE, volume->folder);
    for (size_t i = 0; i < obeying->count; i++) {
        plan(volume, &obeying->chores[i], volume_item_find(volume, obeying->chores[i].name));
        job = job || needs_job(&obeying->chores[i]);
    }
    if (job)
        volume_job_start(volume, &obeying->job);
    else
        on_prepared(&obeying->job);
}

/* What nobody waits for: after a start, the end of an order, and further attempts. */

static void on_caught_up(void *arg, const char *name, const char *fault)
{
    volume_turn_end(arg);
    free(arg);
}

static void catch_up(void *arg)
{
    const struct volume_asker asker = {.done = on_caught_up, .arg = arg};
    const struct volume_turn *turn = arg;
    if (turn->volume->table.complete)
        volume_obey(arg, &asker);
    else
        on_caught_up(arg, NULL, NULL);
}

static bool has_got_disk(struct volume *volume, const struct volume_item *item)
{
    for (size_t i = 0; item->configured && i < item->disk_count; i++) {
        if (item->disks[i].state != VOLUME_DISK_MISSING ||
            !drbd_resource_find(&volume->table, item->name))
            continue;
        const struct drbd_place place = volume_disk_place(
            volume, volume_place_of(volume_node_of(volume, item->name), item->disks[i].number));
        if (place.disk && !access(place.disk, F_OK) && (!place.meta || !access(place.meta, F_OK)))
            return true;
    }
    return false;
}

void volume_obey_owed(struct volume *volume)
{
    struct volume_turn *turn = NULL;
    for (size_t i = 0; volume->table.complete && i < volume->item_count; i++) {
        const struct volume_item *item = &volume->items[i];
        if ((item->owed || has_got_disk(volume, item)) &&
            uv_now(volume->backend->loop) >= item->obey_again &&
            !volume_is_busy(volume, item->name) && (turn || (turn = calloc(1, sizeof(*turn)))))
            volume_turn_add(turn, item->name);
    }
    if (turn)
        volume_turn_take(volume, turn, catch_up, turn);
}
