/*
 * The kernel's view of storage, from /proc, /sys and configfs. Reading starts no program, takes no
 * lock and touches no disk, so it never blocks. Any thread; a view belongs to its reader.
 */
#ifndef NORIA_STORAGE_KERNEL_H
#define NORIA_STORAGE_KERNEL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "backends/storage/lvm/report.h"

/** The device of an active logical volume. */
struct kernel_device {
    char uuid[2 * LVM_UUID_SIZE]; /**< Of the group and of the volume, without hyphens. */
    unsigned major, minor;
    uint64_t size; /**< In octets. */
    bool suspended, read_only;
};

/** A mount of the node, also where the agent has a mount namespace of its own. */
struct kernel_mount {
    unsigned major, minor;
    char point[STORAGE_PATH_SIZE];
    char folder[STORAGE_PATH_SIZE]; /**< The source folder of a bind mount; "": the root. */
    char type[16];
    bool read_only; /**< It was mounted so. */
    bool stopped;   /**< Read-only after an error, as ext4 is. */
};

/** All devices and mounts at one moment. */
struct kernel_view {
    struct kernel_device *devices;
    size_t device_count, device_room;
    struct kernel_mount *mounts;
    size_t mount_count, mount_room;
};

/** Read a view. @return To be freed with kernel_view_free(); NULL for want of memory. */
struct kernel_view *kernel_view_read(void);

/** Free a view; NULL is legal. */
void kernel_view_free(struct kernel_view *view);

/** The device of a logical volume, or NULL: it is not active. */
const struct kernel_device *kernel_device_find(const struct kernel_view *view,
                                               const struct lvm_group *group,
                                               const struct lvm_volume *volume);

/** Whether a volume is active, by name. LVM's internal volumes count, too. */
bool kernel_has_volume(const char *group, const char *volume);

/** The number of the block device at a path; 0: there is none. */
dev_t kernel_device_number(const char *path);

/** How many sectors were written to the block device at a path; UINT64_MAX: it is not known. */
uint64_t kernel_sectors_written(const char *path);

/** Whether a mount is one of a device. Either may be NULL. */
bool kernel_mount_is_of(const struct kernel_mount *mount, const struct kernel_device *device);

/** The first mount of all of a device, or NULL. @param device NULL gives NULL. */
const struct kernel_mount *kernel_mount_find(const struct kernel_view *view,
                                             const struct kernel_device *device);

/** The topmost mount on a folder, or NULL. */
const struct kernel_mount *kernel_mount_at(const struct kernel_view *view, const char *point);

/**
 * A volume's mount, or NULL. Without a device, as after a disk failure, the mount point decides.
 */
const struct kernel_mount *kernel_mount_of(const struct kernel_view *view,
                                           const struct kernel_device *device,
                                           const struct storage_volume *volume);

/** State of a mounted GFS2 file system. */
struct kernel_gfs2 {
    bool withdrawn, frozen, recovering;
    int journal; /**< Of this node; -1: it is not known. */
};

/**
 * Read the state of a mounted GFS2.
 * @param mount May be NULL.
 * @return false: no GFS2 is mounted.
 */
bool kernel_gfs2_read(const struct kernel_mount *mount, struct kernel_gfs2 *state);

/** Members of a dlm lockspace, as numbers of nodes. */
struct kernel_members {
    uint32_t nodes[64];
    size_t count;
};

/** Read the members of a lockspace. @return false: this node has not joined. */
bool kernel_members_read(const char *lockspace, struct kernel_members *members);

/** The names of all lockspaces, each ended by a zero byte, and one more at the end. To be freed. */
char *kernel_lockspaces(void);

/** Whether this node has joined any lockspace of dlm. */
bool kernel_has_lockspaces(void);

/** Whether this node has a shared group's lockspace of dlm, or its volume for sanlock. */
bool kernel_has_locks(const struct storage_group *group);

/** The number that this node has in the cluster; 0: dlm does not know. */
uint32_t kernel_own_node(void);

/** How many nodes the cluster has now; 0: dlm does not know. */
unsigned kernel_count_nodes(void);

/** Name of the cluster that dlm belongs to, or "". */
void kernel_cluster_name(char name[64]);

/** The state of a daemon's process. */
enum kernel_daemon { KERNEL_DAEMON_GONE, KERNEL_DAEMON_STOPPED, KERNEL_DAEMON_RUNS };

/** What a letter for the state in /proc/PID/stat means: see proc(5). */
enum kernel_daemon kernel_daemon_state(char letter);

/** The state of the process whose number is in a file; it is gone if it has another name. */
enum kernel_daemon kernel_daemon_read(const char *file, const char *name);

/** Whether that process is not gone. */
bool kernel_daemon_runs(const char *file, const char *name);

#endif
