/*
 * The inside of the storage backend, for its files.
 *
 *     configuration ──plan.c──► steps ──steps.c──► lvm, mkfs, mount ──► kernel
 *     watcher: 'lvm fullreport' without locks ──► report      readers ◄── report, /sys, /proc
 *              observe.c ──► judge.c ──► conditions
 *
 * Three threads: the core thread takes commits and calls. The worker does what they ask for, one
 * after the other, and waits for tools. The watcher looks, and never holds up the two.
 */
#ifndef NORIA_STORAGE_STORAGE_H
#define NORIA_STORAGE_STORAGE_H

#include <stdatomic.h>

#include "agent/core/backend.h"
#include "agent/orders/orders.h"
#include "agent/transaction/transaction.h"
#include "backends/storage/lvm/commands.h"
#include "backends/storage/model/area.h"
#include "backends/storage/plan.h"
#include "base/state_file.h"

/** Orders on a volume group. */
enum storage_order {
    STORAGE_ORDER_NONE = ORDER_NONE,
    STORAGE_ORDER_STOP,
};

/** The runtime state of a configured group, beside LVM's metadata. */
struct storage_runtime {
    char name[STORAGE_NAME_SIZE];
    struct order order;
    char fault[512]; /**< Why the group differs from its configuration, or "". */
    bool known;      /**< The worker has reconciled the group, or has tried. */
    int64_t since;   /**< When it last ceased to be known, by milliseconds_now(). */
};

/** How full a file system is. */
struct storage_usage {
    char point[STORAGE_PATH_SIZE];
    uint64_t capacity, used; /**< In octets. */
    bool stopped;            /**< XFS has shut down after an error: all calls fail. */
};

/** A lockspace that waits, and the reason. */
struct storage_wait {
    char lockspace[65];
    char what[65];
    unsigned long lost; /**< A node that has left the lockspace, or 0. */
    int64_t since;      /**< Nanoseconds since 1970 UTC. */
};

/** A disk of a configured group that the configuration does not list. */
struct storage_stray {
    char device[STORAGE_PATH_SIZE];
    uint64_t found; /**< By uv_hrtime(). */
};

/** The outcome of the watcher's last queries, beside the usages and the waits. */
struct storage_answers {
    bool usage_silent; /**< The query of the file systems has not ended by itself. */
    bool asked;        /**< The lock manager has been queried, or need not be. */
    unsigned changes;  /**< storage->changes before that query. */
    char silence[512]; /**< Why that query has failed, or "". */
    char *sanlock;     /**< What 'sanlock client status -D' has printed. Owned; or NULL. */
};

/** Something for the worker to do. */
struct storage_job {
    void (*run)(struct storage_job *job);  /**< On the worker. */
    void (*done)(struct storage_job *job); /**< On the core thread, after that. */
    struct storage *storage;
    struct storage_job *next;
};

/** The backend's own. */
struct storage {
    struct backend *backend;
    char host[65]; /**< Name of this node. */
    struct orders *orders;
    uv_thread_t worker, watcher;
    atomic_bool ending;
    atomic_bool wanted;       /**< A reader has looked. */
    atomic_uint changes;      /**< Counts the ends of commits, starts and stops. */
    atomic_uint commits;      /**< Commits in progress: the watcher starts no tool then. */
    unsigned background_jobs; /**< Jobs outside of commits. Core thread. */
    struct storage_pending_removal *removals; /**< Data that are to be removed. Core thread. */
    struct state_file *removals_file;
    bool removals_changed;            /**< The file is to be stored before the next commit. */
    atomic_uint removals_idle;        /**< Removals that no transaction or job holds. */
    struct storage_cleanup *cleanups; /**< Volumes that may still be mounted. Core thread. */
    struct state_file *cleanups_file;
    atomic_uint cleanups_due; /**< Cleanups that are to be retried. */
    struct transactions_follower follower;
    bool unconfirmed;         /**< A pending confirmed commit has changed storage. Core thread. */
    struct storage_job *left; /**< The worker's: jobs whose done() is still due. */
    unsigned turn;            /**< The worker's: how many jobs it has begun. */
    struct storage_answers answers; /**< The watcher's. */

