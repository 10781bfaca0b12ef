/*
 * Data that commits have removed, and that are still on the disks. Each removal is noted before its
 * commit is applied, and takes place when the commit is stored, and confirmed if it is to be. If
 * the agent is killed before, the next one finishes it; if LVM refuses, it is tried again, and an
 * alarm tells of it. The removals of a confirmed commit are not stored while it is pending, as the
 * next agent takes that commit back.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/alarms.h"
#include "agent/transaction/confirmed.h"
#include "backends/storage/storage.h"

#define FILE_MAX ((size_t)1 << 24)
#define ALARM "noria-storage:storage-not-removed"

/* A volume by its name, and by what tells it from another one that gets this name later. */
struct mark {
    char name[LVM_NAME_SIZE], uuid[LVM_UUID_SIZE];
};

struct storage_leftover {
    struct storage_leftover *next;
    struct mark group;
    bool whole;    /* the group is removed; the volumes are all that it has */
    bool held;     /* by a transaction, or by a job of the worker */
    bool on_trial; /* its commit is not confirmed yet */
    bool shared, sanlock;
    struct storage_disk *disks;
    struct mark *volumes;
    size_t disk_count, volume_count;
};

static void free_leftover(struct storage_leftover *leftover)
{
    if (leftover) {
        free(leftover->disks);
        free(leftover->volumes);
    }
    free(leftover);
}

/* Noting. */

static void note_disks(struct storage_leftover *leftover, const struct storage_part *part)
{
    for (size_t i = 0; i < part->before->disk_count; i++)
        leftover->disks[leftover->disk_count++] = part->before->disks[i];
}

static void note_volumes(struct storage_leftover *leftover, const struct storage_part *part,
                         const struct lvm_group *there)
{
    for (size_t i = 0; there && i < there->volume_count; i++) {
        const struct lvm_volume *volume = &there->volumes[i];
        bool goes = leftover->whole;
        for (size_t j = 0; j < part->plan.count; j++)
            goes = goes || (part->plan.steps[j].verb == STORAGE_DESTROY_VOLUME &&
                            !strcmp(part->plan.steps[j].volume->name, volume->name));
        if (!goes)
            continue;
        struct mark *mark = &leftover->volumes[leftover->volume_count++];
        memcpy(mark->name, volume->name, sizeof(mark->name));
        memcpy(mark->uuid, volume->uuid, sizeof(mark->uuid));
    }
}

static bool destroys(const struct storage_part *part, enum storage_verb verb)
{
    for (size_t i = 0; i < part->plan.count; i++)
        if (part->plan.steps[i].verb == verb)
            return true;
    return false;
}

static struct storage_leftover *new_leftover(size_t disks, size_t volumes)
{
    struct storage_leftover *leftover = calloc(1, sizeof(*leftover));
    if (!leftover)
        return NULL;
    leftover->disks = calloc(disks + 1, sizeof(*leftover->disks));
    leftover->volumes = calloc(volumes + 1, sizeof(*leftover->volumes));
    if (leftover->disks && leftover->volumes)
        return leftover;
    free_leftover(leftover);
    return NULL;
}

static void add(struct storage *storage, struct storage_leftover *leftover)
{
    leftover->next = storage->leftovers;
    storage->leftovers = leftover;
    storage->leftovers_changed = true;
}

