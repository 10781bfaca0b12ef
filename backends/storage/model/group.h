/*
 * A configured volume group as C values, for this node. Pure functions; any thread.
 */
#ifndef NORIA_STORAGE_GROUP_H
#define NORIA_STORAGE_GROUP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "agent/disk/content.h"

struct lyd_node;

#define STORAGE_TOP "/noria-storage:storage"
#define STORAGE_GROUP STORAGE_TOP "/volume-group"

/** Whose resources may use volume groups, too. */
#define STORAGE_CLUSTER "/noria-cluster:cluster"

/** Replicated volumes, which may lie on logical ones. */
#define STORAGE_RESOURCE "/noria-volume:volumes/resource"

#define STORAGE_NAME_SIZE 101
#define STORAGE_PATH_SIZE 256
#define STORAGE_SIGNATURE_SIZE 33
#define STORAGE_TABLE_SIZE 31

#define MEBIBYTE (UINT64_C(1) << 20)

/** How a node uses a logical volume. The values are those of the model. */
enum storage_activation {
    STORAGE_INACTIVE = 1,
    STORAGE_EXCLUSIVE,
    STORAGE_SHARED,
};

/** The fate of data whose configuration is removed. */
enum storage_removal {
    STORAGE_REFUSE,
    STORAGE_KEEP,
    STORAGE_DESTROY,
};

/** Types of file systems. */
enum storage_type {
    STORAGE_BARE, /**< There is none. */
    STORAGE_EXT4,
    STORAGE_XFS,
    STORAGE_GFS2,
};

/** A logical volume. */
struct storage_volume {
    char name[STORAGE_NAME_SIZE];
    uint64_t size;                      /**< In bytes; 0: the share counts. */
    unsigned share;                     /**< Of the group, in percent. */
    enum storage_activation activation; /**< On this node. */
    unsigned without;                   /**< How many nodes are excluded. */
    enum storage_removal removal;

    enum storage_type type;
    char mount_point[STORAGE_PATH_SIZE]; /**< "": it is not mounted. */
    char options[STORAGE_PATH_SIZE];     /**< Of mount(8), or "". */
    char overwrite[STORAGE_SIGNATURE_SIZE];
    char lock_table[STORAGE_TABLE_SIZE + STORAGE_NAME_SIZE * 2]; /**< Of GFS2; perhaps too long. */
    unsigned journals, journal_size;                             /**< Of GFS2; the size in MiB. */
    unsigned threshold;                                          /**< In percent. */

    /* Found on the node, while a change is planned: */
    struct disk_content content;      /**< Its text is "" until the volume is examined. */
    bool formatted;                   /**< The volume has had a file system. */
    bool found_active, found_mounted; /**< The volume's state when a commit adopted it. */
};

/** A disk of a group. */
struct storage_disk {
    char device[STORAGE_PATH_SIZE];
    char overwrite[STORAGE_SIGNATURE_SIZE];

    /* Found on the node, while a change is planned: */
    dev_t number;  /**< 0: there is no such device. */
    uint64_t size; /**< In octets. */
    struct disk_content content;
};

/** A volume group. */
struct storage_group {
    char name[STORAGE_NAME_SIZE];
    bool shared;
    bool sanlock;     /**< The locks are those of sanlock; else of dlm. */
    unsigned host_id; /**< Of this node, for sanlock; 0: it has none. */
    bool lent;        /**< The cluster manager activates and mounts its volumes. */
    enum storage_removal removal;
    struct storage_disk *disks;
    size_t disk_count;
    struct storage_volume *volumes;
    size_t volume_count;
};

/**
 * Read the configuration of a group.
 * @param node The list instance; NULL gives NULL.
 * @param host Name of this node.
 * @return To be freed with storage_group_free(); NULL for want of memory.
 */
struct storage_group *storage_group_new(const struct lyd_node *node, const char *host);

/**
 * Copy a group.
 * @return To be freed with storage_group_free(); NULL for NULL, or without memory.
 */
struct storage_group *storage_group_copy(const struct storage_group *group);

/** Free a group; NULL is legal. */
void storage_group_free(struct storage_group *group);

/** Have every volume be inactive, and nothing be mounted. */
void storage_group_rest(struct storage_group *group);

/** A volume by name, or NULL. The group may be NULL. */
struct storage_volume *storage_volume_find(const struct storage_group *group, const char *name);

/** A disk by its configured name, or NULL. The group may be NULL. */
const struct storage_disk *storage_disk_find(const struct storage_group *group, const char *device);

/**
 * Whether a path is the device of a volume, as LVM names it: /dev/GROUP/VOLUME, or
 * /dev/mapper/GROUP-VOLUME with the hyphens of both doubled.
 * @param volume NULL: of any one of the group.
 */
bool storage_is_volume(const char *path, const char *group, const char *volume);

/** Name of a type, as blkid(8) and mount(8) have it; "" of none. */
const char *storage_type_name(enum storage_type type);

#endif
