/*
 * What LVM's metadata say: volume groups, their disks and their logical volumes, as 'lvm
 * fullreport' prints them.
 *
 * A report does not change once it is read; it is counted by reference. Any thread.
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
    char holder[65];      /**< The node that uses it exclusively, by the agents' tag; or "". */
    uint32_t holder_node; /**< Its number in the cluster. */
    bool formatted;       /**< An agent has made a file system on it, by its tag. */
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
    bool shared, sanlock;        /**< Its lock type is dlm or sanlock; it is sanlock. */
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

/** The options that have 'lvm fullreport' print what is read here, ended by NULL. */
extern const char *const lvm_report_options[];

/** Read what it printed. @return With one reference; NULL if it is not understood. */
struct lvm_report *lvm_report_read(const char *text, int64_t now);

/** The tag of a volume that says who uses it exclusively, before a node's name and number. */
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

/** A group by its name, or NULL; so it is without a report. */
const struct lvm_group *lvm_group_find(const struct lvm_report *report, const char *name);

/** A volume by its name, or NULL; so it is without a group. */
const struct lvm_volume *lvm_volume_find(const struct lvm_group *group, const char *name);

/** Whether LVM keeps a volume for itself, as that for the locks of sanlock. */
bool lvm_volume_is_internal(const struct lvm_volume *volume);

/** A disk by its device number, or NULL; so it is without a group. */
const struct lvm_disk *lvm_disk_find(const struct lvm_group *group, dev_t number);

/** The group that has a disk, or NULL; so it is for the number 0. */
const struct lvm_group *lvm_group_of_disk(const struct lvm_report *report, dev_t number);

#endif
