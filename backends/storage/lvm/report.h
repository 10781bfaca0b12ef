/*
 * LVM's metadata as 'lvm fullreport' prints them: volume groups, disks and logical volumes. A
 * report is immutable and counted by reference. Any thread.
 */
#ifndef NORIA_STORAGE_REPORT_H
#define NORIA_STORAGE_REPORT_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "backends/storage/model/group.h"

#define LVM_NAME_SIZE 129
#define LVM_UUID_SIZE 39

/** A logical volume. */
struct lvm_volume {
    char name[LVM_NAME_SIZE];
    char uuid[LVM_UUID_SIZE];
    uint64_t size;        /**< In octets. */
    char holder[65];      /**< The exclusive user, by the agents' tag; or "". */
    uint32_t holder_node; /**< That node's number in the cluster. */
    bool formatted;       /**< Tagged: an agent has made a file system here. */
};

/** A disk. */
struct lvm_disk {
    char device[STORAGE_PATH_SIZE];
    dev_t number;
    uint64_t used; /**< In octets. */
};

/** A volume group. */
struct lvm_group {
    char name[LVM_NAME_SIZE];
    char uuid[LVM_UUID_SIZE];
    uint64_t size, free, extent; /**< In octets. */
    bool shared, sanlock;        /**< The lock type is dlm or sanlock; is sanlock. */
    bool other_locks;            /**< The lock type is neither of them, nor none. */
    unsigned missing;            /**< Disks that are not found. */
    struct lvm_disk *disks;
    size_t disk_count;
    struct lvm_volume *volumes;
    size_t volume_count;
};

/** All groups on some disks, at one moment. */
struct lvm_report {
    atomic_uint refs;
    int64_t read; /**< When, in nanoseconds since 1970 UTC. */
    struct lvm_group *groups;
    size_t group_count;
};

/** The options of 'lvm fullreport' that this parser needs, ended by NULL. */
extern const char *const lvm_report_options[];

/** Parse the output. @return With one reference; NULL if the output is not understood. */
struct lvm_report *lvm_report_read(const char *text, int64_t now);

/** The prefix of the tag that names a volume's exclusive user: a node's name and number follow. */
#define LVM_HOLDER_TAG "noria.holder="

/** The tag of a volume on which an agent has made a file system. */
#define LVM_FORMATTED_TAG "noria.formatted"

/**
 * The same report after a volume has become larger, so that LVM need not be asked for it.
 * @return With one reference; NULL for want of memory, or if there is no such volume.
 */
struct lvm_report *lvm_report_resized(const struct lvm_report *report, const char *group,
                                      const char *volume, uint64_t size);

/** One more reference; NULL gives NULL. */
struct lvm_report *lvm_report_ref(struct lvm_report *report);

/** Give a reference back; NULL is legal. */
void lvm_report_unref(struct lvm_report *report);

/** A group by name, or NULL. The report may be NULL. */
const struct lvm_group *lvm_group_find(const struct lvm_report *report, const char *name);

/** A volume by name, or NULL. The group may be NULL. */
const struct lvm_volume *lvm_volume_find(const struct lvm_group *group, const char *name);

/** Whether LVM keeps a volume for itself, as that for the locks of sanlock. */
bool lvm_volume_is_internal(const struct lvm_volume *volume);

/** A disk by device number, or NULL. The group may be NULL. */
const struct lvm_disk *lvm_disk_find(const struct lvm_group *group, dev_t number);

/** The group that has a disk, or NULL. No group has the number 0. */
const struct lvm_group *lvm_group_of_disk(const struct lvm_report *report, dev_t number);

#endif
