/*
 * A pending removal stands for data that a commit has removed from the configuration, but that are
 * still on the disks. It is recorded before its commit is applied, and runs once the commit is
 * stored and, if necessary, confirmed. After a crash, the restarted agent finishes the removal. If
 * LVM refuses, the agent raises an alarm and retries.
 *
 * The removals of an unconfirmed commit are not stored, because a restart rolls that commit back.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/conditions.h"
#include "agent/transaction/confirmed.h"
#include "backends/storage/judge.h"
#include "base/string_match.h"

#define FILE_MAX ((size_t)1 << 24)

/*
 * Identifies a volume group or a volume. The UUID is needed besides the name, because a different
 * group or volume may get the same name later.
 */
struct mark {
    char name[LVM_NAME_SIZE], uuid[LVM_UUID_SIZE];
};

struct storage_pending_removal {
    struct storage_pending_removal *next;
    struct mark group;
    bool whole;       /* The whole group is removed, with all the listed volumes. */
    bool held;        /* A transaction or a worker job is using this removal. */
    bool unconfirmed; /* The removal's commit is not confirmed yet. */
    /*
     * The removal was recorded by an earlier run of the agent, and this run has not tried it yet.
     */
    bool inherited;
    char fault[512]; /* why the last attempt has failed, or "" */
    bool shared, sanlock;
    struct storage_disk *disks;
    struct mark *volumes;
    size_t disk_count, disk_room, volume_count, volume_room;
};

static void free_removal(struct storage_pending_removal *removal)
{
    free(removal->disks);
    free(removal->volumes);
    free(removal);
}

/* Recording removals. */

static void note_volumes(struct storage_pending_removal *removal, const struct storage_part *part,
                         const struct lvm_group *there)
{
    for (size_t i = 0; i < there->volume_count; i++) {
        const struct lvm_volume *volume = &there->volumes[i];
        bool goes = removal->whole;
        for (size_t j = 0; j < part->plan.count; j++)
            goes = goes || (part->plan.steps[j].verb == STORAGE_DESTROY_VOLUME &&
                            !strcmp(part->plan.steps[j].volume->name, volume->name));
        if (!goes)
            continue;
        struct mark mark;
        memcpy(mark.name, volume->name, sizeof(mark.name));
        memcpy(mark.uuid, volume->uuid, sizeof(mark.uuid));
        ARRAY_APPEND(removal->volumes, removal->volume_count, removal->volume_room, mark);
    }
}

static void add(struct storage *storage, struct storage_pending_removal *removal)
{
    removal->next = storage->removals;
    storage->removals = removal;
    storage->removals_changed = true;
}

enum outcome storage_removal_note(struct storage *storage, struct storage_part *part,
                                  struct error *err)
{
    const bool whole = storage_plan_has(&part->plan, STORAGE_DESTROY_GROUP);
    if (!whole && !storage_plan_has(&part->plan, STORAGE_DESTROY_VOLUME))
        return DONE;
    const struct lvm_group *there = lvm_group_find(part->report, part->wide.name);
    if (!there)
        return fail(err, TAG_OPERATION_FAILED, STORAGE_TOP, "LVM does not answer.");
    struct storage_pending_removal *removal = xcalloc(1, sizeof(*removal));
    memcpy(removal->group.name, there->name, sizeof(there->name));
    memcpy(removal->group.uuid, there->uuid, sizeof(there->uuid));
    removal->whole = whole;
    removal->held = true;
    removal->unconfirmed = part->terms.unconfirmed;
    removal->shared = part->wide.shared;
    removal->sanlock = part->wide.sanlock;
    for (size_t i = 0; i < part->before->disk_count; i++)
        ARRAY_APPEND(removal->disks, removal->disk_count, removal->disk_room,
                     part->before->disks[i]);
    note_volumes(removal, part, there);
    add(storage, removal);
    part->removal = removal;
    return DONE;
}

bool storage_removals_store(struct storage *storage, struct state_file_waiter *waiter)
{
    if (!storage->removals_changed)
        return false;
    storage->removals_changed = false;
    state_file_store(storage->removals_file, waiter);
    return true;
}

/* Reporting the results of removals. */

/* Write the names of what is removed: "vg" for a whole group, or "vg/one, vg/two" for volumes. */
static void describe(const struct storage_pending_removal *removal, char text[256])
{
    int length = snprintf(text, 256, "%s", removal->whole ? removal->group.name : "");
    for (size_t i = 0; !removal->whole && i < removal->volume_count && length < 256; i++)
        length += snprintf(text + length, 256 - (size_t)length, "%s%s/%s", i ? ", " : "",
                           removal->group.name, removal->volumes[i].name);
}

