/*
 * Decides which disks of this node's volumes may be attached, and records why others are not.
 *
 * DRBD's metadata name neither their resource nor their disk, so DRBD attaches whatever device has
 * the configured path. The agent therefore remembers the devices' identities, the UUID in the
 * metadata, and whether the disk has held data.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/disk/content.h"
#include "backends/volume/owners.h"
#include "backends/volume/volume.h"
#include "base/array.h"
#include "base/string_match.h"

#define NO_METADATA                                                                                \
    "A disk of this node has no metadata: call the action create-metadata of the volume."

struct volume_disk *volume_disk_find(const struct volume_runtime *runtime, unsigned number)
{
    for (size_t i = 0; i < runtime->disk_count; i++)
        if (runtime->disks[i].number == number)
            return &runtime->disks[i];
    return NULL;
}

void volume_disks_set(struct volume_runtime *runtime, const struct lyd_node *node)
{
    size_t kept = 0;
    for (size_t i = 0; i < runtime->disk_count; i++)
        if (volume_place_of(node, runtime->disks[i].number))
            runtime->disks[kept++] = runtime->disks[i];
    runtime->disk_count = kept;
    CHILDREN(node, "volume", place) {
        const unsigned number = leaf_number(place, "number");
        if (!volume_disk_find(runtime, number))
            ARRAY_APPEND(runtime->disks, runtime->disk_count, runtime->disk_room,
                         (struct volume_disk){.number = number, .probe = true});
    }
}

struct drbd_place volume_disk_place(struct volume *volume, const struct lyd_node *place)
{
    return (struct drbd_place){.minor = leaf_value(place, "minor"),
                               .disk = volume_on_node(place, volume->node, "disk"),
                               .meta = volume_meta_disk(place, volume->node),
                               .index = volume_on_node(place, volume->node, "meta-disk-index"),
                               .version = volume->version,
                               .hurry = &volume->ending};
}

/* Checks before a disk is attached. */

/*
 * Return whether a device is a disk that some volume has lost through renaming: the device's
 * `identity` equals that volume's `former` identity, but the volume's configured path `name` leads
 * elsewhere.
 */
static bool is_missed(uint64_t identity, uint64_t former, const char *name)
{
    return identity == former && name && drbd_disk_identity(name) != former;
}

static bool check_device(struct volume *volume, const char *device, struct volume_disk *disk)
{
    const uint64_t identity = device ? drbd_disk_identity(device) : DRBD_NO_IDENTITY;
    if (identity == DRBD_NO_IDENTITY || identity == disk->identity ||
        identity == disk->meta_identity)
        return true;
    for (size_t i = 0; i < volume->runtime_count; i++) {
        const struct volume_runtime *owner = &volume->runtimes[i];
        CHILDREN(volume_node_of(volume, owner->name), "volume", node) {
            const struct volume_disk *had = volume_disk_find(owner, leaf_number(node, "number"));
            const struct drbd_place has = volume_disk_place(volume, node);
            if (!had || (!is_missed(identity, had->identity, has.disk) &&
                         !is_missed(identity, had->meta_identity, has.meta)))
                continue;
            volume_owners_refuse(disk, device, owner->name, had->number);
            return false;
        }
    }
    return true;
}

bool volume_disk_check_owner(struct volume *volume, const struct drbd_place *place,
                             struct volume_disk *disk)
{
    return check_device(volume, place->disk, disk) && check_device(volume, place->meta, disk);
}

/*
 * Return whether the disk has other DRBD metadata than the volume had before. Compare the UUID in
 * the metadata if possible, since it also distinguishes disks without a serial number. Otherwise
 * compare the device's identity, because earlier releases stored no UUID.
 */
static bool has_other_metadata(const struct drbd_place *place, const struct volume_disk *disk)
{
    const uint64_t former = disk->meta_identity ? disk->meta_identity : disk->identity;
    if (disk->uuid && disk->found_uuid && !disk->confirmed)
        return disk->found_uuid != disk->uuid;
    return former && drbd_disk_identity(place->meta ? place->meta : place->disk) != former;
}

/*
 * Return the reason to doubt that a disk is the one that the volume had, or NULL if there is none.
 */
static const char *find_doubt(const struct drbd_place *place, const struct volume_disk *disk)
{
    struct disk_content content;
    if (has_other_metadata(place, disk))
        return place->meta ? "its meta-disk has other metadata" : "it has other metadata";
    if (!place->meta)
        return NULL;
    if (disk->identity && drbd_disk_identity(place->disk) != disk->identity)
        return "it is another device";
    /*
     * An empty disk is plausible only if the stored state says that it never held data. Without
     * stored state, as on a reinstalled node, an empty disk is doubtful.
     */
    if (disk->identity && !disk->used)
        return NULL;
    disk_judge(place->disk, place->hurry, &content);
    return content.state == DISK_EMPTY     ? "it is empty"
           : content.state == DISK_UNKNOWN ? "it cannot be read"
                                           : NULL;
}

const char *volume_disk_version_advice(const struct drbd_place *place)
{
    return place->version == DRBD_9
               ? "The metadata are those of DRBD 8.4 (v08), and the kernel has DRBD 9. Call the "
                 "action convert-metadata of the volume, which keeps the data."
               : "The metadata are those of DRBD 9 (v09), and the kernel has DRBD 8.4. Install "
                 "DRBD 9 for this kernel to use the data.";
}

