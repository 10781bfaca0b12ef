/*
 * The inside of the storage backend, for its files.
 *
 *     configuration ──plan.c──► steps ──steps.c──► lvm, mkfs, mount ──► kernel
 *     watcher: 'lvm fullreport' without locks ──► report      readers ◄── report, /sys, /proc
 *              what they mean ──► alarms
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
#include "backends/storage/lvm/tools.h"
#include "backends/storage/model/area.h"
#include "backends/storage/plan.h"
#include "base/state_file.h"

/** What an operator can order of a volume group. */
enum storage_order {
    STORAGE_ORDER_NONE = ORDER_NONE,
    STORAGE_ORDER_STOP,
};

/** What is known of a configured group beside LVM's metadata. */
struct storage_item {
    char name[STORAGE_NAME_SIZE];
    struct order order;
    char fault[512]; /**< Why it is not as it is configured, or "". */
    bool known;      /**< The worker has brought it to what is configured, or has tried. */
};

/** How full a file system is. */
struct storage_usage {
    char point[STORAGE_PATH_SIZE];
    uint64_t capacity, used; /**< In octets. */
    bool stopped;            /**< XFS has shut it down after an error: all that is asked fails. */
};

/** What a lockspace waits for. */
struct storage_wait {
    char lockspace[65];
    char what[65];
    unsigned long lost; /**< A node that has left it, or 0. */
    int64_t since;      /**< Nanoseconds since 1970 UTC. */
};

/** A disk of a configured group that the configuration does not list. */
struct storage_stray {
    char device[STORAGE_PATH_SIZE];
    uint64_t found; /**< By uv_hrtime(). */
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
    uint64_t begun; /**< When the backend was started, by uv_hrtime(). */
    uv_thread_t worker, watcher;
    atomic_bool ending;
    atomic_bool wanted;    /**< A reader has looked. */
    atomic_bool unwatched; /**< No watchdog resets this node when sanlock cannot renew its locks. */
    atomic_uint commits;   /**< At work: the watcher starts no tool beside them. */
    unsigned brings; /**< Groups that are being brought about without a commit. Core thread. */
    struct storage_leftover *leftovers; /**< Data that are to be removed. Core thread. */
    struct state_file *leftovers_file;
    bool leftovers_changed;           /**< The file is to be stored before the next commit. */
    atomic_uint leftovers_idle;       /**< Those that no transaction and no job is at work on. */
    struct storage_remnant *remnants; /**< What may still be mounted. Core thread. */
    struct state_file *remnants_file;
    atomic_uint remnants_due; /**< Those that are to be tried again. */
    struct transactions_follower follower;
    bool trial;               /**< A pending confirmed commit has changed storage. Core thread. */
    struct storage_job *left; /**< The worker's: done, and not told before the end. */
    unsigned turn;            /**< The worker's: how many jobs it has begun. */

    uv_mutex_t lock; /**< Guards what follows. */
    uv_cond_t wake;  /**< For both threads. */
    struct storage_job *first, **last;
    struct snapshot *applied;  /**< What groups are to be by the newest commit, stored or not. */
    char *dlm_conf;            /**< Text for dlm.conf(5). Owned. */
    bool dlm_conf_written;     /**< The file has it, or is somebody else's. */
    bool stale;                /**< LVM's metadata have changed since the report. */
    struct lvm_report *report; /**< NULL: LVM does not answer. */
    char silence[512];         /**< Why not. */
    struct storage_item *items;
    size_t item_count, item_room;
    struct storage_usage *usages;
    size_t usage_count, usage_room;
    struct storage_stray *strays;
    size_t stray_count, stray_room;
    bool waits_known; /**< dlm_controld has been asked what locks wait for. */
    struct storage_wait *waits;
    size_t wait_count, wait_room;
};

