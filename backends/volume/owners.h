/*
 * A list of the volumes whose disks are detached, with the device UUID of each one's metadata. The
 * UUID identifies a renamed disk that has no serial number. Only job threads read metadata, so they
 * get a copy of the list.
 */
#ifndef NORIA_VOLUME_OWNERS_H
#define NORIA_VOLUME_OWNERS_H

#include "backends/volume/volume.h"

/**
 * List the volumes whose disks are detached. Core thread.
 * @return A list to release with free(), or NULL if out of memory.
 */
struct volume_owners *volume_owners_copy(struct volume *volume);

/**
 * Check that the metadata just read (disk->found_uuid) do not belong to another volume. Any thread.
 * @return false if they do, or if owners is NULL. disk->state and disk->why then give the reason.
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

/** Mark a disk as foreign, because a device belongs to another volume. Any thread. */
void volume_owners_refuse(struct volume_disk *disk, const char *device, const char *resource,
                          unsigned number);

#endif