enum outcome storage_leftover_note(struct storage *storage, struct storage_part *part,
                                   struct error *err)
{
    const bool whole = destroys(part, STORAGE_DESTROY_GROUP);
    if (!whole && !destroys(part, STORAGE_DESTROY_VOLUME))
        return DONE;
    const struct lvm_group *there = lvm_group_find(part->report, part->wide.name);
    struct storage_leftover *leftover =
        there ? new_leftover(part->before->disk_count, there->volume_count) : NULL;
    enum outcome outcome = DONE;
    if (leftover) {
        memcpy(leftover->group.name, there->name, sizeof(there->name));
        memcpy(leftover->group.uuid, there->uuid, sizeof(there->uuid));
        leftover->whole = whole;
        leftover->held = true;
        leftover->on_trial = part->terms.on_trial;
        leftover->shared = part->wide.shared;
        leftover->sanlock = part->wide.sanlock;
        note_disks(leftover, part);
        note_volumes(leftover, part, there);
        add(storage, leftover);
        part->leftover = leftover;
    } else {
        outcome = there ? fail_memory(err)
                        : fail(err, TAG_OPERATION_FAILED, STORAGE_TOP, "LVM does not answer.");
    }
    return outcome;
}

bool storage_leftovers_store(struct storage *storage, struct state_file_waiter *waiter)
{
    if (!storage->leftovers_changed)
        return false;
    storage->leftovers_changed = false;
    state_file_store(storage->leftovers_file, waiter);
    return true;
}

/* What came of them. */

static struct alarm_id alarm_of(const struct storage_leftover *leftover)
{
    return (struct alarm_id){
        .resource = STORAGE_TOP, .type = ALARM, .qualifier = leftover->group.name};
}

/* "vg", or "vg/one, vg/two". */
static void describe(const struct storage_leftover *leftover, char text[256])
{
    int length = snprintf(text, 256, "%s", leftover->whole ? leftover->group.name : "");
    for (size_t i = 0; !leftover->whole && i < leftover->volume_count && length < 256; i++)
        length += snprintf(text + length, 256 - (size_t)length, "%s%s/%s", i ? ", " : "",
                           leftover->group.name, leftover->volumes[i].name);
}

/* How many nobody is at work on: the watcher has them tried again. */
static void count_idle(struct storage *storage)
{
    unsigned count = 0;
    for (const struct storage_leftover *leftover = storage->leftovers; leftover;
         leftover = leftover->next)
        count += !leftover->held;
    atomic_store(&storage->leftovers_idle, count);
}

void storage_leftover_leave(struct storage *storage, struct storage_leftover *leftover)
{
    if (leftover)
        leftover->held = false;
    count_idle(storage);
}

void storage_leftover_end(struct storage *storage, struct storage_leftover *leftover,
                          const char *fault)
{
    struct storage_leftover **link = &storage->leftovers;
    char names[256];
    if (!leftover)
        return;
    const struct alarm_id id = alarm_of(leftover);
    leftover->held = false;
    if (*fault) {
        describe(leftover, names);
        alarm_raise(storage->backend->agent, &id, ALARM_MAJOR,
                    "A commit has removed %s with the data, which are still on the disks. The "
                    "agent tries again: %s",
                    names, fault);
    } else {
        alarm_clear(storage->backend->agent, &id, NULL);
        while (*link != leftover)
            link = &(*link)->next;
        *link = leftover->next;
        free_leftover(leftover);
        storage->leftovers_changed = true;
        state_file_changed(storage->leftovers_file);
    }
    count_idle(storage);
}

void storage_leftovers_end_trial(struct storage *storage, bool confirmed)
{
    for (struct storage_leftover *leftover = storage->leftovers, *next; leftover; leftover = next) {
        next = leftover->next;
        if (!leftover->on_trial || leftover->held)
            continue;
        leftover->on_trial = false;
        if (confirmed)
            state_file_changed(storage->leftovers_file);
        else
            storage_leftover_end(storage, leftover, "");
    }
}

/* What is configured again, or still, as the commit was never stored. */

static void spare(struct storage *storage, struct storage_leftover *leftover,
                  const struct storage_group *configured)
{
    size_t count = 0;
    for (size_t i = 0; !leftover->whole && i < leftover->volume_count; i++)
        if (!storage_volume_find(configured, leftover->volumes[i].name))
            leftover->volumes[count++] = leftover->volumes[i];
    storage->leftovers_changed = storage->leftovers_changed || count < leftover->volume_count;
    leftover->volume_count = count;
    if (!count)
        storage_leftover_end(storage, leftover, "");
}