/** A volume group in a commit, or in another job. */
struct storage_part {
    struct storage_group *before, *after; /**< Owned; either may be NULL. */
    struct storage_group wide; /**< With the disks of both, which are its own. For tools. */
    struct storage_terms terms;
    struct lvm_report *report; /**< What the plan was made of. One reference; or NULL. */
    struct storage_plan plan;
    char *notes; /**< See storage_plan_notes(). Owned; or NULL. */
    bool undo_failed;
    char *left;      /**< What the undo has left, as sentences. Owned; or NULL. */
    bool keeps;      /**< When a step fails, what was done stays, and other volumes go on. */
    char fault[512]; /**< What is not as it is configured, though the part was run; or "". */
    struct storage_leftover *leftover; /**< What it removes with the data; else NULL. */
};

/* worker.c */

/** Begin with the worker. @return false with errno. */
bool storage_work_begin(struct storage *storage);

/** End it, when its jobs are done. */
void storage_work_end(struct storage *storage);

/** Have it do something. Core thread. @param job The caller's until done() is called. */
void storage_work(struct storage *storage, struct storage_job *job);

/* parts.c: on the worker, but for the first two */

/** Begin a part. Takes the groups. @return false for want of memory. */
bool storage_part_begin(struct storage_part *part, struct storage_group *before,
                        struct storage_group *after);

/** Free what it owns. */
void storage_part_end(struct storage_part *part);

/**
 * Look what there is, refuse what cannot be, and plan.
 * @param change A commit: else what is missing is a fault of the part.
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

/** Have LVM be asked anew if a step that was run or undone may have changed its metadata. */
void storage_note_step(struct storage *storage, const struct storage_step *step);

/**
 * Do what could not be undone: remove volumes and groups with their data.
 * @return false with what is left, and why.
 */
bool storage_part_finish(struct storage *storage, struct storage_part *part, char text[512]);

/* undo.c */

/** Undo what was run, the last step first; the part says what is left. On the worker. */
void storage_part_undo(struct storage *storage, struct storage_part *part);

/** Whether the undo has left something that a later attempt can mend, as a busy mount. */
bool storage_part_can_recover(const struct storage_part *part);

/** Append to a text that is owned, or NULL; without memory it stays as it is. Any thread. */
void storage_text_append(char **text, const char *joint, const char *more);

/* steps.c: on the worker */

/** Run a step. @return false with what went wrong. */
bool storage_step_run(struct storage *storage, const struct storage_part *part,
                      struct storage_step *step, char text[512]);

/** Remove a volume with its data. @return false with what went wrong. */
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

/** Have a command of LVM say in the metadata that this node uses a volume exclusively. */
void storage_holder_add(const struct storage *storage, const struct storage_part *part,
                        struct command *tool);

/** Say so, or that it does not any more, in place of what another node has said. */
void storage_holder_note(struct storage *storage, const struct storage_part *part,
                         const struct storage_volume *volume, bool holds);

/**
 * Say who has the lock of a volume that this node is refused.
 * @param waits Until it is known whether that node is there; else by what is known.
 * @param[in,out] text What LVM has said.
 * @return Whether that node is lost, so that the lock ends by itself.
 */
bool storage_holder_explain(struct storage *storage, const struct storage_part *part,
                            const struct storage_volume *volume, bool waits, char text[512]);

/* file_systems.c: on the worker */

/** Whether a device is mounted uppermost on a folder. */
bool storage_is_mounted_at(const char *device, const char *point);

/** Show a folder at another one by a bind mount. @return false with what went wrong. */
bool storage_bind(struct storage *storage, const char *folder, const char *point, char text[512]);

/** Make a volume's file system unless it is there. The volume is active. */
bool storage_make(struct storage *storage, const struct storage_part *part,
                  struct storage_step *step, char text[512]);

/** Mount it; the folder is made. */
bool storage_mount(struct storage *storage, const struct storage_part *part,
                   const struct storage_volume *volume, bool again, char text[512]);

/** Whether the system itself runs from what is mounted on a folder. */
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

/* report.c: on the worker and the watcher */

