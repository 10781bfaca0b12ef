/*
 * A list of the volumes whose disks are detached, with the device UUID in each volume's DRBD
 * metadata. The UUID identifies a disk that the kernel has renamed and that has no serial number.
 * Metadata are read only on job threads, which get their own copy of the list.
 */
#ifndef NORIA_VOLUME_OWNERS_H
#define NORIA_VOLUME_OWNERS_H

#include "backends/volume/volume.h"

/**
 * List the volumes whose disks are detached. Core thread.
 * @return A list to release with free().
 */
struct volume_owners *volume_owners_copy(struct volume *volume);

/**
 * Check that the metadata just read (`disk->found_uuid`) do not belong to another volume. Any
 * thread.
 * @return false if the metadata belong to another volume, or if `owners` is NULL. `disk->state` and
 *     `disk->why` then give the reason.
 */
bool volume_owners_check(const struct volume_owners *owners, const struct drbd_place *place,
                         struct volume_disk *disk);

/**
 * Check like volume_owners_check(), but more thoroughly, before writing to a disk. It also searches
 * the disk and the meta-disk at the positions where other volumes have their metadata. Call it on
 * the thread of a job.
 */
bool volume_owners_search(const struct volume_owners *owners, const struct drbd_place *place,
                          struct volume_disk *disk);

/**
 * Mark `disk` as foreign, with the reason that `device` belongs to volume `number` of `resource`.
 * Any thread.
 */
void volume_owners_refuse(struct volume_disk *disk, const char *device, const char *resource,
                          unsigned number);

#endif
