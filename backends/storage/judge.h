/*
 * The storage judge turns observations into conditions: it checks that each volume group, its
 * disks, its volumes and the lock manager match the configuration. The functions are pure. Any
 * thread. An observation borrows everything that it points to.
 */
#ifndef NORIA_STORAGE_JUDGE_H
#define NORIA_STORAGE_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/storage/sanlock.h"
#include "backends/storage/storage.h"

/** The topics on which the storage judge publishes conditions. The scope of both is STORAGE_TOP. */
enum storage_topic { STORAGE_TOPIC_STATE, STORAGE_TOPIC_REMOVALS };

/**
 * The observed state of a logical volume. Each pointer is NULL if the object does not exist on this
 * node.
 */
struct storage_volume_seen {
    const struct lvm_volume *there;
    const struct kernel_device *device;
    /** The mount at the configured mount point, or else any mount of the volume. */
    const struct kernel_mount *mount;
    bool in_place; /**< The volume is the topmost mount at the configured mount point. */
    const struct storage_usage *usage;
    struct kernel_gfs2 gfs2;
    unsigned mounters; /**< The number of nodes that have mounted the GFS2 file system. */
};

/** The observed state of a volume group. */
struct storage_group_seen {
    const struct lyd_node *node;
    /** The configuration, with the device numbers of its disks filled in. */
    const struct storage_group *group;
    const struct storage_volume_seen *volumes; /**< One for each volume of the group. */
    /** The group in LVM's report, or NULL if the report lacks it. */
    const struct lvm_group *there;
    struct storage_runtime runtime;
    const char *silence; /**< Why the query of LVM has failed, or "". */
    bool outdated;       /**< LVM's metadata have changed since its last report. */
    bool changing;       /**< A commit or an order has run during the observation. */
    bool usage_silent;   /**< statfs(2) of some file system has not returned. */
    bool locking;        /**< The kernel shows that this node has joined the group's lockspace. */
    /** The state of the sanlock lease. It is SANLOCK_RENEWED unless sanlock reports otherwise. */
    enum sanlock_lease lease;
    unsigned nodes; /**< The number of nodes in the cluster, according to dlm. */
    int64_t now;    /**< By milliseconds_now(). */
};

/** The observed state of the lock manager. */
struct storage_locks_seen {
    bool needed;   /**< A shared group is configured, and is not stopped. */
    bool starting; /**< The agent is starting a shared group. */
    bool sanlock;  /**< True for sanlock, false for dlm_controld. */
    bool lent;     /**< The cluster manager starts the daemons. */
    enum kernel_daemon manager, lvmlockd;
    bool asked;                      /**< The manager has been queried since the agent's start. */
    const char *silence;             /**< Why the last query has failed, or "". */
    bool has_lockspaces;             /**< The kernel has dlm lockspaces. */
    const struct storage_wait *wait; /**< The lockspace that has been blocked longest, or NULL. */
    bool unfenced, fencing_outdated;
};

/** The kinds of conditions that the storage backend reports. */
extern const struct condition_table storage_conditions;

/** Judge a group with its disks and volumes. */
void storage_judge_group(const struct storage_group_seen *seen, struct judgement *judgement);

/** Judge the lock manager. */
void storage_judge_locks(const struct storage_locks_seen *seen, struct judgement *judgement);

/**
 * Judge a pending removal of data, for STORAGE_TOPIC_REMOVALS.
 * @param names The names of the objects that are to be removed.
 * @param fault Why the last attempt has failed, or "" if it has not. NULL means unknown, because an
 *     earlier run of the agent made the attempt.
 */
void storage_judge_removal(const char *group, const char *names, const char *fault,
                           struct judgement *judgement);

#endif