/** Ask LVM anew. @param part Its disks, too; or NULL. @return With a reference, or NULL. */
struct lvm_report *storage_report_read(struct storage *storage, const struct storage_part *part);

/** What LVM last said. Any thread. @return With a reference, or NULL: it does not answer. */
struct lvm_report *storage_report_take(struct storage *storage);

/** Make a report the present one. Takes it. @param silence Why it is NULL. */
void storage_report_put(struct storage *storage, struct lvm_report *report, const char *silence);

/* stray_disks.c: on the worker and the watcher */

/** Call a function for each stray disk that is known. */
void storage_strays_list(struct storage *storage, void (*add)(void *arg, const char *device),
                         void *arg);

/** Look for the stray disks of a group that LVM finds incomplete. @return Whether it has any. */
bool storage_strays_find(struct storage *storage, const struct lvm_group *there,
                         const struct storage_group *group);

/** Forget those that are in no group any more. @param asked When LVM was, by uv_hrtime(). */
void storage_strays_prune(struct storage *storage, const struct lvm_report *report, uint64_t asked);

/** Ask LVM for all disks whose field has a value. @return Lines, to be freed; NULL: no answer. */
char *storage_find_disks(struct storage *storage, const char *field, const char *value);

/* lock_manager.c: any thread, where nothing else is said */

/**
 * See that dlm_controld, or sanlock, and lvmlockd run, and that dlm_controld is told of fencing. On
 * the worker.
 * @return false with what is missing.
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

/** What lvmlockd is to be told by '--adopt': "1" where it can take locks over by itself. */
const char *storage_inherit_option(struct storage *storage);

/** Have a new lvmlockd take over the locks of the one before; a failure is logged. */
void storage_inherit_locks(struct storage *storage);

/* fencing.c: any thread, where nothing else is said */

/** How lost nodes are fenced, as the model has it; NULL: nothing is said. */
const char *storage_fencing(const struct schema *schema, const struct snapshot *running);

/** Refuse shared groups without a word on fencing. */
enum outcome storage_check_fencing(const struct schema *schema, const struct snapshot *running,
                                   struct error *err);

/** Note what dlm_controld is to be told, also by a commit that is under way. Core thread. */
void storage_fencing_set(struct storage *storage, const struct snapshot *running);

/**
 * Write that to its file, which it reads when it begins. On the worker.
 * @return false with what is wrong.
 */
bool storage_fencing_write(struct storage *storage, char text[512]);

/** Whether the file is as it is to be. */
bool storage_fencing_is_written(struct storage *storage);

/** Whether dlm_controld, which runs, has begun with that; else it is to be started again. */
bool storage_fencing_is_in_force(struct storage *storage);

/* owners.c: any thread */

/** Refuse groups that have two owners: the agent and resources that are configured beside them. */
enum outcome storage_check_owners(const struct schema *schema, const struct snapshot *running,
                                  struct error *err);

/** Whether a configured resource or group lies on a volume. @param[out] text Which one. */
bool storage_find_user(const struct storage *storage, const struct snapshot *running,
                       const char *group, const char *volume, char text[512]);

/** Whether shared groups are the cluster manager's ('cluster-resources'). */
bool storage_is_lent(const struct schema *schema, const struct snapshot *running);

/** storage_group_new() of a group in a snapshot, with whose it is. */
struct storage_group *storage_group_read(const struct storage *storage,
                                         const struct snapshot *running,
                                         const struct lyd_node *node);

/* removals.c: on the core thread */

/**
 * Read what an agent before this one has left, but for what is configured.
 * @return false for want of memory.
 */
bool storage_leftovers_open(struct storage *storage, const struct snapshot *running);

/** Store what is left, and free it. Without other threads. */
void storage_leftovers_close(struct storage *storage);

/** Note what a part is about to remove, for an agent after this one; see its member. */
enum outcome storage_leftover_note(struct storage *storage, struct storage_part *part,
                                   struct error *err);

/** Keep what is configured, or is so again. */
void storage_leftovers_spare(struct storage *storage, const struct snapshot *running);