void storage_leftovers_spare(struct storage *storage, const struct snapshot *running)
{
    for (struct storage_leftover *leftover = storage->leftovers, *next; leftover; leftover = next) {
        next = leftover->next;
        const struct lyd_node *node =
            leftover->held ? NULL : storage_group_find(storage, running, leftover->group.name);
        struct storage_group *configured = storage_group_read(storage, running, node);
        if (configured)
            spare(storage, leftover, configured);
        storage_group_free(configured);
    }
}

/* Removing. */

struct attempt {
    struct storage_job job; /* first */
    struct storage_leftover *leftover;
    struct storage_part part;
    char fault[512];
};

/* The group as it was, as far as it is removed. */
static struct storage_group *make_group(const struct storage_leftover *leftover, unsigned host_id,
                                        bool volumes)
{
    struct storage_group *group = calloc(1, sizeof(*group));
    if (!group)
        return NULL;
    group->disks = calloc(leftover->disk_count + 1, sizeof(*group->disks));
    group->volumes = calloc(leftover->volume_count + 1, sizeof(*group->volumes));
    if (!group->disks || !group->volumes) {
        storage_group_free(group);
        return NULL;
    }
    snprintf(group->name, sizeof(group->name), "%.100s", leftover->group.name);
    group->shared = leftover->shared;
    group->sanlock = leftover->sanlock;
    group->host_id = host_id;
    group->removal = STORAGE_DESTROY;
    group->disk_count = leftover->disk_count;
    memcpy(group->disks, leftover->disks, leftover->disk_count * sizeof(*group->disks));
    for (size_t i = 0; volumes && i < leftover->volume_count; i++) {
        struct storage_volume *volume = &group->volumes[group->volume_count++];
        snprintf(volume->name, sizeof(volume->name), "%.100s", leftover->volumes[i].name);
        volume->activation = STORAGE_EXCLUSIVE;
        volume->removal = STORAGE_DESTROY;
    }
    return group;
}

static bool has_mark(const struct storage_leftover *leftover, const char *uuid)
{
    for (size_t i = 0; i < leftover->volume_count; i++)
        if (!strcmp(leftover->volumes[i].uuid, uuid))
            return true;
    return false;
}

/* Leave out what is configured again, or is gone; and another volume that has got the name. */
static void leave_out(const struct storage_leftover *leftover,
                      const struct storage_group *configured, const struct lvm_group *there,
                      struct storage_group *before)
{
    size_t count = 0;
    for (size_t i = 0; i < before->volume_count; i++) {
        const struct lvm_volume *volume = lvm_volume_find(there, before->volumes[i].name);
        if (volume && has_mark(leftover, volume->uuid) &&
            !storage_volume_find(configured, volume->name))
            before->volumes[count++] = before->volumes[i];
    }
    before->volume_count = count;
}

/* 'cmp' says by its status 2 that it cannot read one of the two. */
static bool is_readable(struct storage *storage, const char *device)
{
    struct command tool = {0};
    command_add(&tool, "cmp", "-s", "-n", "4096", device, "/dev/zero");
    tool_run(&tool, TOOL_READS_MS, &storage->ending);
    free(tool.output);
    return tool.status == 0 || tool.status == 1;
}

/* Whether the agent can see all disks, and nobody has made other volumes in a group that goes. */
static bool can_remove(struct storage *storage, const struct storage_leftover *leftover,
                       const struct lvm_group *there, char fault[512])
{
    for (size_t i = 0; i < leftover->disk_count; i++)
        if (!is_readable(storage, leftover->disks[i].device)) {
            snprintf(fault, 512, "%s cannot be read.", leftover->disks[i].device);
            return false;
        }
    for (size_t i = 0; leftover->whole && there && i < there->volume_count; i++)
        if (!has_mark(leftover, there->volumes[i].uuid)) {
            snprintf(fault, 512,
                     "The volume %s was made there since. Remove it by lvremove, or configure the "
                     "group.",
                     there->volumes[i].name);
            return false;
        }
    return true;
}