    uv_mutex_t lock; /**< Guards what follows. */
    uv_cond_t wake;  /**< For both threads. */
    struct storage_job *first, **last;
    struct snapshot *applied;  /**< The newest applied commit, stored or not. */
    char *dlm_conf;            /**< Text for dlm.conf(5). Owned. */
    bool dlm_conf_written;     /**< dlm.conf has that text, or another author. */
    bool stale;                /**< LVM's metadata have changed since the report. */
    unsigned steps;            /**< Counts the steps that have changed LVM's metadata. */
    struct lvm_report *report; /**< NULL: LVM does not answer. */
    char silence[512];         /**< Why not. */
    struct storage_runtime *runtimes;
    size_t runtime_count, runtime_room;
    struct storage_usage *usages;
    size_t usage_count, usage_room;
    struct storage_stray *strays;
    size_t stray_count, stray_room;
    struct storage_wait *waits;
    size_t wait_count, wait_room;
};

/** A volume group in a commit, or in another job. */
struct storage_part {
    struct storage_group *before, *after; /**< Owned; either may be NULL. */
    struct storage_group wide;            /**< With the disks of both, which it owns. For tools. */
    struct storage_terms terms;
    struct lvm_report *report; /**< The plan's input. One reference; or NULL. */
    struct storage_plan plan;
    char *notes; /**< See storage_plan_notes(). Owned; or NULL. */
    bool undo_failed;
    char *left;      /**< The leftovers of a failed undo, as sentences. Owned; or NULL. */
    bool keeps;      /**< After a failed step nothing is undone, and other volumes go on. */
    char fault[512]; /**< A difference that remains after the part has run; or "". */
    struct storage_pending_removal *removal; /**< The data that the part destroys, or NULL. */
};

/* worker.c */

/** Begin with the worker. @return false with errno. */
bool storage_worker_begin(struct storage *storage);

/** Stop the worker when its jobs are done. */
void storage_worker_end(struct storage *storage);

/** Queue a job. Core thread. @param job The caller's until done() is called. */
void storage_worker_submit(struct storage *storage, struct storage_job *job);

/* parts.c: on the worker, but for the first two */

/** Begin a part. Takes the groups. @return false for want of memory. */
bool storage_part_begin(struct storage_part *part, struct storage_group *before,
                        struct storage_group *after);

/** Free a part's content. */
void storage_part_end(struct storage_part *part);

/**
 * Examine the node, check the change, and plan its steps.
 * @param change A commit; else a missing object is a fault of the part.
 * @param resting An operator has ordered the group to stop.
 */
enum outcome storage_part_plan(struct storage *storage, struct storage_part *part, bool change,
                               bool resting, struct error *err);

/**
 * Run the steps. If one fails, those before are undone, unless the part keeps them. A volume that a
 * lost node has locked is a fault of the part, as it comes up later.
 * @return false with what went wrong.
 */
bool storage_part_run(struct storage *storage, struct storage_part *part, char text[512]);

/** Mark the report stale if a step that was run or undone may have changed LVM's metadata. */
void storage_note_step(struct storage *storage, const struct storage_step *step);

/**
 * Run the steps that cannot be undone: remove volumes and groups with their data.
 * @return false with the error.
 */
bool storage_part_finish(struct storage *storage, struct storage_part *part, char text[512]);

/* undo.c */

/** Undo the steps in reverse order; part->left names the leftovers. On the worker. */
void storage_part_undo(struct storage *storage, struct storage_part *part);

/** Whether the undo has left something that a later attempt can mend, as a busy mount. */
bool storage_part_can_recover(const struct storage_part *part);

/** Append to a text that is owned, or NULL; without memory it stays as it is. Any thread. */
void storage_text_append(char **text, const char *joint, const char *more);

/* steps.c: on the worker */

/** Run a step. @return false with the error. */
bool storage_step_run(struct storage *storage, const struct storage_part *part,
                      struct storage_step *step, char text[512]);

/** Remove a volume with its data. @return false with the error. */
bool storage_volume_remove(struct storage *storage, const struct storage_part *part,
                           const struct storage_volume *volume, char text[512]);

/** Note in LVM's metadata that a volume has got a file system; a failure is logged. */
void storage_volume_mark_formatted(struct storage *storage, const struct storage_part *part,
                                   const struct storage_volume *volume);

/** Take LVM's label off the disks of a part, but for those that a group uses. */
void storage_disks_free(struct storage *storage, const struct storage_part *part);