/** Store them. @return false: all is stored, and nobody is told. */
bool storage_leftovers_store(struct storage *storage, struct state_file_waiter *waiter);

/** The commit is stored: they can be removed. @param leftover NULL: there are none. */
void storage_leftover_leave(struct storage *storage, struct storage_leftover *leftover);

/** They are removed, or are to be kept; "". @param fault Else why not: it is tried again. */
void storage_leftover_end(struct storage *storage, struct storage_leftover *leftover,
                          const char *fault);

/** Remove what no transaction has, unless a commit is pending that may be taken back. */
void storage_leftovers_bring(struct storage *storage);

/** A confirmed commit has ended: what it has removed is due now, or is to be kept. */
void storage_leftovers_end_trial(struct storage *storage, bool confirmed);

/* cleanup.c: on the core thread */

/** Read what an agent before this one has left. @return false for want of memory. */
bool storage_remnants_open(struct storage *storage);

/** Store what is left, and free it. Without other threads. */
void storage_remnants_close(struct storage *storage);

/** Note a configuration that was given up, or may be. @param group Copied; NULL is legal. */
void storage_remnant_add(struct storage *storage, const struct storage_group *group, bool on_trial);

/** Mark the volumes of a group that were in use before a commit took them over. NULL is legal. */
void storage_remnants_recall(const struct storage *storage, struct storage_group *group);

/** Forget those of a confirmed commit that has ended. */
void storage_remnants_end_trial(struct storage *storage);

/** Clear the alarm rollback-failed unless a remnant is left. */
void storage_remnants_report(struct storage *storage);

/** Try again to unmount and deactivate what is left. */
void storage_remnants_bring(struct storage *storage);

/* runtime.c: any thread */

/** Note what the newest commit says that is applied, or was before one that is taken back. */
void storage_applied_set(struct storage *storage, const struct snapshot *applied);

/** What it says. @return With a reference. */
struct snapshot *storage_applied(struct storage *storage);

/** Note which groups are configured; what was known of others is forgotten. */
void storage_items_set(struct storage *storage, const struct snapshot *running);

/** What is known of a group; all zero if it is not configured. */
void storage_item_read(struct storage *storage, const char *name, struct storage_item *item);

/** Note why a group is not as it is configured; "": it is. */
void storage_item_blame(struct storage *storage, const char *name, const char *fault);

/** Note what an operator has ordered. @return false: the group is not configured. */
bool storage_item_order(struct storage *storage, const char *name, const struct order *order);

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

/** Bring a group to what is configured and ordered, without a commit. Core thread. */
void storage_bring(struct storage *storage, const char *name,
                   void (*done)(void *arg, const char *fault), void *arg);

/**
 * Give up shared groups if the node is being shut down: its lock manager, which ends after the
 * agent, waits for that. Without other threads; waits for tools.
 */
void storage_leave(struct storage *storage);

/** Start what is missing of the lock manager, and tell it of fencing. Core thread. */
void storage_bring_daemons(struct storage *storage);

/* orders.c */

/** Begin with orders. @return false for want of memory. */
bool storage_orders_open(struct storage *storage);

extern const struct backend_operation storage_operations[];

/* watch.c */

/** Begin to watch. @return false with errno. */
bool storage_watch_begin(struct storage *storage);

/** End it. */
void storage_watch_end(struct storage *storage);

/** Whether a file system has stopped after an error. Any thread. @param mount NULL: it is not. */
bool storage_has_stopped(struct storage *storage, const struct kernel_mount *mount);

/* alarms.c: on the watcher */

/** Raise and clear alarms as things are. */
void storage_alarms(struct storage *storage, const struct snapshot *running);

/** Clear those of groups and volumes that are not configured any more. */
void storage_alarms_forget(struct storage *storage, const struct snapshot *before,
                           const struct snapshot *running);

/* state.c */

enum outcome storage_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err);

/* adopt.c */

/** What runs already as configuration; see struct backend_ops. */
enum outcome storage_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

#endif