/*
 * Publish the faults of the pending removals. Also count the removals that no transaction or job is
 * using, so that the watcher thread can trigger their retry.
 */
static void publish(struct storage *storage)
{
    struct judgement judgement = {.table = &storage_conditions, .topic = STORAGE_TOPIC_REMOVALS};
    char names[256];
    unsigned count = 0;
    for (const struct storage_pending_removal *removal = storage->removals; removal;
         removal = removal->next) {
        count += !removal->held;
        describe(removal, names);
        storage_judge_removal(removal->group.name, names,
                              removal->inherited ? NULL : removal->fault, &judgement);
    }
    atomic_store(&storage->removals_idle, count);
    conditions_publish(storage->backend->agent, STORAGE_TOP, &judgement);
}

void storage_removal_leave(struct storage *storage, struct storage_pending_removal *removal)
{
    if (removal)
        removal->held = false;
    publish(storage);
}

void storage_removal_end(struct storage *storage, struct storage_pending_removal *removal,
                         const char *fault)
{
    struct storage_pending_removal **link = &storage->removals;
    if (!removal)
        return;
    removal->held = removal->inherited = false;
    snprintf(removal->fault, sizeof(removal->fault), "%s", fault);
    if (!*fault) {
        while (*link != removal)
            link = &(*link)->next;
        *link = removal->next;
        free_removal(removal);
        storage->removals_changed = true;
        state_file_changed(storage->removals_file);
    }
    publish(storage);
}

void storage_removals_end_unconfirmed(struct storage *storage, bool confirmed)
{
    for (struct storage_pending_removal *removal = storage->removals, *next; removal;
         removal = next) {
        next = removal->next;
        if (!removal->unconfirmed || removal->held)
            continue;
        removal->unconfirmed = false;
        if (confirmed)
            state_file_changed(storage->removals_file);
        else
            storage_removal_end(storage, removal, "");
    }
}

/*
 * Cancel the removal of volumes that are in the configuration, because they were added again or the
 * removing commit was never stored.
 */

static void spare(struct storage *storage, struct storage_pending_removal *removal,
                  const struct storage_group *configured)
{
    size_t count = 0;
    for (size_t i = 0; !removal->whole && i < removal->volume_count; i++)
        if (!storage_volume_find(configured, removal->volumes[i].name))
            removal->volumes[count++] = removal->volumes[i];
    storage->removals_changed = storage->removals_changed || count < removal->volume_count;
    removal->volume_count = count;
    if (!count)
        storage_removal_end(storage, removal, "");
}

void storage_removals_spare(struct storage *storage, const struct snapshot *running)
{
    for (struct storage_pending_removal *removal = storage->removals, *next; removal;
         removal = next) {
        next = removal->next;
        const struct lyd_node *node =
            removal->held ? NULL : storage_group_find(storage, running, removal->group.name);
        AUTO_GROUP struct storage_group *configured = storage_group_read(storage, running, node);
        if (configured)
            spare(storage, removal, configured);
    }
}

/* Carrying out removals. */

struct attempt {
    struct storage_job job; /* Must be first, for the cast from a job. */
    struct storage_pending_removal *removal;
    struct storage_part part;
    char fault[512];
};

/*
 * Build a volume group configuration from a pending removal, as input for the planner. The volumes
 * that are to be removed are included only if `volumes` is true.
 */
static struct storage_group *make_group(const struct storage_pending_removal *removal,
                                        unsigned host_id, bool volumes)
{
    struct storage_group *group = xcalloc(1, sizeof(*group));

    group->disks = xmemdup(removal->disks, removal->disk_count * sizeof(*group->disks));
    group->volumes = xcalloc(removal->volume_count, sizeof(*group->volumes));
    snprintf(group->name, sizeof(group->name), "%.100s", removal->group.name);
    group->shared = removal->shared;
    group->sanlock = removal->sanlock;
    group->host_id = host_id;
    group->removal = STORAGE_DESTROY;
    group->uuid = removal->group.uuid;
    group->disk_count = removal->disk_count;
    for (size_t i = 0; volumes && i < removal->volume_count; i++) {
        struct storage_volume *volume = &group->volumes[group->volume_count++];
        snprintf(volume->name, sizeof(volume->name), "%.100s", removal->volumes[i].name);
        volume->activation = STORAGE_EXCLUSIVE;
        volume->removal = STORAGE_DESTROY;
        volume->uuid = removal->volumes[i].uuid;
    }
    return group;
}

static bool has_mark(const struct storage_pending_removal *removal, const char *uuid)
{
    for (size_t i = 0; i < removal->volume_count; i++)
        if (!strcmp(removal->volumes[i].uuid, uuid))
            return true;
    return false;
}

/*
 * Drop from the configuration `before` the volumes that must not be destroyed: those that are
 * configured again, are already gone, or have the same name but another UUID.
 */