/** Path of a volume's device. */
void storage_device_path(const struct storage_group *group, const struct storage_volume *volume,
                         char path[STORAGE_PATH_SIZE]);

/* lock_owner.c: on the worker */

/** Add the options to an LVM command that tag this node as a volume's exclusive user. */
void storage_lock_owner_add(const struct storage *storage, const struct storage_part *part,
                            struct command *tool);

/** Set or remove that tag, and remove another node's. */
void storage_lock_owner_note(struct storage *storage, const struct storage_part *part,
                             const struct storage_volume *volume, bool holds);

/**
 * Name the node that holds the lock of a volume.
 * @param waits Wait until sanlock knows whether that node is alive.
 * @param[in,out] text LVM's error, which is replaced.
 * @return Whether that node is lost, so that the lock expires by itself.
 */
bool storage_lock_owner_explain(struct storage *storage, const struct storage_part *part,
                                const struct storage_volume *volume, bool waits, char text[512]);

/* file_systems.c: on the worker */

/** Whether a device is mounted uppermost on a folder. */
bool storage_is_mounted_at(const char *device, const char *point);

/** Bind-mount a folder. @return false with the error. */
bool storage_bind(struct storage *storage, const char *folder, const char *point, char text[512]);

/** Make a volume's file system unless it is there. The volume is active. */
bool storage_make(struct storage *storage, const struct storage_part *part,
                  struct storage_step *step, char text[512]);

/** Mount a volume, and make its mount point first. */
bool storage_mount(struct storage *storage, const struct storage_part *part,
                   const struct storage_volume *volume, bool again, char text[512]);

/** Whether the system itself runs from a mount point. */
bool storage_is_system(const char *point);

/** Unmount a device from a folder, but for those of the system. */
bool storage_unmount(struct storage *storage, const char *device, const char *point,
                     char text[512]);

/** Have a mounted file system fill its volume. */
bool storage_grow(struct storage *storage, const struct storage_part *part,
                  const struct storage_volume *volume, char text[512]);

/** Add the journals that a mounted GFS2 file system lacks. */
bool storage_add_journals(struct storage *storage, const struct storage_part *part,
                          const struct storage_volume *volume, char text[512]);

/* reports.c: on the worker and the watcher */

/** Query LVM again. @param part Adds its disks; or NULL. @return With a reference, or NULL. */
struct lvm_report *storage_report_read(struct storage *storage, const struct storage_part *part);

/** LVM's last report. Any thread. @return With a reference; NULL: LVM does not answer. */
struct lvm_report *storage_report_take(struct storage *storage);

/** Replace the present report by an amended copy; takes the reference. */
void storage_report_put(struct storage *storage, struct lvm_report *report);

/* stray_disks.c: on the worker and the watcher */

/** Call a function for each stray disk that is known. */
void storage_strays_list(struct storage *storage, void (*add)(void *arg, const char *device),
                         void *arg);

/** Look for the stray disks of a group that LVM finds incomplete. @return Whether it has any. */
bool storage_strays_find(struct storage *storage, const struct lvm_group *there,
                         const struct storage_group *group);

/** Forget stray disks that are in no group now. @param asked The query's time, by uv_hrtime(). */
void storage_strays_prune(struct storage *storage, const struct lvm_report *report, uint64_t asked);

/** Ask LVM for all disks whose field has a value. @return Lines, to be freed; NULL: no answer. */
char *storage_find_disks(struct storage *storage, const char *field, const char *value);

/* lock_manager.c: any thread, unless noted */

/**
 * Configure fencing, and start dlm_controld or sanlock, and lvmlockd. On the worker.
 * @return false with the error.
 */
bool storage_daemons_start(struct storage *storage, bool sanlock, char text[512]);

/** Whether the cluster has quorum, without which no lock is given. On the worker. */
bool storage_has_quorum(struct storage *storage);

/** Written by dlm_controld when it begins. */
#define STORAGE_DLM_PID "/run/dlm_controld/dlm_controld.pid"

/** Whether they run. */
bool storage_runs_dlm(void);
bool storage_runs_sanlock(void);
bool storage_runs_lvmlockd(void);

/** Read the states of sanlock or dlm_controld, and of lvmlockd. */
void storage_daemons_read(bool sanlock, enum kernel_daemon *manager, enum kernel_daemon *lvmlockd);

