/*
 * The YANG paths that the volume backend uses.
 */
#ifndef NORIA_VOLUME_NAMES_H
#define NORIA_VOLUME_NAMES_H

#define VOLUME_TOP "/noria-volume:volumes"
#define VOLUME_RESOURCE VOLUME_TOP "/resource"

/** The VRRP configuration, whose instances a resource may follow. */
#define VOLUME_VRRP "/noria-vrrp:vrrp"

/** The storage configuration, whose logical volumes may serve as DRBD disks. */
#define VOLUME_STORAGE "/noria-storage:storage"

#endif
