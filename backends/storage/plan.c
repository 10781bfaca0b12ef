#include "backends/storage/plan.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/storage/nesting.h"
#include "base/array.h"

uint64_t storage_extents(const struct storage_volume *volume, uint64_t extent, uint64_t size)
{
    if (!volume->size)
        return size / extent * volume->share / 100;
    return (volume->size + extent - 1) / extent;
}

bool storage_is_resized(const struct storage_volume *before, const struct storage_volume *after)
{
    return !before || before->size != after->size || before->share != after->share;
}

/* Plans. */

static struct storage_step *add(struct storage_plan *plan, enum storage_verb verb,
                                const struct storage_volume *volume)
{
    ARRAY_APPEND(plan->steps, plan->count, plan->room,
                 (struct storage_step){.verb = verb, .volume = volume});
    return &plan->steps[plan->count - 1];
}

void storage_plan_free(struct storage_plan *plan)
{
    free(plan->steps);
    *plan = (struct storage_plan){0};
}

bool storage_plan_has(const struct storage_plan *plan, enum storage_verb verb)
{
    for (size_t i = 0; i < plan->count; i++)
        if (plan->steps[i].verb == verb)
            return true;
    return false;
}

/* The state of one volume while its steps are being planned. */
struct way {
    const struct storage_case *of;
    struct storage_plan *plan;
    const struct storage_volume *before, *after;
    const struct lvm_volume *there;
    const struct kernel_device *device;
    /* The mount that the agent manages, as it will be after the steps planned so far. */
    const struct kernel_mount *mount;
    /* The mount that the agent manages, as it is before the first step. */
    const struct kernel_mount *first;
    bool unmounted;               /* The steps planned so far remove all mounts of the volume. */
    enum storage_activation mode; /* The activation after the steps planned so far. */
    bool is_new, is_extended;
};

static const struct kernel_mount *find_mount(const struct way *way, const char *point)
{
    for (size_t i = 0; i < way->of->view->mount_count; i++) {
        const struct kernel_mount *mount = &way->of->view->mounts[i];
        if (kernel_mount_is_of(mount, way->device) && !strcmp(mount->point, point))
            return mount;
    }
    return NULL;
}

/*
 * Find the current state of a volume, as the starting point for planning its steps.
 * @param known The volume's old configuration, or its new configuration if the volume is new.
 */
static struct way begin(const struct storage_case *of, struct storage_plan *plan,
                        const struct storage_volume *known)
{
    struct way way = {.of = of, .plan = plan};
    way.there = lvm_volume_find(of->there, known->name);
    way.device = kernel_device_find(of->view, of->there, way.there);
    way.mount = find_mount(&way, known->mount_point);
    if (!way.mount && !of->terms.rollback) /* A rollback touches only the configured mount. */
        way.mount = kernel_mount_find(of->view, way.device);
    way.first = way.mount;
    way.mode = way.device ? known->activation : STORAGE_INACTIVE;
    if (way.device && way.mode == STORAGE_INACTIVE)
        way.mode = STORAGE_EXCLUSIVE;
    return way;
}

void storage_keep(const struct storage_case *of, struct storage_group *group)
{
    for (size_t i = 0; i < group->volume_count; i++) {
        struct storage_volume *volume = &group->volumes[i];
        const struct storage_volume *before = storage_volume_find(of->before, volume->name);
        const struct way way = begin(of, NULL, before ? before : volume);
        const struct kernel_mount *mount =
            way.mount ? way.mount : kernel_mount_find(of->view, way.device);
        volume->activation = way.mode;
        snprintf(volume->mount_point, sizeof(volume->mount_point), "%s", mount ? mount->point : "");
        if (before)
            memcpy(volume->options, before->options, sizeof(volume->options));
    }
}

/*
 * Return whether the volume has the wanted activation after the steps planned so far. In a volume
 * group that is not shared, exclusive and shared activation are the same.
 */
static bool is_as(const struct way *way, enum storage_activation wanted)
{
    bool active = way->mode != STORAGE_INACTIVE, wants = wanted != STORAGE_INACTIVE;
    return way->mode == wanted ||
           (active && wants && !(way->of->after ? way->of->after : way->of->before)->shared);
}

