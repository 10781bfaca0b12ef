/*
 * What uses a block device now. Read from /proc and /sys alone: any thread.
 */
#ifndef NORIA_DISK_USER_H
#define NORIA_DISK_USER_H

#include <stdbool.h>
#include <sys/types.h>

#define DISK_USER_SIZE 128

/**
 * Find a mount, a swap area or another device on a device or on one of its partitions.
 * @param[out] user "it is mounted at /srv", "dm-3 is built on it"; "" if there is none.
 * @return Whether there is one. Mounts that cannot be read count as one.
 */
bool disk_find_user(dev_t device, char user[DISK_USER_SIZE]);

/** disk_find_user() for the devices that are built on it alone. */
bool disk_find_holder(dev_t device, char user[DISK_USER_SIZE]);

#endif
