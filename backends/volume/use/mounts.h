/*
 * The mounts of DRBD's devices on the node, even if the agent has a mount namespace of its own. Any
 * thread.
 */
#ifndef NORIA_VOLUME_MOUNTS_H
#define NORIA_VOLUME_MOUNTS_H

#include <stdbool.h>
#include <sys/types.h>

#include "base/mount_line.h"

/** Of DRBD's devices (Documentation/admin-guide/devices.txt). */
#define VOLUME_MAJOR 147

/** The mounts that a process sees, as text. @return To be freed; NULL if they cannot be read. */
char *volume_mounts_of(pid_t pid);

/** The node's mounts: volume_mounts_of() process 1. */
char *volume_mounts(void);

/**
 * Read the next mount.
 * @param[in,out] at A place in such a text; NULL is legal.
 * @return false behind the last one.
 */
bool volume_mount_next(const char **at, struct mount_line *mount);

/**
 * Find the newest mount of a device.
 * @param mounts Of volume_mounts(); NULL: there is none.
 * @param where Only at this folder, however its path is written; NULL: anywhere.
 * @param[out] mount Of use if there is one.
 */
bool volume_mount_find(const char *mounts, unsigned minor, const char *where,
                       struct mount_line *mount);

/** Whether a mount takes no writes, though its options do not ask for that. @param options Or NULL.
 */
bool volume_mount_is_closed(const struct mount_line *mount, const char *options);

/** Find a mount at a folder whose device is not DRBD's. */
bool volume_mount_find_other(const char *mounts, const char *where, struct mount_line *mount);

/** volume_mount_find() where only the answer matters. */
bool volume_is_mounted(const char *mounts, unsigned minor, const char *where);

#endif
