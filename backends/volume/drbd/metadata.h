/*
 * DRBD's metadata on detached disks (drbdmeta(8)), and the identity of a disk. Functions that run
 * drbdmeta wait for it: for the threads of jobs.
 */
#ifndef NORIA_VOLUME_METADATA_H
#define NORIA_VOLUME_METADATA_H

#include <stdint.h>

#include "backends/volume/drbd/commands.h"
#include "backends/volume/model/version.h"

/** Where a volume is on this node. Its texts are borrowed. */
struct drbd_place {
    const char *minor;
    const char *disk;  /**< NULL: the node is diskless on purpose. */
    const char *meta;  /**< NULL: the metadata are internal. */
    const char *index; /**< Of the metadata on that device, or NULL. */
    enum drbd_version version;
    const atomic_bool *hurry;
};

/** The result of a search for metadata. */
enum drbd_metadata { DRBD_METADATA_UNKNOWN, DRBD_METADATA_NONE, DRBD_METADATA_VALID };

/** Look whether a volume has metadata. Internal ones follow the end of a disk that has grown. */
enum drbd_metadata drbd_metadata_look(const struct drbd_place *place);

/** Whether a volume's metadata are unchanged since create-md: they describe no data yet. */
bool drbd_metadata_are_new(const struct drbd_place *place);

/** Have new metadata say that the disk holds current data. @return false with the fault. */
bool drbd_metadata_declare(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE]);

/**
 * A number that stays with a disk under any name: made of its WWID or serial number, the UUID of a
 * mapped device, or the file of a loop device. Reads /sys alone; any thread.
 * @return The same number, not 0, for all disks that have none of these.
 */
uint64_t drbd_disk_identity(const char *device);

/** The size of a block device in octets; 0 if it is missing. Reads /sys alone; any thread. */
uint64_t drbd_disk_size(const char *device);

#endif
