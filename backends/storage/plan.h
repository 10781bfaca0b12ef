/*
 * Planning a volume group: checks that refuse a change, and the steps in order. Pure functions of
 * the configuration before and after, and of the node's state. Any thread.
 */
#ifndef NORIA_STORAGE_PLAN_H
#define NORIA_STORAGE_PLAN_H

#include "backends/storage/consent.h"
#include "backends/storage/kernel.h"
#include "backends/storage/lvm/report.h"
#include "base/outcome.h"

/** Advice for a configured group or volume that is missing. It takes the group's name. */
#define STORAGE_CREATE_ADVICE                                                                      \
    "If it is lost, 'noria call storage volume-group %s create' makes an empty one."

/** Kinds of steps. */
enum storage_verb {
    STORAGE_CREATE_GROUP,
    STORAGE_START_LOCKS,
    STORAGE_ADD_DISK,
    STORAGE_REMOVE_DISK,
    STORAGE_CREATE_VOLUME, /**< Leaves the volume exclusively active. */
    STORAGE_EXTEND_VOLUME,
    STORAGE_REFRESH, /**< The device gets the size that another node has given the volume. */
    STORAGE_ACTIVATE,
    STORAGE_DEACTIVATE,
    STORAGE_MAKE, /**< The file system, unless it is there. */
    STORAGE_MOUNT,
    STORAGE_REMOUNT, /**< With other options. */
    STORAGE_UNMOUNT,
    STORAGE_GROW, /**< The file system, to its volume's size. */
    STORAGE_ADD_JOURNALS,
    STORAGE_STOP_LOCKS,
    STORAGE_DESTROY_VOLUME, /**< These two come once the change is stored for good. */
    STORAGE_DESTROY_GROUP,
};

/** A step. It borrows from the groups that the plan was made of. */
struct storage_step {
    enum storage_verb verb;
    const struct storage_volume *volume; /**< NULL: a step of the group. */
    const struct storage_disk *disk;
    uint64_t extents;             /**< Size of a volume; 0: its share counts. */
    enum storage_activation mode; /**< The volume's activation, wanted or present. */
    char mount_point[STORAGE_PATH_SIZE];
    char bound[2 * STORAGE_PATH_SIZE]; /**< The folder that a bind mount shows; else "". */
    bool is_new;                       /**< The volume is created by this plan. */
    bool optional;                     /**< Its failure is no fault. */

    /* The result: */
    bool overwrote;           /**< Data were destroyed, as 'overwrite' permitted. */
    bool in_use;              /**< The created volume has got files. */
    uint64_t sectors_written; /**< To the created volume, after this step. */
    bool done;
    bool failed; /**< The volume's later steps are skipped. */
};

/** Steps in order. Zero-initialise it; end it with storage_plan_free(). */
struct storage_plan {
    struct storage_step *steps;
    size_t count, room;
    bool failed; /**< Memory has run out. */
};

/** The input of the planner. */
struct storage_case {
    const struct storage_group *before; /**< NULL: the group is new. */
    const struct storage_group *after;  /**< NULL: the group is removed. */
    const struct lvm_group *there;      /**< NULL: LVM does not find the group. */
    const struct lvm_report *report;    /**< With the groups that its disks may belong to. */
    const struct kernel_view *view;
    struct storage_terms terms;
    bool change;       /**< A commit, which may create; else anything missing is a fault. */
    bool resting;      /**< An operator has ordered the group to stop. */
    bool locking;      /**< This node takes part in the group's locks. */
    uint64_t capacity; /**< Of the disks after the change, in octets: if there is no group yet. */
};

/** How many extents a volume is to have. @param size Of the group, in octets. */
uint64_t storage_extents(const struct storage_volume *volume, uint64_t extent, uint64_t size);

/** LVM's record of a disk that the new configuration lacks under any name; else NULL. */
const struct lvm_disk *storage_disk_leaving(const struct storage_case *of,
                                            const struct storage_disk *disk);

/** Whether a commit has to check a volume's file system: its type or 'overwrite' is new. */
bool storage_wants_file_system(const struct storage_volume *before,
                               const struct storage_volume *after);

/**
 * Refuse impossible changes, and those that would destroy data without consent. A rollback is
 * refused only if the whole group would be unusable.
 */
enum outcome storage_check(const struct storage_case *of, struct error *err);

/** Keep a group's volumes active and mounted as they are now: the cluster manager is in charge. */
void storage_keep(const struct storage_case *of, struct storage_group *group);

/** Add the steps. @param[out] fault Names a missing object that may not be created; else "". */
void storage_plan_make(const struct storage_case *of, struct storage_plan *plan, char fault[512]);

/** The data that a rollback keeps or makes anew, a line each. @return To be freed, or NULL. */
char *storage_plan_notes(const struct storage_case *of, const struct storage_plan *plan);

/** Whether a plan has a step with this verb. */
bool storage_plan_has(const struct storage_plan *plan, enum storage_verb verb);

/** Free what a plan owns, and empty it. */
void storage_plan_free(struct storage_plan *plan);

#endif