static void leave_out(const struct storage_pending_removal *removal,
                      const struct storage_group *configured, const struct lvm_group *there,
                      struct storage_group *before)
{
    size_t count = 0;
    for (size_t i = 0; i < before->volume_count; i++) {
        const struct lvm_volume *volume = lvm_volume_find(there, before->volumes[i].name);
        if (volume && has_mark(removal, volume->uuid) &&
            !storage_volume_find(configured, volume->name))
            before->volumes[count++] = before->volumes[i];
    }
    before->volume_count = count;
}

/*
 * Return whether the start of a device can be read. 'cmp' exits with 0 or 1 if it can read both
 * files, and with 2 otherwise.
 */
static bool is_readable(struct storage *storage, const char *device)
{
    struct command tool = {0};
    command_add(&tool, "cmp", "-s", "-n", "4096", device, "/dev/zero");
    tool_run(&tool, TOOL_READS_MS, &storage->ending);
    free(tool.output);
    return tool.status == 0 || tool.status == 1;
}

/*
 * Return whether the removal can go ahead: all disks are readable, and no new volume has appeared
 * in a group that is to be removed.
 */
static bool can_remove(struct storage *storage, const struct storage_pending_removal *removal,
                       const struct lvm_group *there, char fault[512])
{
    for (size_t i = 0; i < removal->disk_count; i++)
        if (!is_readable(storage, removal->disks[i].device)) {
            snprintf(fault, 512, "%s cannot be read.", removal->disks[i].device);
            return false;
        }
    for (size_t i = 0; removal->whole && there && i < there->volume_count; i++)
        if (!has_mark(removal, there->volumes[i].uuid)) {
            snprintf(fault, 512,
                     "The volume %s was made there since. Remove it by lvremove, or configure the "
                     "group.",
                     there->volumes[i].name);
            return false;
        }
    return true;
}

/*
 * Return whether the volumes that are to be removed are unused. The removing commit has unmounted
 * them, but somebody may have started to use them since.
 */
static bool is_unused(struct storage *storage, const struct storage_group *removed, char fault[512])
{
    AUTO_SNAPSHOT struct snapshot *applied = storage_applied(storage);
    char device[STORAGE_PATH_SIZE], user[DISK_USER_SIZE];
    for (size_t i = 0; i < removed->volume_count && !*fault; i++) {
        storage_device_path(removed, &removed->volumes[i], device);
        const dev_t number = kernel_device_number(device);
        if (number && disk_find_user(number, user))
            snprintf(fault, 512, "%s is in use: %s.", device, user);
        else
            storage_find_user(storage, applied, removed->name, removed->volumes[i].name, fault);
    }
    return !*fault;
}

static void remove_rest(struct storage *storage, struct attempt *attempt,
                        const struct storage_group *configured, const struct lvm_report *report)
{
    const struct storage_pending_removal *removal = attempt->removal;
    const struct lvm_group *there = lvm_group_find(report, removal->group.name);
    CLEANUP(error_clear) struct error err = {0};
    if (there && strcmp(there->uuid, removal->group.uuid) != 0)
        return; /* This is a different group with the same name. */
    if (!can_remove(storage, removal, there, attempt->fault))
        return;
    leave_out(removal, configured, there, attempt->part.before);
    if (!there && removal->whole)
        storage_disks_free(storage, &attempt->part);
    if (!there || (!removal->whole && !attempt->part.before->volume_count))
        return;
    if (!is_unused(storage, attempt->part.before, attempt->fault))
        return;
    if (storage_part_plan(storage, &attempt->part, false, false, &err) != DONE)
        snprintf(attempt->fault, sizeof(attempt->fault), "%s", error_message(&err));
    else if (storage_part_run(storage, &attempt->part, attempt->fault) &&
             storage_part_finish(storage, &attempt->part, attempt->fault))
        *attempt->fault = 0;
}

static void run(struct storage_job *job)
{
    struct attempt *attempt = (struct attempt *)job;
    struct storage *storage = job->storage;
    const struct storage_pending_removal *removal = attempt->removal;
    struct snapshot *applied = storage_applied(storage);
    const struct lyd_node *node = storage_group_find(storage, applied, removal->group.name);
    AUTO_GROUP struct storage_group *configured = storage_group_read(storage, applied, node);
    const unsigned host_id = storage_host_id(storage, applied);
    struct storage_group *before = make_group(removal, host_id, true),
                         *after = removal->whole ? NULL : make_group(removal, host_id, false);
    snapshot_unref(applied);
    storage_part_begin(&attempt->part, before, after);
    if (!removal->whole || !configured) {
        AUTO_REPORT struct lvm_report *report = storage_report_read(storage, &attempt->part);
        if (report)
            remove_rest(storage, attempt, configured, report);
        else
            snprintf(attempt->fault, sizeof(attempt->fault), "LVM does not answer.");
    }
}