static void add_unmount(struct way *way, const struct storage_volume *volume,
                        const struct kernel_mount *mount)
{
    const struct kernel_mount *whole = kernel_mount_find(way->of->view, way->device);
    struct storage_step *step = add(way->plan, STORAGE_UNMOUNT, volume);
    memcpy(step->mount_point, mount->point, sizeof(step->mount_point));
    if (*mount->folder)
        snprintf(step->bound, sizeof(step->bound), "%s%s", whole ? whole->point : "/nonexistent",
                 mount->folder);
}

/* Plan to unmount the agent's own mount of the volume. */
static void unmount(struct way *way, const struct storage_volume *volume)
{
    if (way->mount)
        add_unmount(way, volume, way->mount);
    way->mount = NULL;
}

/* Plan to unmount all mounts of the device, the newest first. */
static void unmount_all(struct way *way, const struct storage_volume *volume)
{
    for (size_t i = way->of->view->mount_count; !way->unmounted && i-- > 0;) {
        const struct kernel_mount *mount = &way->of->view->mounts[i];
        if (kernel_mount_is_of(mount, way->device) && (way->mount || mount != way->first))
            add_unmount(way, volume, mount);
    }
    way->mount = NULL;
    way->unmounted = true;
}

static void plan_activation(struct way *way, const struct storage_volume *volume,
                            enum storage_activation wanted)
{
    if (is_as(way, wanted))
        return;
    if (way->mode != STORAGE_INACTIVE) {
        unmount_all(way, volume);
        add(way->plan, STORAGE_DEACTIVATE, volume)->mode = way->mode;
    }
    if (wanted != STORAGE_INACTIVE)
        add(way->plan, STORAGE_ACTIVATE, volume)->mode = wanted;
    way->mode = wanted;
}

/*
 * Plan the steps that create or enlarge the volume. Return false if the volume is missing and this
 * change must not create it.
 */
static bool plan_size(struct way *way)
{
    const struct lvm_group *group = way->of->there;
    const uint64_t extent = group ? group->extent : STORAGE_EXTENT;
    const uint64_t extents =
        way->after->size || group
            ? storage_extents(way->after, extent, group ? group->size : way->of->capacity)
            : 0;
    if (!way->there) {
        if (!way->of->change || way->before || way->of->terms.ends_unconfirmed)
            return false;
        add(way->plan, STORAGE_CREATE_VOLUME, way->after)->extents = way->after->size ? extents : 0;
        way->mode = STORAGE_EXCLUSIVE;
        way->is_new = true;
        return true;
    }
    if (way->of->change && !way->of->terms.ends_unconfirmed &&
        storage_is_resized(way->before, way->after) && extents * extent > way->there->size) {
        struct storage_step *step = add(way->plan, STORAGE_EXTEND_VOLUME, way->after);
        step->extents = extents;
        way->is_extended = true;
    } else if (way->device && way->device->size < way->there->size) {
        add(way->plan, STORAGE_REFRESH, way->after);
        way->is_extended = true;
    }
    return true;
}

bool storage_wants_file_system(const struct storage_volume *before,
                               const struct storage_volume *after)
{
    return after->type && (!before || before->type != after->type ||
                           (*after->overwrite && strcmp(before->overwrite, after->overwrite) != 0));
}

/*
 * Plan mkfs, unless the file system is already mounted. Return false if a rollback finds a file
 * system of another type mounted.
 */
static bool plan_format(struct way *way)
{
    const struct storage_volume *after = way->after;
    const struct kernel_mount *any =
        way->unmounted ? NULL : kernel_mount_find(way->of->view, way->device);
    const bool wanted = way->of->change && storage_wants_file_system(way->before, after);
    if (any && !strcmp(any->type, storage_type_name(after->type)))
        return true;
    if (any && way->of->terms.rollback)
        return false;
    if (!wanted || way->mode == STORAGE_INACTIVE || (way->of->terms.rollback && !way->is_new))
        return true;
    unmount_all(way, after);
    struct storage_step *step = add(way->plan, STORAGE_MAKE, after);
    step->mode = way->mode;
    step->is_new = way->is_new;
    return true;
}

/*
 * Plan to unmount the volume from a mount point other than the wanted one. Mounts that others have
 * added stay.
 */
