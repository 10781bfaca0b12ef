/*
 * The volumes that miss their disks, by the device UUID in their metadata. The UUID identifies a
 * renamed disk that has no serial number. Only jobs read metadata, so they get a copy of the list.
 */
#ifndef NORIA_VOLUME_OWNERS_H
#define NORIA_VOLUME_OWNERS_H

#include "backends/volume/volume.h"

/** List the volumes whose disks are detached. Core thread. @return For free(); NULL: no memory. */
struct volume_owners *volume_owners_copy(struct volume *volume);

/**
 * Check that the metadata with the disk's found_uuid are not those of another volume. Any thread.
 * @return false if they are, or if owners is NULL; the disk's state and why say so.
 */
bool volume_owners_check(const struct volume_owners *owners, const struct drbd_place *place,
                         struct volume_disk *disk);

/**
 * As volume_owners_check(), before a write. It also searches both devices at the positions where
 * the other volumes have their metadata. For the thread of a job.
 */
bool volume_owners_search(const struct volume_owners *owners, const struct drbd_place *place,
                          struct volume_disk *disk);

/** Mark a disk as foreign, because a device belongs to another volume. Any thread. */
void volume_owners_refuse(struct volume_disk *disk, const char *device, const char *resource,
                          unsigned number);

#endif