static void on_done(struct storage_job *job)
{
    struct attempt *attempt = (struct attempt *)job;
    job->storage->background_jobs--;
    storage_removal_end(job->storage, attempt->removal, attempt->fault);
    storage_part_end(&attempt->part);
    free(attempt);
}

void storage_removals_retry(struct storage *storage)
{
    if (confirmed_is_pending(storage->backend->agent->confirmed))
        return;
    for (struct storage_pending_removal *removal = storage->removals; removal;
         removal = removal->next) {
        if (removal->held || removal->unconfirmed)
            continue;
        struct attempt *attempt = xcalloc(1, sizeof(*attempt));
        attempt->job = (struct storage_job){.run = run, .done = on_done};
        attempt->removal = removal;
        removal->held = true;
        storage->background_jobs++;
        storage_worker_submit(storage, &attempt->job);
    }
    publish(storage);
}

/* Storing the removals in a state file. */

/* Write one line for each group, followed by one for each of its disks and volumes. */
static bool write_removals(FILE *stream, const void *arg)
{
    const struct storage *storage = arg;
    for (const struct storage_pending_removal *removal = storage->removals; removal;
         removal = removal->next) {
        if (removal->unconfirmed)
            continue;
        fprintf(stream, "%s %s %s %s\n", removal->whole ? "group" : "volumes", removal->group.name,
                removal->group.uuid,
                removal->sanlock  ? "sanlock"
                : removal->shared ? "dlm"
                                  : "none");
        for (size_t i = 0; i < removal->disk_count; i++)
            fprintf(stream, "disk %s\n", removal->disks[i].device);
        for (size_t i = 0; i < removal->volume_count; i++)
            fprintf(stream, "volume %s %s\n", removal->volumes[i].name, removal->volumes[i].uuid);
    }
    return true;
}

/* Parse a volume group's line of the state file, and add a pending removal for the group. */
static struct storage_pending_removal *read_group(struct storage *storage, const char *line)
{
    char what[16], lock[16];
    struct storage_pending_removal *removal = xcalloc(1, sizeof(*removal));

    if (sscanf(line, "%15s %128s %38s %15s", what, removal->group.name, removal->group.uuid,
               lock) != 4 ||
        (strcmp(what, "group") != 0 && strcmp(what, "volumes") != 0)) {
        free_removal(removal);
        return NULL;
    }
    removal->inherited = true;
    removal->whole = !strcmp(what, "group");
    removal->sanlock = !strcmp(lock, "sanlock");
    removal->shared = strcmp(lock, "none") != 0;
    /*
     * add() also marks the state file as changed. The file is thus written again before the next
     * commit is applied, since that commit may remove the same volumes in a different way.
     */
    add(storage, removal);
    return removal;
}

static enum outcome read_removals(void *arg, char *data, size_t size, struct error *err)
{
    struct storage *storage = arg;
    struct storage_pending_removal *removal = NULL;
    char *rest = NULL;
    for (char *line = strtok_r(data, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        struct storage_disk disk = {0};
        struct mark mark;
        if (removal && starts_with(line, "disk ")) {
            snprintf(disk.device, sizeof(disk.device), "%s", line + 5);
            ARRAY_APPEND(removal->disks, removal->disk_count, removal->disk_room, disk);
        } else if (removal && sscanf(line, "volume %128s %38s", mark.name, mark.uuid) == 2) {
            ARRAY_APPEND(removal->volumes, removal->volume_count, removal->volume_room, mark);
        } else if (!(removal = read_group(storage, line))) {
            return fail(err, TAG_OPERATION_FAILED, NULL, "A line of it is not understood.");
        }
    }
    return DONE;
}

static const struct state_file_type type = {
    .name = "storage-leftovers",
    .what = "volumes that are to be removed",
    .advice = "Look for volumes that are not configured any more by 'lvs'.",
    .area = AREA_STORAGE,
    .limit = FILE_MAX,
    .delay_ms = 1,
    .write = write_removals,
    .read = read_removals,
};

void storage_removals_open(struct storage *storage, const struct snapshot *running)
{
    const struct agent *agent = storage->backend->agent;
    storage->removals_file =
        state_file_open(&type, storage->backend->loop, agent->options.state_dir, storage);
    storage_removals_spare(storage, running);
    publish(storage);
}

void storage_removals_close(struct storage *storage)
{
    state_file_close(storage->removals_file);
    for (struct storage_pending_removal *removal; (removal = storage->removals);) {
        storage->removals = removal->next;
        free_removal(removal);
    }
}
