/*
 * Undoes the steps of a failed commit. The undo removes only objects that the commit has created
 * and that hold no data yet. It reports anything that cannot be undone.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/storage/storage.h"

static bool run_verb(struct storage *storage, const struct storage_part *part,
                     const struct storage_step *step, enum storage_verb verb, char text[512])
{
    struct storage_step other = *step;
    other.verb = verb;
    return storage_step_run(storage, part, &other, text);
}

/* Volumes that the commit has created. */

/*
 * Return whether a directory entry in a new file system is on the path to another volume's mount
 * point.
 */
static bool leads_to_mount_point(const struct storage_group *group, const char *point,
                                 const char *name)
{
    char path[2 * STORAGE_PATH_SIZE + 2];
    const size_t length = (size_t)snprintf(path, sizeof(path), "%s/%.255s", point, name);
    for (size_t i = 0; i < group->volume_count; i++) {
        const char *other = group->volumes[i].mount_point;
        if (!strncmp(other, path, length) && (!other[length] || other[length] == '/'))
            return true;
    }
    return false;
}

/*
 * Return whether a new file system is known to contain no files. Return false if that cannot be
 * checked.
 */
static bool has_no_files(struct storage *storage, const struct storage_part *part,
                         const struct storage_volume *volume)
{
    struct command tool = {.outside = true};
    char device[STORAGE_PATH_SIZE], *rest = NULL;
    storage_device_path(&part->wide, volume, device);
    if (!storage_is_mounted_at(device, volume->mount_point))
        return false;
    command_add(&tool, "ls", "-A", volume->mount_point);
    bool empty = tool_run(&tool, TOOL_READS_MS, &storage->ending);
    for (char *name = empty ? strtok_r(tool.output, "\n", &rest) : NULL; name && empty;
         name = strtok_r(NULL, "\n", &rest))
        empty = !strcmp(name, "lost+found") ||
                leads_to_mount_point(part->after, volume->mount_point, name);
    free(tool.output);
    return empty;
}

static struct storage_step *find_creation(const struct storage_part *part,
                                          const struct storage_volume *volume)
{
    for (size_t i = 0; i < part->plan.count; i++)
        if (part->plan.steps[i].verb == STORAGE_CREATE_VOLUME &&
            part->plan.steps[i].volume == volume)
            return &part->plan.steps[i];
    return NULL;
}

static bool undo_mount(struct storage *storage, const struct storage_part *part,
                       const struct storage_step *step, char text[512])
{
    struct storage_step *creation = find_creation(part, step->volume);
    char device[STORAGE_PATH_SIZE];
    if (creation)
        creation->in_use = !has_no_files(storage, part, step->volume);
    storage_device_path(&part->wide, step->volume, device);
    return storage_unmount(storage, device, step->volume->mount_point, text);
}

/*
 * Return whether data may have been written to a new volume that has no file system. The volume was
 * wiped when it was created, so any content is new. disk_judge() also flushes the cache, so the
 * count of written sectors is current.
 */
static bool is_written(struct storage *storage, const struct storage_part *part,
                       const struct storage_step *step)
{
    struct disk_content content;
    char device[STORAGE_PATH_SIZE];
    storage_device_path(&part->wide, step->volume, device);
    disk_judge(device, &storage->ending, &content);
    return content.state != DISK_EMPTY || kernel_sectors_written(device) > step->sectors_written;
}

static bool undo_creation(struct storage *storage, const struct storage_part *part,
                          const struct storage_step *step, char text[512])
{
    if (step->in_use || (!step->volume->type && is_written(storage, part, step))) {
        snprintf(text, 512, "The new volume %s/%s stays, as data may have been written to it.",
                 part->wide.name, step->volume->name);
        return false;
    }
    return storage_volume_remove(storage, part, step->volume, text);
}

static bool undo_group(struct storage *storage, const struct storage_part *part,
                       const struct storage_step *step, char text[512])
{
    AUTO_REPORT struct lvm_report *report = storage_report_read(storage, part);
    const struct lvm_group *there = lvm_group_find(report, part->wide.name);
    bool empty = there;
    for (size_t i = 0; there && i < there->volume_count; i++)
        empty = empty && lvm_volume_is_internal(&there->volumes[i]);
    if (empty)
        return run_verb(storage, part, step, STORAGE_DESTROY_GROUP, text);
    snprintf(text, 512, "The new volume group %s stays, as it may hold volumes.", part->wide.name);
    return false;
}

/* Restoring the former state. */

/* Mount a volume again at its former place, with its former options. */
static bool mount_back(struct storage *storage, const struct storage_part *part,
                       const struct storage_step *step, char text[512])
{
    const struct storage_volume *former = storage_volume_find(part->before, step->volume->name);
    struct storage_volume volume = former ? *former : *step->volume;
    if (*step->bound)
        return storage_bind(storage, step->bound, step->mount_point, text);
    memcpy(volume.mount_point, step->mount_point, sizeof(volume.mount_point));
    return storage_mount(storage, part, &volume, false, text);
}