static void leave_other_point(struct way *way)
{
    const struct kernel_mount *wanted =
        way->unmounted ? NULL : find_mount(way, way->after->mount_point);
    const bool configured =
        way->mount && way->before && !strcmp(way->mount->point, way->before->mount_point);
    if (way->mount != wanted && (!wanted || configured))
        unmount(way, way->after);
    way->mount = wanted;
}

/* Plan the steps that create, mount and grow the file system. These steps need an active volume. */
static void plan_file_system(struct way *way, char fault[512])
{
    const struct storage_volume *after = way->after, *before = way->before;
    if (!plan_format(way)) {
        snprintf(
            fault, 512, "%s/%s holds %s, and %s is configured. Configure the type that it has.",
            way->of->after->name, after->name, kernel_mount_find(way->of->view, way->device)->type,
            storage_type_name(after->type));
        return;
    }
    leave_other_point(way);
    if (way->is_new)
        plan_activation(way, after, after->activation);
    if (way->mode == STORAGE_INACTIVE || !*after->mount_point)
        return;
    const struct kernel_mount *cover = nesting_find_cover(way->of->view, way->mount);
    if (cover) {
        snprintf(fault, 512,
                 "The mount at %.150s hides %.100s/%.100s. Unmount it, and call the action start "
                 "of its group.",
                 cover->point, way->of->after->name, after->name);
        return;
    }
    bool mounts = !way->mount;
    if (mounts)
        add(way->plan, STORAGE_MOUNT, after);
    else if (before && strcmp(before->options, after->options) != 0)
        add(way->plan, STORAGE_REMOUNT, after);
    /*
     * Grow the file system whenever the configured size has changed, even if the volume is large
     * enough. An earlier commit may have enlarged the volume and then failed before it grew the
     * file system.
     */
    const bool resized = before && !way->of->terms.rollback && storage_is_resized(before, after);
    if (way->is_extended || resized || (mounts && !way->is_new))
        add(way->plan, STORAGE_GROW, after)->optional =
            way->of->terms.rollback && !way->is_extended;
    if (after->type == STORAGE_GFS2 && !way->is_new &&
        (mounts || (before && before->journals < after->journals)))
        add(way->plan, STORAGE_ADD_JOURNALS, after);
}

static void plan_volume(struct way *way, char fault[512])
{
    /*
     * Only an existing volume gets its configured activation here. A new volume stays exclusively
     * active until its file system is made.
     */
    if (way->there)
        plan_activation(way, way->after, way->after->activation);
    if (!plan_size(way)) {
        snprintf(fault, 512, "The logical volume %s/%s is missing. " STORAGE_CREATE_ADVICE,
                 way->of->after->name, way->after->name, way->of->after->name);
        return;
    }
    if (way->after->type != STORAGE_BARE)
        plan_file_system(way, fault);
    else if (way->is_new)
        plan_activation(way, way->after, way->after->activation);
    else if (way->before && way->before->type != STORAGE_BARE)
        unmount(way, way->before);
}

/*
 * Plan to unmount and deactivate a volume that a rollback removes from the configuration. A mount
 * or an activation that existed before the volume was configured is left alone. Return whether the
 * volume stays active.
 */
static bool plan_release(struct way *way, const struct storage_volume *volume)
{
    if (!volume->found_mounted)
        unmount(way, volume);
    if (way->mode == STORAGE_INACTIVE || volume->found_active)
        return way->mode != STORAGE_INACTIVE;
    struct storage_step *step = add(way->plan, STORAGE_DEACTIVATE, volume);
    step->mode = way->mode;
    step->optional = !way->of->before->shared;
    return false;
}

/*
 * Plan the steps for the volumes that were removed from the configuration. They are handled in
 * reverse order, because a later volume may be built on an earlier one.
 * @return Whether any of these volumes stays active.
 */
static bool plan_removals(const struct storage_case *of, struct storage_plan *plan)
{
    bool active = false;
    for (size_t i = of->before ? of->before->volume_count : 0; i-- > 0;) {
        const struct storage_volume *volume = &of->before->volumes[i];
        if (storage_volume_find(of->after, volume->name))
            continue;
        struct way way = begin(of, plan, volume);
        if (!way.there)
            continue;
        if (of->terms.rollback)
            active = plan_release(&way, volume) || active;
        else
            plan_activation(&way, volume, STORAGE_INACTIVE);
        if (storage_destroys_volume(of, volume->name))
            add(plan, STORAGE_DESTROY_VOLUME, volume);
    }
    return active;
}