static bool survey_metadata(const struct volume_owners *owners, const struct drbd_place *place,
                            struct volume_disk *disk)
{
    const enum drbd_metadata found = drbd_metadata_look(place, &disk->found_uuid);
    const char *doubt;
    if (!volume_owners_check(owners, place, disk))
        return false;
    if (found == DRBD_METADATA_NONE) {
        disk->state = VOLUME_DISK_BARE;
        snprintf(disk->why, sizeof(disk->why), NO_METADATA);
    } else if (found == DRBD_METADATA_UNKNOWN && !place->meta && disk->required) {
        return false; /* Let the attach fail: DRBD cannot read the disk either, and reports why. */
    } else if ((doubt = find_doubt(place, disk)) && !drbd_metadata_are_new(place)) {
        disk->state = VOLUME_DISK_FOREIGN;
        snprintf(
            disk->why, sizeof(disk->why),
            "%s is not the disk that the volume had: %s. If the disk is "
            "new, call create-metadata of the volume. If the old disk has another name now, "
            "configure that. If this one is an exact copy, call attach with confirm same-data.",
            place->disk, doubt);
    } else if (found == DRBD_METADATA_OTHER) {
        disk->state = VOLUME_DISK_FOREIGN;
        snprintf(disk->why, sizeof(disk->why), "%s", volume_disk_version_advice(place));
        return true;
    }
    return false;
}

bool volume_disk_survey(const struct volume_owners *owners, const struct drbd_place *place,
                        struct volume_disk *disk)
{
    const char *missing = access(place->disk, F_OK)                  ? place->disk
                          : place->meta && access(place->meta, F_OK) ? place->meta
                                                                     : NULL;
    disk->state = VOLUME_DISK_FINE;
    if (!missing)
        return survey_metadata(owners, place, disk);
    /*
     * If the current commit requires the missing disk, let the attach go ahead, so that DRBD's
     * refusal fails the commit.
     */
    if (!disk->required) {
        disk->state = VOLUME_DISK_MISSING;
        snprintf(disk->why, sizeof(disk->why),
                 "There is no device %s. The agent attaches it when it is there.", missing);
    }
    return false;
}

/* Tracking the disks while the resource is up. */

void volume_disk_lose(struct volume *volume, struct volume_disk *disk)
{
    disk->state = VOLUME_DISK_LOST;
    snprintf(disk->why, sizeof(disk->why), "Look at the disk, then call the action attach.");
    state_file_changed(volume->stored_state);
}

static bool is_attached(const struct drbd_device *device)
{
    static const char *const states[] = {"Inconsistent", "Outdated", "Consistent", "UpToDate"};
    return device && string_index(device->disk, states, COUNT(states)) >= 0;
}

/*
 * Return whether a disk may have been written to: its state is not Inconsistent, or a peer has
 * current data to send to it.
 */
static bool is_written(const struct drbd_resource *resource, const struct drbd_device *device)
{
    return strcmp(device->disk, "Inconsistent") != 0 || drbd_current_peer(resource, device->volume);
}

/*
 * Return whether the configured path of the disk or meta-disk has moved to another device since
 * DRBD attached it.
 */
static bool is_renamed(const struct drbd_place *place)
{
    return place->disk &&
           (drbd_disk_backs(place->disk, place->minor) == DRBD_BACKING_OTHER ||
            (place->meta && drbd_disk_backs(place->meta, place->minor) == DRBD_BACKING_OTHER));
}

static void note_attached(struct volume *volume, struct volume_runtime *runtime,
                          struct volume_disk *disk, const struct lyd_node *node)
{
    const struct drbd_place place = volume_disk_place(volume, volume_place_of(node, disk->number));
    disk->fresh = false;
    disk->noted = disk->probe = true;
    /*
     * The configured path leads to another device than DRBD has attached. Keep the stored
     * identities, which belong to the attached devices.
     */
    if (is_renamed(&place) && disk->identity) {
        disk->state = VOLUME_DISK_FINE;
        return;
    }
    const uint64_t identity = place.disk ? drbd_disk_identity(place.disk) : 0;
    /* A different disk is attached, so this node cannot claim to have the newest data any more. */
    if (disk->identity && disk->identity != identity)
        runtime->ahead = false;
    /*
     * Update the stored UUID. `found_uuid` is 0 if the agent has not examined the disk before the
     * attach. In that case, keep the stored UUID if the agent has merely restarted, and forget it
     * if somebody has attached a disk by hand.
     */
    if (disk->found_uuid || disk->identity != identity || disk->state != VOLUME_DISK_FINE)
        disk->uuid = disk->found_uuid;
    disk->found_uuid = 0;
    disk->state = VOLUME_DISK_FINE;
    disk->identity = identity;
    disk->meta_identity = place.meta ? drbd_disk_identity(place.meta) : 0;
    state_file_changed(volume->stored_state);
}

void volume_disks_follow(struct volume *volume, struct volume_runtime *runtime,
                         const struct lyd_node *node)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
    const char *fault = NULL;
    for (size_t i = 0; i < runtime->disk_count; i++) {
        struct volume_disk *disk = &runtime->disks[i];
        const struct drbd_device *device =
            resource ? drbd_device_find(resource, disk->number) : NULL;
        const bool attached = is_attached(device) && !disk->changed;
        if (attached && !disk->noted)
            note_attached(volume, runtime, disk, node);
        disk->noted = attached;
        disk->had_data |= disk->used || (device && drbd_has_current(resource, device));
        if (!drbd_is_primary(resource))
            disk->percent = 0;
        if (attached && disk->erased && is_written(resource, device)) {
            disk->erased = false;
            state_file_changed(volume->stored_state);
        }
        if (!fault && resource && disk->state != VOLUME_DISK_FINE &&
            disk->state != VOLUME_DISK_LOST && *disk->why)
            fault = disk->why;
    }
    volume_runtime_set_fault(volume, runtime, VOLUME_FAULT_DISK, fault);
}
