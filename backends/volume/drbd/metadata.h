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
enum drbd_metadata {
    DRBD_METADATA_UNKNOWN,
    DRBD_METADATA_NONE,
    DRBD_METADATA_VALID,
    DRBD_METADATA_OTHER, /**< In the format of the other version of DRBD. */
};

/**
 * Look whether a volume has metadata. Internal ones follow the end of a disk that has grown.
 * @param[out] uuid The random device UUID that drbdadm gives to new metadata; 0: they have none.
 */
enum drbd_metadata drbd_metadata_look(const struct drbd_place *place, uint64_t *uuid);

/** The device UUID of metadata of either version; 0: none was read. It writes nothing. */
uint64_t drbd_metadata_uuid(const struct drbd_place *place);

/** Convert metadata of DRBD 8.4 for DRBD 9. Only for DRBD_METADATA_OTHER: it resets any others. */
bool drbd_metadata_convert(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE]);

/** Erase metadata of the other version, if there are any. @return false with the fault. */
bool drbd_metadata_wipe_other(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE]);

/** Whether a volume's metadata are unchanged since create-md: they describe no data yet. */
bool drbd_metadata_are_new(const struct drbd_place *place);

/** Have new metadata say that the disk holds current data. @return false with the fault. */
bool drbd_metadata_declare(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE]);

/** The identity of all disks without one of their own: the FNV-1a hash of nothing. */
#define DRBD_NO_IDENTITY UINT64_C(0xcbf29ce484222325)

/**
 * A number that stays with a disk under any name: made of its WWID or serial number, the UUID of a
 * mapped device, or the file of a loop device. Reads /sys alone; any thread.
 * @return DRBD_NO_IDENTITY for a disk that has none of these.
 */
uint64_t drbd_disk_identity(const char *device);

/** Whether a name leads to a device that DRBD has attached. */
enum drbd_backing { DRBD_BACKING_UNKNOWN, DRBD_BACKING_SAME, DRBD_BACKING_OTHER };

/** Ask the kernel whether a device is a disk or meta-disk of a minor. Reads /sys alone; any thread.
 */
enum drbd_backing drbd_disk_backs(const char *device, const char *minor);

/** The size of a block device in octets; 0 if it is missing. Reads /sys alone; any thread. */
uint64_t drbd_disk_size(const char *device);

#endif