/*
 * Add a removed disk back to its volume group, but only if the disk is still empty. The disk was
 * wiped when it left the group, so any data on it are new and must not be overwritten.
 */
static bool add_back(struct storage *storage, const struct storage_part *part,
                     const struct storage_step *step, char text[512])
{
    struct storage_disk disk = {0};
    struct storage_step adding = {.verb = STORAGE_ADD_DISK, .disk = &disk};
    memcpy(disk.device, step->disk->device, sizeof(disk.device));
    return storage_step_run(storage, part, &adding, text);
}

static bool undo_step(struct storage *storage, const struct storage_part *part,
                      const struct storage_step *step, char text[512])
{
    const struct storage_volume *former;
    switch (step->verb) {
    case STORAGE_CREATE_GROUP:
        return undo_group(storage, part, step, text);
    case STORAGE_START_LOCKS:
        return run_verb(storage, part, step, STORAGE_STOP_LOCKS, text);
    case STORAGE_STOP_LOCKS:
        return run_verb(storage, part, step, STORAGE_START_LOCKS, text);
    case STORAGE_ADD_DISK:
        return run_verb(storage, part, step, STORAGE_REMOVE_DISK, text);
    case STORAGE_REMOVE_DISK:
        return add_back(storage, part, step, text);
    case STORAGE_CREATE_VOLUME:
        return undo_creation(storage, part, step, text);
    case STORAGE_ACTIVATE:
        return run_verb(storage, part, step, STORAGE_DEACTIVATE, text);
    case STORAGE_DEACTIVATE:
        return run_verb(storage, part, step, STORAGE_ACTIVATE, text);
    case STORAGE_MOUNT:
        return undo_mount(storage, part, step, text);
    case STORAGE_UNMOUNT:
        return mount_back(storage, part, step, text);
    case STORAGE_REMOUNT:
        former = storage_volume_find(part->before, step->volume->name);
        return !former || storage_mount(storage, part, former, true, text);
    case STORAGE_EXTEND_VOLUME:
        snprintf(text, 512, "%s/%s keeps its new size.", part->wide.name, step->volume->name);
        return false;
    default: /* The other steps cannot be undone, or their result is harmless. */
        return true;
    }
}

/* Undoing a whole plan. */

void storage_text_append(char **text, const char *joint, const char *more)
{
    char *all = xformat("%s%s%s", *text ? *text : "", *text ? joint : "", more);

    free(*text);
    *text = all;
}

static void note_left(struct storage_part *part, const char *text)
{
    log_error(AREA_STORAGE, "%s is not as it was: %s", part->wide.name, text);
    storage_text_append(&part->left, " ", text);
}

static void note_overwritten(struct storage_part *part, const struct storage_step *step)
{
    char text[512];
    if (step->volume)
        snprintf(text, sizeof(text), "%s/%s is overwritten.", part->wide.name, step->volume->name);
    else
        snprintf(text, sizeof(text), "%s is overwritten.",
                 step->disk ? step->disk->device : "Each disk with the leaf overwrite");
    note_left(part, text);
}

bool storage_part_can_recover(const struct storage_part *part)
{
    for (size_t i = 0; part->left && i < part->plan.count; i++) {
        const enum storage_verb verb = part->plan.steps[i].verb;
        if (part->plan.steps[i].failed &&
            (verb == STORAGE_START_LOCKS ||
             (verb >= STORAGE_ACTIVATE && verb <= STORAGE_STOP_LOCKS)))
            return true;
    }
    return false;
}

/*
 * Return whether the undo has failed to unmount a volume. Such a volume is neither deactivated nor
 * removed.
 */
static bool stays_mounted(const struct storage_plan *plan, const struct storage_volume *volume)
{
    for (size_t i = 0; volume && i < plan->count; i++)
        if (plan->steps[i].verb == STORAGE_MOUNT && plan->steps[i].failed &&
            plan->steps[i].volume == volume)
            return true;
    return false;
}

void storage_part_undo(struct storage *storage, struct storage_part *part)
{
    char text[512];
    for (size_t i = part->plan.count; i-- > 0;) {
        struct storage_step *step = &part->plan.steps[i];
        if (step->overwrote)
            note_overwritten(part, step);
        if (!step->done ||
            (step->verb != STORAGE_UNMOUNT && stays_mounted(&part->plan, step->volume)))
            continue;
        step->done = false;
        step->failed = !undo_step(storage, part, step, text);
        if (step->failed)
            note_left(part, text);
        storage_note_step(storage, step);
    }
}