/** Whether dlm_controld can be started again, as it has no locks. */
bool storage_can_renew_dlm(void);

/** Whether there is a group that is shared by dlm; by sanlock. */
bool storage_is_shared(const struct schema *schema, const struct snapshot *running);
bool storage_has_sanlock(const struct schema *schema, const struct snapshot *running);

/** The container 'lock-manager', or NULL. */
const struct lyd_node *storage_lock_manager(const struct schema *schema,
                                            const struct snapshot *running);

/** The number of this node for sanlock; 0: it has none. */
unsigned storage_host_id(const struct storage *storage, const struct snapshot *running);

/* lock_adoption.c: on the worker */

/** The value for lvmlockd's '--adopt': "1" if this version can adopt locks by itself. */
const char *storage_adopt_option(struct storage *storage);

/** Have a new lvmlockd adopt the locks of its predecessor; a failure is logged. */
void storage_adopt_locks(struct storage *storage);

/* fencing.c: any thread, unless noted */

/** Refuse shared groups without a valid setting for fencing. */
enum outcome storage_check_fencing(const struct schema *schema, const struct snapshot *running,
                                   struct error *err);

/** Make the text of dlm.conf for a snapshot, which may be of a commit in progress. Core thread. */
void storage_fencing_set(struct storage *storage, const struct snapshot *running);

/**
 * Write dlm.conf, which dlm_controld reads at its start. On the worker.
 * @return false with the error.
 */
bool storage_fencing_write(struct storage *storage, char text[512]);

/** Whether dlm.conf is up to date. */
bool storage_fencing_is_written(struct storage *storage);

/** Whether the running dlm_controld has read that text; else the daemon needs a restart. */
bool storage_fencing_is_in_force(struct storage *storage);

/* owners.c: any thread */

/** Refuse groups that have two owners: the agent and resources that are configured beside them. */
enum outcome storage_check_owners(const struct schema *schema, const struct snapshot *running,
                                  struct error *err);

/** Refuse to hand groups in use to resource agents that lvm.conf blinds. It runs LVM, and waits. */
enum outcome storage_check_lvm_conf(struct storage *storage, struct error *err);

/** Whether a configured resource or group lies on a volume. @param[out] text Which one. */
bool storage_find_user(const struct storage *storage, const struct snapshot *running,
                       const char *group, const char *volume, char text[512]);

/** Whether shared groups are the cluster manager's ('cluster-resources'). */
bool storage_is_lent(const struct schema *schema, const struct snapshot *running);

/** storage_group_new() with the snapshot's settings: the group's owner, and this node's host id. */
struct storage_group *storage_group_read(const struct storage *storage,
                                         const struct snapshot *running,
                                         const struct lyd_node *node);

/* removals.c: on the core thread */

/**
 * Read the stored removals, and spare the volumes that are configured.
 * @return false for want of memory.
 */
bool storage_removals_open(struct storage *storage, const struct snapshot *running);

/** Store the pending removals, and free them. Without other threads. */
void storage_removals_close(struct storage *storage);

/** Record the data that a part will destroy, in part->removal. */
enum outcome storage_removal_note(struct storage *storage, struct storage_part *part,
                                  struct error *err);

/** Cancel the removal of volumes that are configured. */
void storage_removals_spare(struct storage *storage, const struct snapshot *running);

/** Store the removals. @return false: nothing has changed, and the waiter is not called. */
bool storage_removals_store(struct storage *storage, struct state_file_waiter *waiter);

/** The commit is stored, so its removal may run. @param removal May be NULL. */
void storage_removal_leave(struct storage *storage, struct storage_pending_removal *removal);

/**
 * End a removal that is done or cancelled.
 * @param fault ""; else the error, and a retry follows.
 */
void storage_removal_end(struct storage *storage, struct storage_pending_removal *removal,
                         const char *fault);

/** Run the removals that no transaction holds, unless a confirmed commit is pending. */
void storage_removals_retry(struct storage *storage);

/** A confirmed commit has ended: its removals become due, or are cancelled. */
void storage_removals_end_unconfirmed(struct storage *storage, bool confirmed);

/* cleanup.c: on the core thread */