/* The commit has unmounted the volumes: whoever uses one has begun with that since. */
static bool is_unused(struct storage *storage, const struct storage_group *removed, char fault[512])
{
    struct snapshot *applied = storage_applied(storage);
    char device[STORAGE_PATH_SIZE], user[DISK_USER_SIZE];
    for (size_t i = 0; i < removed->volume_count && !*fault; i++) {
        storage_device_path(removed, &removed->volumes[i], device);
        const dev_t number = kernel_device_number(device);
        if (number && disk_find_user(number, user))
            snprintf(fault, 512, "%s is in use: %s.", device, user);
        else
            storage_find_user(storage, applied, removed->name, removed->volumes[i].name, fault);
    }
    snapshot_unref(applied);
    return !*fault;
}

static void remove_rest(struct storage *storage, struct attempt *attempt,
                        const struct storage_group *configured, const struct lvm_report *report)
{
    const struct storage_leftover *leftover = attempt->leftover;
    const struct lvm_group *there = lvm_group_find(report, leftover->group.name);
    struct error err = {0};
    if (there && strcmp(there->uuid, leftover->group.uuid) != 0)
        return; /* another group has got the name */
    if (!can_remove(storage, leftover, there, attempt->fault))
        return;
    leave_out(leftover, configured, there, attempt->part.before);
    if (!there && leftover->whole)
        storage_disks_free(storage, &attempt->part);
    if (!there || (!leftover->whole && !attempt->part.before->volume_count))
        return;
    if (!is_unused(storage, attempt->part.before, attempt->fault))
        return;
    if (storage_part_plan(storage, &attempt->part, false, false, &err) != DONE)
        snprintf(attempt->fault, sizeof(attempt->fault), "%s", error_message(&err));
    else if (storage_part_run(storage, &attempt->part, attempt->fault) &&
             storage_part_finish(storage, &attempt->part, attempt->fault))
        *attempt->fault = 0;
    error_clear(&err);
}

static void run(struct storage_job *job)
{
    struct attempt *attempt = (struct attempt *)job;
    struct storage *storage = job->storage;
    const struct storage_leftover *leftover = attempt->leftover;
    struct snapshot *applied = storage_applied(storage);
    const struct lyd_node *node = storage_group_find(storage, applied, leftover->group.name);
    struct storage_group *configured = storage_group_read(storage, applied, node);
    const unsigned host_id = storage_host_id(storage, applied);
    struct storage_group *before = make_group(leftover, host_id, true),
                         *after = leftover->whole ? NULL : make_group(leftover, host_id, false);
    snapshot_unref(applied);
    if (!before || (!after && !leftover->whole) || (node && !configured) ||
        !storage_part_begin(&attempt->part, before, after)) {
        snprintf(attempt->fault, sizeof(attempt->fault), "There is no memory.");
    } else if (!leftover->whole || !configured) {
        struct lvm_report *report = storage_report_read(storage, &attempt->part);
        if (report)
            remove_rest(storage, attempt, configured, report);
        else
            snprintf(attempt->fault, sizeof(attempt->fault), "LVM does not answer.");
        lvm_report_unref(report);
    }
    storage_group_free(configured);
}

static void on_done(struct storage_job *job)
{
    struct attempt *attempt = (struct attempt *)job;
    job->storage->brings--;
    storage_leftover_end(job->storage, attempt->leftover, attempt->fault);
    storage_part_end(&attempt->part);
    free(attempt);
}