/*
 * A missing disk has the device number 0, both in the configured group and in LVM's report, so the
 * two still match.
 */
const struct lvm_disk *storage_disk_leaving(const struct storage_case *of,
                                            const struct storage_disk *disk)
{
    if (storage_disk_find(of->after, disk->device))
        return NULL;
    for (size_t i = 0; disk->number && i < of->after->disk_count; i++)
        if (of->after->disks[i].number == disk->number)
            return NULL;
    return lvm_disk_find(of->there, disk->number);
}

/*
 * Plan the addition and removal of disks. A disk that only has a new name is neither added nor
 * removed.
 */
static void plan_disks(const struct storage_case *of, struct storage_plan *plan, char fault[512])
{
    for (size_t i = 0; i < of->after->disk_count; i++) {
        const struct storage_disk *disk = &of->after->disks[i];
        if (storage_disk_find(of->before, disk->device) || lvm_disk_find(of->there, disk->number))
            continue;
        if (of->change)
            add(plan, STORAGE_ADD_DISK, NULL)->disk = disk;
        else if (of->terms.rollback)
            snprintf(fault, 512, "%s is no disk of %s. Remove it from the configuration.",
                     disk->device, of->after->name);
    }
    for (size_t i = 0; of->change && i < of->before->disk_count; i++) {
        const struct lvm_disk *leaving = storage_disk_leaving(of, &of->before->disks[i]);
        if (leaving && !leaving->used)
            add(plan, STORAGE_REMOVE_DISK, NULL)->disk = &of->before->disks[i];
    }
}

/*
 * Move the steps that enlarge a volume or a file system to the end of the plan. They cannot be
 * undone, so they should run only after all other steps have succeeded.
 */
static void put_growth_last(struct storage_plan *plan)
{
    for (size_t i = 0, left = plan->count; left > 0; left--) {
        const struct storage_step step = plan->steps[i];
        if (step.verb != STORAGE_EXTEND_VOLUME && step.verb != STORAGE_GROW &&
            step.verb != STORAGE_ADD_JOURNALS) {
            i++;
            continue;
        }
        memmove(&plan->steps[i], &plan->steps[i + 1], (plan->count - i - 1) * sizeof(step));
        plan->steps[plan->count - 1] = step;
    }
}

static bool formats_old_volume(const struct storage_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++)
        if (plan->steps[i].verb == STORAGE_MAKE && !plan->steps[i].is_new)
            return true;
    return false;
}

void storage_plan_make(const struct storage_case *of, struct storage_plan *plan, char fault[512])
{
    *fault = 0;
    if (!of->there && (!of->after || !of->change || of->before || of->terms.ends_unconfirmed)) {
        if (of->after)
            snprintf(fault, 512, "LVM finds no volume group %s on its disks.", of->after->name);
        return;
    }
    if (!of->there)
        add(plan, STORAGE_CREATE_GROUP, NULL);
    else if (of->there->shared && !of->locking && !of->resting &&
             (of->change || !of->after || !of->after->lent))
        add(plan, STORAGE_START_LOCKS, NULL);
    const bool active = plan_removals(of, plan);
    if (of->there && of->before && of->after)
        plan_disks(of, plan, fault);
    for (size_t i = 0; of->after && i < of->after->volume_count; i++) {
        const struct storage_volume *volume = &of->after->volumes[i];
        const struct storage_volume *before = storage_volume_find(of->before, volume->name);
        struct way way = begin(of, plan, before ? before : volume);
        way.before = before;
        way.after = volume;
        plan_volume(&way, fault);
    }
    nesting_order_steps(plan, of->view);
    /*
     * Do not postpone the growth if an existing volume is formatted, since mkfs may need the new
     * size.
     */
    if (of->change && !formats_old_volume(plan))
        put_growth_last(plan);
    bool destroyed = !of->after && of->before->removal != STORAGE_KEEP && !of->terms.keeps_data;
    if (of->there && of->there->shared && of->locking && !destroyed && !active &&
        (!of->after || of->resting))
        add(plan, STORAGE_STOP_LOCKS, NULL);
    if (destroyed)
        add(plan, STORAGE_DESTROY_GROUP, NULL);
}
