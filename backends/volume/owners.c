#include "backends/volume/owners.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"

struct owner {
    uint64_t uuid;
    char resource[128];
    unsigned number;
    /*
     * The meta-disk, or "" for internal metadata; and the index on the meta-disk, or "" for none.
     */
    char meta[128], index[16];
};

struct volume_owners {
    size_t count;
    struct owner list[];
};

struct volume_owners *volume_owners_copy(struct volume *volume)
{
    size_t room = 0;
    for (size_t i = 0; i < volume->runtime_count; i++)
        room += volume->runtimes[i].disk_count;
    struct volume_owners *owners = xcalloc(1, sizeof(*owners) + room * sizeof(*owners->list));
    for (size_t i = 0; i < volume->runtime_count; i++) {
        const struct volume_runtime *runtime = &volume->runtimes[i];
        CHILDREN(volume_node_of(volume, runtime->name), "volume", node) {
            const struct volume_disk *disk = volume_disk_find(runtime, leaf_number(node, "number"));
            if (!disk || !disk->uuid || disk->noted)
                continue;
            const struct drbd_place place = volume_disk_place(volume, node);
            if (!place.disk)
                continue;
            struct owner *owner = &owners->list[owners->count++];
            *owner = (struct owner){.uuid = disk->uuid, .number = disk->number};
            snprintf(owner->resource, sizeof(owner->resource), "%s", runtime->name);
            snprintf(owner->meta, sizeof(owner->meta), "%s", place.meta ? place.meta : "");
            snprintf(owner->index, sizeof(owner->index), "%s", place.index ? place.index : "");
        }
    }
    return owners;
}

void volume_owners_refuse(struct volume_disk *disk, const char *device, const char *resource,
                          unsigned number)
{
    disk->state = VOLUME_DISK_FOREIGN;
    snprintf(disk->why, sizeof(disk->why),
             "%s belongs to the volume %s/%u. The kernel may have renamed the disks: "
             "configure their names in /dev/disk/by-id.",
             device, resource, number);
}

static bool check_uuid(const struct volume_owners *owners, const char *device, uint64_t uuid,
                       struct volume_disk *disk)
{
    for (size_t i = 0; uuid != disk->uuid && i < owners->count; i++)
        if (owners->list[i].uuid == uuid) {
            volume_owners_refuse(disk, device, owners->list[i].resource, owners->list[i].number);
            return false;
        }
    return true;
}

bool volume_owners_check(const struct volume_owners *owners, const struct drbd_place *place,
                         struct volume_disk *disk)
{
    return check_uuid(owners, place->meta ? place->meta : place->disk, disk->found_uuid, disk);
}

static bool search_device(const struct volume_owners *owners, struct drbd_place probe,
                          const char *device, struct volume_disk *disk)
{
    bool read_internal = false, read_external = false;
    probe.disk = device;
    for (size_t i = 0; device && i < owners->count; i++) {
        const struct owner *owner = &owners->list[i];
        bool *was_read = *owner->meta ? &read_external : &read_internal;
        const bool shared = !strcmp(owner->meta, device);
        if (shared || owner->uuid == disk->uuid || (*was_read && !*owner->index))
            continue;
        *was_read |= !*owner->index;
        probe.meta = *owner->meta ? device : NULL;
        probe.index = *owner->index ? owner->index : NULL;
        const uint64_t uuid = drbd_metadata_uuid(&probe);
        for (size_t j = 0; j < owners->count; j++)
            if (owners->list[j].uuid == uuid && strcmp(owners->list[j].meta, device) != 0 &&
                !check_uuid(owners, device, uuid, disk))
                return false;
    }
    return true;
}

bool volume_owners_search(const struct volume_owners *owners, const struct drbd_place *place,
                          struct volume_disk *disk)
{
    return volume_owners_check(owners, place, disk) &&
           search_device(owners, *place, place->disk, disk) &&
           search_device(owners, *place, place->meta, disk);
}
