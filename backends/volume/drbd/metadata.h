/*
 * Reads and writes DRBD's metadata on detached disks (drbdmeta(8)), and identifies disks. The
 * functions that run drbdmeta block, so call them only on a worker job's thread, never on the core
 * thread.
 */
#ifndef NORIA_VOLUME_METADATA_H
#define NORIA_VOLUME_METADATA_H

#include <stdint.h>

#include "backends/volume/drbd/commands.h"
#include "backends/volume/model/version.h"

/** The devices that a volume uses on this node. The strings are borrowed. */
struct drbd_place {
    const char *minor;
    const char *disk;  /**< The backing disk, or NULL if the node is diskless on purpose. */
    const char *meta;  /**< The meta-disk, or NULL if the metadata are internal. */
    const char *index; /**< The index of the metadata on the meta-disk, or NULL. */
    enum drbd_version version;
    const atomic_bool *hurry;
};

/** The result of a search for metadata. */
enum drbd_metadata {
    DRBD_METADATA_UNKNOWN,
    DRBD_METADATA_NONE,
    DRBD_METADATA_VALID,
    DRBD_METADATA_OTHER, /**< The metadata have the format of the other DRBD version (8.4 or 9). */
};

/**
 * Check whether a volume has metadata. If the disk has grown, internal metadata are moved to its
 * new end.
 * @param[out] uuid The random device UUID that drbdadm gives to new metadata, or 0 if they have
 *     none.
 */
enum drbd_metadata drbd_metadata_look(const struct drbd_place *place, uint64_t *uuid);

/**
 * Return the device UUID in the metadata of either DRBD version, or 0 if none can be read. Writes
 * nothing to the disk.
 */
uint64_t drbd_metadata_uuid(const struct drbd_place *place);

/**
 * Convert metadata from DRBD 8.4 to DRBD 9. Call it only for DRBD_METADATA_OTHER, because it resets
 * any other metadata.
 */
bool drbd_metadata_convert(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE]);

/**
 * Erase metadata of the other DRBD version, if there are any. On failure, return false with the
 * error in `fault`.
 */
bool drbd_metadata_wipe_other(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE]);

/**
 * Return whether a volume's metadata are unchanged since create-md, so that they describe no data
 * yet.
 */
bool drbd_metadata_are_new(const struct drbd_place *place);

/**
 * Mark new metadata as consistent and up to date, so that DRBD keeps the disk's data. On failure,
 * return false with the error in `fault`.
 */
bool drbd_metadata_declare(const struct drbd_place *place, char fault[VOLUME_FAULT_SIZE]);

/**
 * The value of drbd_disk_identity() for any disk that cannot be identified. It is the FNV-1a hash
 * of the empty string.
 */
#define DRBD_NO_IDENTITY UINT64_C(0xcbf29ce484222325)

/**
 * Return a hash that identifies a disk whatever its path is. It is made from the WWID or serial
 * number, the UUID of a mapped device, or the file of a loop device. Reads only /sys. Any thread.
 * @return DRBD_NO_IDENTITY for a disk that has none of these.
 */
uint64_t drbd_disk_identity(const char *device);

/** Says whether a device path refers to a device that DRBD has attached. */
enum drbd_backing { DRBD_BACKING_UNKNOWN, DRBD_BACKING_SAME, DRBD_BACKING_OTHER };

/**
 * Check whether a device is the attached disk or meta-disk of a DRBD minor. It only reads /sys. Any
 * thread.
 */
enum drbd_backing drbd_disk_backs(const char *device, const char *minor);

/**
 * Return the size of a block device in bytes, or 0 if it is missing. Reads only /sys. Any thread.
 */
uint64_t drbd_disk_size(const char *device);

#endif
