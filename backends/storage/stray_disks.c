/*
 * Stray disks belong to a configured volume group but are not listed in the configuration, for
 * example after a rollback. LVM does not change a group with a missing disk, so LVM commands must
 * be given these disks too.
 */
#include <stdio.h>
#include <string.h>

#include "backends/storage/storage.h"
#include "base/array.h"
#include "base/string_match.h"

void storage_strays_list(struct storage *storage, void (*add)(void *arg, const char *device),
                         void *arg)
{
    uv_mutex_lock(&storage->lock);
    for (size_t i = 0; i < storage->stray_count; i++)
        add(arg, storage->strays[i].device);
    uv_mutex_unlock(&storage->lock);
}

/*
 * Return whether LVM lists all configured disks as part of the volume group. If a configured disk
 * is missing, a disk that LVM finds elsewhere may be a stale copy of it.
 */
static bool has_all_disks(const struct lvm_group *there, const struct storage_group *group)
{
    for (size_t i = 0; i < group->disk_count; i++) {
        const dev_t number = kernel_device_number(group->disks[i].device);
        if (!number || !lvm_disk_find(there, number))
            return false;
    }
    return true;
}

/*
 * Return whether a disk may be the backing disk of a DRBD volume. LVM sees the physical volume of a
 * DRBD device on its backing disk too.
 */
static bool is_below_drbd(struct storage *storage, const char *device)
{
    struct disk_content content;
    disk_judge(device, &storage->ending, &content);
    return content.state != DISK_HOLDS || strstr(content.name, "drbd") ||
           starts_with(content.user, "drbd");
}

static void remember(struct storage *storage, const char *device)
{
    size_t i = 0;
    uv_mutex_lock(&storage->lock);
    while (i < storage->stray_count && strcmp(storage->strays[i].device, device) != 0)
        i++;
    array_grow(&storage->strays, i, &storage->stray_room, sizeof(*storage->strays));
    snprintf(storage->strays[i].device, STORAGE_PATH_SIZE, "%s", device);
    storage->strays[i].found = uv_hrtime();
    storage->stray_count += i == storage->stray_count;
    uv_mutex_unlock(&storage->lock);
}

bool storage_strays_find(struct storage *storage, const struct lvm_group *there,
                         const struct storage_group *group)
{
    char *rest = NULL;
    bool found = false;
    if (!there || !there->missing || !group || !has_all_disks(there, group))
        return false;
    AUTO_FREE char *devices = storage_find_disks(storage, "vg_uuid", there->uuid);
    for (char *device = devices ? strtok_r(devices, " \n", &rest) : NULL; device;
         device = strtok_r(NULL, " \n", &rest)) {
        const dev_t number = kernel_device_number(device);
        if (!number || lvm_disk_find(there, number) || is_below_drbd(storage, device))
            continue;
        remember(storage, device);
        log_notice(AREA_STORAGE, "%s is a disk of %s, and is not configured", device, group->name);
        found = true;
    }
    return found;
}

void storage_strays_prune(struct storage *storage, const struct lvm_report *report, uint64_t asked)
{
    size_t count = 0;
    uv_mutex_lock(&storage->lock);
    for (size_t i = 0; i < storage->stray_count; i++)
        if (storage->strays[i].found >= asked ||
            lvm_group_of_disk(report, kernel_device_number(storage->strays[i].device)))
            storage->strays[count++] = storage->strays[i];
    storage->stray_count = count;
    uv_mutex_unlock(&storage->lock);
}

char *storage_find_disks(struct storage *storage, const char *field, const char *value)
{
    char selection[2 * LVM_NAME_SIZE];
    snprintf(selection, sizeof(selection), "%s=%s", field, value);
    return tool_read(ARGUMENTS("pvs", "--nolocking", "--readonly", "--shared", "--noheadings", "-o",
                               "pv_name", "-S", selection),
                     &storage->ending);
}
