/*
 * The judge of storage: whether each volume group, its disks, its volumes and the lock manager do
 * what is configured. Pure; any thread. Observations borrow all that they point to.
 */
#ifndef NORIA_STORAGE_JUDGE_H
#define NORIA_STORAGE_JUDGE_H

#include "agent/event/judgement.h"
#include "backends/storage/sanlock.h"
#include "backends/storage/storage.h"

/** The topics of judgements. The scope of both is STORAGE_TOP. */
enum storage_topic { STORAGE_TOPIC_STATE, STORAGE_TOPIC_REMOVALS };

/** What is known of a logical volume. Each pointer is NULL if the node has no such thing. */
struct storage_volume_seen {
    const struct lvm_volume *there;
    const struct kernel_device *device;
    const struct kernel_mount *mount; /**< At the configured mount point, or else anywhere. */
    bool in_place;                    /**< That mount is the topmost at the configured point. */
    const struct storage_usage *usage;
    struct kernel_gfs2 gfs2;
    unsigned mounters; /**< Nodes that have mounted the GFS2. */
};

/** What is known of a volume group. */
struct storage_group_seen {
    const struct lyd_node *node;
    const struct storage_group *group;         /**< With the numbers of its disks. */
    const struct storage_volume_seen *volumes; /**< One for each volume of the group. */
    const struct lvm_group *there;             /**< NULL: LVM's report lacks the group. */
    struct storage_runtime runtime;
    const char *silence;      /**< Why LVM does not answer, or "". */
    bool outdated;            /**< LVM has not reported since the last change of its metadata. */
    bool changing;            /**< A commit or an order has run during the observation. */
    bool usage_silent;        /**< statfs(2) of some file system has not returned. */
    bool locking;             /**< The kernel shows that this node has joined the lockspace. */
    enum sanlock_lease lease; /**< SANLOCK_RENEWED unless sanlock has said otherwise. */
    unsigned nodes;           /**< Of the cluster, as far as dlm knows. */
    int64_t now;              /**< By milliseconds_now(). */
};

/** What is known of the lock manager. */
struct storage_locks_seen {
    bool needed;   /**< A shared group is configured, and is not stopped. */
    bool starting; /**< The agent is starting such a group. */
    bool sanlock;  /**< The manager is sanlock; else dlm_controld. */
    bool lent;     /**< The cluster manager starts the daemons. */
    enum kernel_daemon manager, lvmlockd;
    bool asked;                      /**< The manager has been queried since the agent's start. */
    const char *silence;             /**< Why the last query has failed, or "". */
    bool has_lockspaces;             /**< Of dlm, in the kernel. */
    const struct storage_wait *wait; /**< The oldest, or NULL. */
    bool unfenced, fencing_outdated;
};

/** The kinds of conditions. */
extern const struct condition_table storage_conditions;

/** Judge a group with its disks and volumes. */
void storage_judge_group(const struct storage_group_seen *seen, struct judgement *judgement);

/** Judge the lock manager. */
void storage_judge_locks(const struct storage_locks_seen *seen, struct judgement *judgement);

/**
 * Judge a pending removal, for STORAGE_TOPIC_REMOVALS.
 * @param names What is to be removed.
 * @param fault Why the last attempt has failed, or ""; NULL: only an earlier agent knows.
 */
void storage_judge_removal(const char *group, const char *names, const char *fault,
                           struct judgement *judgement);

#endif