/** When a cleanup runs. After a restart, all are due. */
enum storage_cleanup_state {
    STORAGE_CLEANUP_DUE,
    STORAGE_CLEANUP_APPLYING,    /**< Dormant: its commit is not stored yet. */
    STORAGE_CLEANUP_UNCONFIRMED, /**< Dormant: its commit waits to be confirmed. */
};

/** Read the stored cleanups. @return false for want of memory. */
bool storage_cleanups_open(struct storage *storage);

/** Store the cleanups, and free them. Without other threads. */
void storage_cleanups_close(struct storage *storage);

/** Note a configuration that was given up, or may be. @param group Copied; NULL is legal. */
void storage_cleanup_add(struct storage *storage, const struct storage_group *group,
                         enum storage_cleanup_state state);

/** Put the cleanups on stable storage, and then call the waiter. */
void storage_cleanups_store(struct storage *storage, struct state_file_waiter *waiter);

/** Mark the volumes of a group that were in use before a commit took them over. NULL is legal. */
void storage_cleanups_recall(const struct storage *storage, struct storage_group *group);

/** Forget the dormant cleanups of a commit that has ended. */
void storage_cleanups_forget(struct storage *storage, enum storage_cleanup_state state);

/** Clear the alarm rollback-failed unless a cleanup is due. */
void storage_cleanups_report(struct storage *storage);

/** Try again to unmount and deactivate the volumes of all cleanups. */
void storage_cleanups_retry(struct storage *storage);

/* runtime.c: any thread */

/** Set the snapshot that is applied: a commit's, or after a revert the one before. */
void storage_applied_set(struct storage *storage, const struct snapshot *applied);

/** The snapshot that is applied. @return With a reference. */
struct snapshot *storage_applied(struct storage *storage);

/** Keep runtime state for the configured groups, and drop that of other groups. */
void storage_runtimes_set(struct storage *storage, const struct snapshot *running);

/** Copy a group's runtime state; all zero if the group is not configured. */
void storage_runtime_read(struct storage *storage, const char *name,
                          struct storage_runtime *runtime);

/** Set why a group differs from its configuration; "": no difference. */
void storage_runtime_set_fault(struct storage *storage, const char *name, const char *fault);

/** Set a group's order. @return false: the group is not configured. */
bool storage_runtime_set_order(struct storage *storage, const char *name,
                               const struct order *order);

/* commit.c */

void storage_prepare(struct backend *backend, struct backend_step *step);
void storage_apply(struct backend *backend, struct backend_step *step);
void storage_revert(struct backend *backend, struct backend_step *step);
void storage_release(struct backend *backend, void *plan);

/** For struct transactions_follower; arg is the struct storage. */
void storage_transaction_ended(void *arg, const struct change_set *changes);

/* reconcile.c */

/** The configuration of a group, or NULL. Any thread. */
const struct lyd_node *storage_group_find(const struct storage *storage,
                                          const struct snapshot *running, const char *name);

/**
 * Reconcile a group with its configuration and order, outside a commit. Core thread.
 * @param creates Also make what is missing, on empty disks: only on an operator's word.
 */
void storage_reconcile(struct storage *storage, const char *name, bool creates,
                       void (*done)(void *arg, const char *fault), void *arg);

/**
 * Release shared groups if the node shuts down, since the lock manager waits for that. Without
 * other threads; waits for tools.
 */
void storage_leave(struct storage *storage);

/** Configure fencing, and start the missing daemons of the lock manager. Core thread. */
void storage_reconcile_daemons(struct storage *storage);

/* orders.c */

/** Begin with orders. @return false for want of memory. */
bool storage_orders_open(struct storage *storage);

extern const struct backend_operation storage_operations[];

/* watch.c */

/** Begin to watch. @return false with errno. */
bool storage_watch_begin(struct storage *storage);

/** End it. */
void storage_watch_end(struct storage *storage);

/** Whether a file system has stopped after an error. Any thread. @param mount May be NULL. */
bool storage_has_stopped(struct storage *storage, const struct kernel_mount *mount);

/* observe.c: on the watcher */

/** Judge all groups and the lock manager, and publish the judgement. Starts no program. */
void storage_observe(struct storage *storage);

/* state.c */

enum outcome storage_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err);

/* adopt.c */

/** The node's present groups as configuration; see struct backend_ops. */
enum outcome storage_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

#endif
