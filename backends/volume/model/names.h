/*
 * Where the model of volumes is in the YANG data.
 */
#ifndef NORIA_VOLUME_NAMES_H
#define NORIA_VOLUME_NAMES_H

#define VOLUME_TOP "/noria-volume:volumes"
#define VOLUME_RESOURCE VOLUME_TOP "/resource"

/** Whose instances resources may follow. */
#define VOLUME_VRRP "/noria-vrrp:vrrp"

/** Whose logical volumes may be disks. */
#define VOLUME_STORAGE "/noria-storage:storage"

#endif