void storage_leftovers_bring(struct storage *storage)
{
    if (confirmed_is_pending(storage->backend->agent->confirmed))
        return;
    for (struct storage_leftover *leftover = storage->leftovers; leftover;
         leftover = leftover->next) {
        struct attempt *attempt =
            leftover->held || leftover->on_trial ? NULL : calloc(1, sizeof(*attempt));
        if (!attempt)
            continue;
        attempt->job = (struct storage_job){.run = run, .done = on_done};
        attempt->leftover = leftover;
        leftover->held = true;
        storage->brings++;
        storage_work(storage, &attempt->job);
    }
    count_idle(storage);
}

/* Storing them. */

/* A line for each group, and then for each of its disks and volumes. */
static bool write_leftovers(FILE *stream, const void *arg)
{
    const struct storage *storage = arg;
    for (const struct storage_leftover *leftover = storage->leftovers; leftover;
         leftover = leftover->next) {
        if (leftover->on_trial)
            continue;
        fprintf(stream, "%s %s %s %s\n", leftover->whole ? "group" : "volumes",
                leftover->group.name, leftover->group.uuid,
                leftover->sanlock  ? "sanlock"
                : leftover->shared ? "dlm"
                                   : "none");
        for (size_t i = 0; i < leftover->disk_count; i++)
            fprintf(stream, "disk %s\n", leftover->disks[i].device);
        for (size_t i = 0; i < leftover->volume_count; i++)
            fprintf(stream, "volume %s %s\n", leftover->volumes[i].name, leftover->volumes[i].uuid);
    }
    return true;
}

/* @param lines How many disks or volumes there may be at most. */
static struct storage_leftover *read_group(struct storage *storage, const char *line, size_t lines)
{
    char what[16], lock[16];
    struct storage_leftover *leftover = new_leftover(lines, lines);
    if (!leftover ||
        sscanf(line, "%15s %128s %38s %15s", what, leftover->group.name, leftover->group.uuid,
               lock) != 4 ||
        (strcmp(what, "group") != 0 && strcmp(what, "volumes") != 0)) {
        free_leftover(leftover);
        return NULL;
    }
    leftover->whole = !strcmp(what, "group");
    leftover->sanlock = !strcmp(lock, "sanlock");
    leftover->shared = strcmp(lock, "none") != 0;
    add(storage, leftover); /* and is stored again before a commit may remove the same otherwise */
    return leftover;
}

static enum outcome read_leftovers(void *arg, char *data, size_t size, struct error *err)
{
    struct storage *storage = arg;
    struct storage_leftover *leftover = NULL;
    char *rest = NULL;
    size_t lines = 1;
    for (const char *at = data; (at = strchr(at, '\n')); at++)
        lines++;
    for (char *line = strtok_r(data, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        struct mark mark;
        if (leftover && !strncmp(line, "disk ", 5))
            snprintf(leftover->disks[leftover->disk_count++].device, STORAGE_PATH_SIZE, "%s",
                     line + 5);
        else if (leftover && sscanf(line, "volume %128s %38s", mark.name, mark.uuid) == 2)
            leftover->volumes[leftover->volume_count++] = mark;
        else if (!(leftover = read_group(storage, line, lines)))
            return fail(err, TAG_OPERATION_FAILED, NULL, "A line of it is not understood.");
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
    .write = write_leftovers,
    .read = read_leftovers,
};

bool storage_leftovers_open(struct storage *storage, const struct snapshot *running)
{
    const struct agent *agent = storage->backend->agent;
    storage->leftovers_file =
        state_file_open(&type, storage->backend->loop, agent->options.state_dir, storage);
    if (storage->leftovers_file)
        storage_leftovers_spare(storage, running);
    if (!storage->leftovers)
        alarm_clear_left(storage->backend->agent, ALARM);
    count_idle(storage);
    return storage->leftovers_file;
}

void storage_leftovers_close(struct storage *storage)
{
    state_file_close(storage->leftovers_file);
    for (struct storage_leftover *leftover; (leftover = storage->leftovers);) {
        storage->leftovers = leftover->next;
        free_leftover(leftover);
    }
}
