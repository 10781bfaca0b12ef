/*
 * The inside of the volume backend, for its files.
 *
 *     configuration ──resource_file──► drbd.conf ──trial──► rename, `drbdadm adjust` ──► kernel
 *     table ◄──────── lines of one `drbdsetup events2`, which runs all the time ◄──────────┘
 *     readers ◄── table        notices, judge, roles ◄── changes of the table
 *
 * Whatever changes a resource takes its turn first (turn.h), and then plans from the table.
 *
 * Core thread, but for what the lock guards, which readers look at.
 */
#ifndef NORIA_VOLUME_VOLUME_H
#define NORIA_VOLUME_VOLUME_H

#include <stdatomic.h>

#include "agent/core/backend.h"
#include "agent/orders/orders.h"
#include "agent/steering/standing.h"
#include "backends/volume/drbd/commands.h"
#include "backends/volume/drbd/metadata.h"
#include "backends/volume/drbd/table.h"
#include "backends/volume/model/area.h"
#include "backends/volume/model/names.h"
#include "backends/volume/model/resource_file.h"
#include "backends/volume/model/version.h"
#include "backends/volume/policy/policy.h"
#include "backends/volume/turn.h"
#include "backends/volume/use/use.h"
#include "base/state_file.h"
#include "distribution.h"

#define VOLUME_FILE "drbd.conf"

/** Orders on a resource. */
enum volume_order {
    VOLUME_ORDER_NONE = ORDER_NONE,
    VOLUME_ORDER_DOWN,
    VOLUME_ORDER_DISCONNECT,
    VOLUME_ORDER_PAUSE_SYNC,
};

/** The result of a verification. */
enum volume_result {
    VOLUME_NEVER,
    VOLUME_RUNNING,
    VOLUME_EQUAL,
    VOLUME_DIFFERENT,
    VOLUME_INTERRUPTED,
};

/** The last verification of a volume. */
struct volume_verification {
    unsigned volume;
    int64_t noted;          /**< Since when its schedule counts, in nanoseconds since 1970 UTC. */
    int64_t started, ended; /**< 0: not yet. */
    enum volume_result result;
    uint64_t before, differences; /**< KiB. */
};

/** Why a disk is not attached. The agent attaches none but those that are fine. */
enum volume_disk_state {
    VOLUME_DISK_FINE,
    VOLUME_DISK_LOST,    /**< Detached by a fault or by hand: an operator attaches it. */
    VOLUME_DISK_BARE,    /**< The disk has no metadata. */
    VOLUME_DISK_MISSING, /**< No such device yet, as after a boot; or its attach may hang. */
    VOLUME_DISK_FOREIGN, /**< It is another disk, or its metadata are of another version. */
};

/** The state of a volume's disk on this node. A plain value. */
struct volume_disk {
    unsigned number;

    /* Stored: */
    enum volume_disk_state state;
    uint64_t identity, meta_identity; /**< Of the devices that were attached last; 0: unknown. */
    uint64_t uuid;                    /**< The device UUID of their metadata; 0: unknown. */
    bool used;                        /**< The disk has held data since its metadata were made. */
    bool erased;                      /**< Erased on an operator's order, and not writable since. */
    bool fresh; /**< A commit has added the volume, and it was never attached. */

    char why[512];       /**< The state's meaning, and the remedy. */
    uint64_t found_uuid; /**< What the last survey has read, until the disk is attached. */
    bool postponed;      /**< It is fresh, and its first metadata are still to be tried. */
    bool changed;        /**< The kernel may still have the disk of the configuration before. */
    bool required;       /**< The commit that names it fails if the device is missing. */
    bool confirmed;      /**< The running attach accepts metadata with another UUID. */
    bool noted;          /**< The identities belong to the attached devices. */
    bool probe;          /**< The disk may have been written since the last check for data. */
    uint64_t written;    /**< DRBD's count of writes at that check. */
    unsigned percent;    /**< How full its file system is, where that is mounted. */
    bool had_data;       /**< Current data were within reach, so the volume is not new. */
};

/** Kinds of faults of a resource, in the order in which they are shown. */
enum volume_fault {
    VOLUME_FAULT_SETTINGS, /**< DRBD has refused the configuration or an order. */
    VOLUME_FAULT_DISK,     /**< A disk is not attached. */
    VOLUME_FAULT_ROLE,     /**< The role, mounts or services are wrong. */
    VOLUME_FAULTS,
};

/** The runtime state of a resource, beside the kernel's table. Times by uv_now() are uint64_t. */
struct volume_runtime {
    char name[DRBD_NAME_SIZE];
    bool configured; /**< Else the resource is to be taken down. */
    struct order order;
    char *faults[VOLUME_FAULTS]; /**< Each may be NULL. Owned. */
    const char *fault;           /**< The first of the faults, or NULL. */
    unsigned turns;              /**< The number of turns so far. */

    /* reconcile.c */
    bool needs_reconcile; /**< The kernel may differ from the configuration or order. */
    bool pending;         /**< drbd.conf marks that for the next agent. */
    bool not_undone;      /**< An undo has failed, and is not made up for yet. */
    bool may_be_paused;   /**< A pause has ended, which DRBD hides in StandAlone. */
    uint64_t reconcile_again;

    /* staleness.c; met, ahead, last_copy and stranger are stored. */
    bool known;       /**< met and ahead are stored, or were found out. */
    bool met;         /**< The data were compared with a peer's since the resource came up. */
    bool ahead;       /**< Has had newer data than all peers, and no peer has caught up. */
    bool last_copy;   /**< No peer had good data when last seen. Counts only with ahead. */
    bool stranger;    /**< No replication with any peer since the metadata were made. */
    bool to_outdate;  /**< A primary goes on alone: run 'drbdadm outdate'. */
    bool greeting;    /**< A peer is connected, and replication has not begun. */
    bool refused;     /**< A connection has ended in that state. */
    bool split_brain; /**< The peers have both written. */
    char split_peer[DRBD_NAME_SIZE]; /**< DRBD's name of that peer, or "". */
    struct bypass_state bypass;
    enum volume_score score; /**< For readers of the state. */
    bool scored;             /**< The score was computed since the agent's start. */

    /* address.c */
    char instance[DRBD_NAME_SIZE]; /**< The VRRP instance that follows, or "". */
    bool was_master;               /**< The instance was master since the promotion. */
    uint64_t backup_since;         /**< Since when it is backup before that; 0: not. */
    bool electing;                 /**< The instance may still become master: the role stays. */
    bool peer_behind;
    struct address_state address;

    /* roles.c; succession.resumes and guarded are stored. */
    struct succession_state succession;
    bool releasing;      /**< A demotion is under way. */
    bool release_failed; /**< The last change of role was a demotion, and has failed. */
    bool guarded;        /**< The agent has turned auto-promote off. */
    unsigned guard_turn; /**< When auto-promote went off. A later turn may reset the option. */
    unsigned reconnects; /**< Attempts to connect refused peers. */
    uint64_t force_again, reconnect_again;
    struct ledger *ledger; /**< Owned. */
    bool settled;          /**< The primary's file systems and services are set up. */
    unsigned attempts;     /**< That have failed in a row. */
    unsigned failures;     /**< Of services, lately. */
    uint64_t move_again, failed_at, yields_until;

    int64_t parted; /**< When changes last ceased to go to a peer, in nanoseconds since 1970. */

    /* observe.c */
    uint64_t came_up;    /**< When it was last down, or disconnected by an order; 0: unknown. */
    bool awaits_peers;   /**< It has not replicated with all peers since then. */
    unsigned told_order; /**< The enum volume_order that the peers are told of. */
    uint64_t ordered_at; /**< When that order was last in force. */

    /* negotiation.c */
    uint64_t negotiation_ends; /**< Until when a disk may stay Negotiating; 0: none is. */

    /* monitor.c */
    char service_lack[VOLUME_FAULT_SIZE]; /**< Why a secondary could not start a service, or "". */

    uint64_t verify_again;                     /**< When a verification may begin. */
    struct volume_verification *verifications; /**< Owned. */
    size_t verification_count, verification_room;
    struct volume_disk *disks; /**< One for each configured volume. Owned. */
    size_t disk_count, disk_room;
};

/** The backend's own. */
struct volume {
    struct backend *backend;
    struct snapshot *running;  /**< The configuration that is applied. */
    char *folder;              /**< Of drbd.conf. Owned. */
    char node[DRBD_NAME_SIZE]; /**< Name of this node. */
    struct orders *orders;
    struct state_file *verifications; /**< What verifications found. */
    struct state_file *stored_state;  /**< The stored state of disks and peers. */
    struct command_runner runner;
    struct program *events, *count; /**< `drbdsetup events2`: for good, and for figures. */
    struct program *asking;         /**< `drbdadm --version`, or NULL. */
    struct volume_turn *turns;      /**< Held or waited for, the oldest first. */
    struct volume_job *jobs;        /**< Those at work. */
    uv_async_t job_ended;
    struct volume_refresh refresh;
    atomic_bool ending;    /**< The agent ends: nothing new begins. */
    bool taken_over;       /**< The former agent's state was examined. */
    bool unwritten;        /**< drbd.conf is outdated after a failed write. */
    bool stale;            /**< A line was not understood: all is to be read anew. */
    bool count_failed;     /**< The last request for figures got no answer. */
    uint64_t ran_at;       /**< When events2 was last seen to run, by uv_now(). */
    bool monitoring;       /**< A job looks at services, file systems and disks. */
    uint64_t monitored_at; /**< When services and file systems were last looked at. */
    uint64_t begun_at;     /**< When events2 was started. */
    uint64_t restart_at;   /**< When events2 is started again, by uv_now(); 0: it runs. */
    uint64_t counted_at;   /**< When figures were last asked for. */
    struct standing_follower standing;
    struct readiness_follower readiness;
    uv_timer_t tick;
    atomic_bool wanted; /**< A reader has looked at the figures. */
    unsigned trials;
    unsigned handles; /**< Of the loop, that are still to be closed. */

    uv_mutex_t lock; /**< Guards what follows; only the core thread changes it. */
    enum drbd_version version;
    char module[32];    /**< Version of the kernel's module, or "". */
    char utilities[32]; /**< Version of drbd-utils, or "". */
    struct drbd_table table;
    struct volume_runtime *runtimes;
    size_t runtime_count, runtime_room;

    /** The stored members of removed resources, for a rollback. */
    struct volume_runtime *retired;
    size_t retired_count, retired_room;
};

/** The callback for the end of work on resources. */
struct volume_callback {
    /**
     * Called when the table shows the result; perhaps at once.
     * @param name The first resource at fault, or NULL.
     * @param fault Why; NULL: all is done.
     */
    void (*done)(void *arg, const char *name, const char *fault);
    void *arg;
    bool stops; /**< The first fault ends the work on all resources. */
};

/* runtime.c */

/** A resource's runtime state, or NULL. Valid until a runtime is added or dropped. */
struct volume_runtime *volume_runtime_find(const struct volume *volume, const char *name);

/** The same, added if need be. @return NULL for want of memory. */
struct volume_runtime *volume_runtime_add(struct volume *volume, const char *name);

/** Retire a resource that is neither configured nor up. */
void volume_runtime_drop(struct volume *volume, struct volume_runtime *runtime);

/**
 * Keep runtime state for the resources of volume->running. Others stay until they are dropped.
 * @param goes_back Resources that come back get their former state.
 * @return false for want of memory.
 */
bool volume_runtimes_set(struct volume *volume, bool goes_back);

/** Set a fault of a resource, and log it if it is new. @param fault NULL: clear this kind. */
void volume_runtime_set_fault(struct volume *volume, struct volume_runtime *runtime,
                              enum volume_fault kind, const char *fault);

/** Free them. */
void volume_runtimes_free(struct volume *volume);

/** The configuration of a resource in volume->running, or NULL. */
const struct lyd_node *volume_node_of(const struct volume *volume, const char *name);

/**
 * The resource that DRBD's tools mean by an object of struct command_failure. @param arg struct
 * volume.
 * @return Never NULL; if no resource has such a minor or address, the object itself, as a name.
 */
const char *volume_name_of(void *arg, const char *object);

/** The other node of a connection by the name that DRBD has for it. @return Never NULL. */
const char *volume_peer_name(const struct lyd_node *resource, const char *own, const char *name);

/** The connection to a node of the configuration, or NULL. Any thread. */
const struct drbd_connection *volume_connection_to(const struct drbd_resource *resource,
                                                   const struct lyd_node *node, const char *own,
                                                   const char *peer);

/** Whether a volume of a configured resource has a file system. Any thread. */
bool volume_has_file_system(const struct lyd_node *node);

/* disks.c */

struct volume_owners;

/** The state of a volume's disk, or NULL. */
struct volume_disk *volume_disk_find(const struct volume_runtime *runtime, unsigned number);

/** Have a record for each volume of a configured resource. @return false for want of memory. */
bool volume_disks_set(struct volume_runtime *runtime, const struct lyd_node *node);

/** Where a volume is on this node. It borrows from the configuration. */
struct drbd_place volume_disk_place(struct volume *volume, const struct lyd_node *place);

/**
 * Check that no other volume misses a device of this one, as after a change of their names.
 * @return false: one does; the disk's state and why say so.
 */
bool volume_disk_check_owner(struct volume *volume, const struct drbd_place *place,
                             struct volume_disk *disk);

/**
 * Find out whether a disk may be attached: sets its state and why. For the thread of a job.
 * @return Whether the version of its metadata is the only obstacle.
 */
bool volume_disk_survey(const struct volume_owners *owners, const struct drbd_place *place,
                        struct volume_disk *disk);

/** What to do about metadata of the other version, as sentences. Static; any thread. */
const char *volume_disk_version_advice(const struct drbd_place *place);

/** Note that a disk was detached by a fault, or by hand. */
void volume_disk_lose(struct volume *volume, struct volume_disk *disk);

/** Update the state of a resource's disks, and its fault of disks, from the table. */
void volume_disks_follow(struct volume *volume, struct volume_runtime *runtime,
                         const struct lyd_node *node);

/* stored_state.c */

/** Read the stored state of disks and peers, after the configuration. @return false: no memory. */
bool volume_stored_state_open(struct volume *volume);

/* staleness.c */

/** Take part in a line of events2, before the table does. */
void volume_staleness_event(struct volume *volume, const struct drbd_event *event);

/**
 * Judge from the table whether a resource's data are stale, and inform VRRP.
 * @param node Or NULL.
 */
void volume_staleness_update(struct volume *volume, struct volume_runtime *runtime,
                             const struct lyd_node *node);

/* promotion.c */

/** Update the facts that the agent remembers of a resource's data. */
void volume_recall(const struct volume_runtime *runtime, struct volume_facts *facts);

/** All that decides a resource's role now. @param node Its configuration, or NULL. */
struct volume_facts volume_gather(const struct volume *volume, const struct volume_runtime *runtime,
                                  const struct lyd_node *node);

/**
 * Whether a resource may become primary without an operator's confirmation.
 * @param[out] why If not: the cause and the remedy.
 */
bool volume_may_promote(const struct volume *volume, const struct volume_runtime *runtime,
                        const struct volume_facts *facts, char why[VOLUME_FAULT_SIZE]);

/* address.c */

/** Tell a resource's VRRP instance how fit this node is. @param instance "": it follows none. */
void volume_address_update(struct volume *volume, struct volume_runtime *runtime,
                           const char *instance, const struct volume_facts *facts);

/* conf_file.c */

/** The text of drbd.conf. @return NULL with the error. To be freed. */
char *volume_file_text(const struct volume *volume, const struct snapshot *running,
                       struct error *err);

/**
 * Replace drbd.conf atomically. The file also names the pending resources.
 * @param text NULL: that of volume->running.
 * @return false with errno, which is logged.
 */
bool volume_file_put(struct volume *volume, const char *text);

/** Add the resources that an earlier agent has left to be taken down or mended. At the start. */
void volume_file_recall(struct volume *volume);

/** Find which resources are not as an earlier agent has left them, and write drbd.conf. */
void volume_take_over(struct volume *volume);

/* module.c */

/** Read the version of the kernel's DRBD. @return false: the module is not loaded. */
bool volume_module_look(struct volume *volume);

/** Add the command that loads the module. */
void volume_module_load(struct command_queue *commands);

/* utilities.c */

/** Ask drbd-utils for their version. */
void volume_utilities_look(struct volume *volume);

/** The name of a program of drbd-utils that is not in PATH, or NULL. Static. */
const char *volume_missing_utility(void);

/** The advice for a missing module, as whole sentences. */
#define VOLUME_NO_MODULE                                                                           \
    "The kernel has no module drbd. Install it, and load it by 'modprobe drbd'."

/** The advice for missing tools. */
#define VOLUME_NO_TOOLS "drbdadm is missing. Install " NORIA_PACKAGE_DRBD "."

/* reconcile.c */

/** Whether the kernel is to have a resource. @param node Its configuration, or NULL. */
bool volume_is_to_be_up(const struct lyd_node *node, const struct volume_runtime *runtime);

/** Reconcile the resources of a turn with their configuration and orders. Failures are retried. */
void volume_reconcile(struct volume_turn *turn, const struct volume_callback *callback);

/** Reconcile the resources that need it and whose retry is due. */
void volume_reconcile_due(struct volume *volume);

/** Add `drbdadm VERB OPTION NAME`. @param option NULL: none. @param name "r0" or "r0/1". */
void volume_drbdadm(struct volume *volume, struct command_queue *commands, const char *verb,
                    const char *option, const char *name);

/* verification.c */

/** Take part in the beginning or end of a verification. The lock is held. */
void volume_verification_update(struct volume *volume, const struct drbd_change *change);

/**
 * Catch up with verifications that began or ended while the kernel was not watched. An ended
 * verification counts as interrupted, since its extent is unknown. The lock is held.
 */
void volume_verifications_refresh(struct volume *volume);

/** Begin the verifications that are due. */
void volume_verifications_begin(struct volume *volume);

/** Name of a result in the model; NULL: there is none. */
const char *volume_result_name(enum volume_result result);

/** Read the stored results, after the configuration. @return false for want of memory. */
bool volume_verifications_open(struct volume *volume);

/* roles.c */

/** Changes of a role. */
enum volume_move {
    VOLUME_SERVE,   /**< Become primary if need be, mount, start the services. */
    VOLUME_FORCE,   /**< The same, and the local data count as current. */
    VOLUME_ADAPT,   /**< As VOLUME_SERVE; a file system that fails its first mount is no fault. */
    VOLUME_RELEASE, /**< Stop the services, unmount, become secondary. */
};

/** Describe a resource for use.h. @return false: no memory. use->volumes is to be freed. */
bool volume_use_of(const struct volume *volume, const struct volume_runtime *runtime,
                   const struct lyd_node *node, struct use *use);

/** Change the role of a resource whose turn the caller has. */
void volume_move(struct volume *volume, const char *name, enum volume_move kind,
                 const struct volume_callback *callback);

/** A resource's wanted role: that of its VRRP instance, else its present role. */
enum standing_role volume_wanted_role(const struct volume *volume, const struct lyd_node *node);

/** Note that a service has failed: it is started again, or the address is given away. */
void volume_service_failed(struct volume *volume, struct volume_runtime *runtime,
                           const char *fault);

/** Give resources the roles, mounts and services that they are to have. @param name NULL: all. */
void volume_roles_follow(struct volume *volume, const char *name);

/* negotiation.c */

/** Why such a disk is not attached. */
#define VOLUME_ATTACH_MAY_HANG "DRBD 9 can hang if a primary attaches a disk beside a peer's disk."

/** Whether this node must be secondary to attach a volume's disk. @param resource May be NULL. */
bool volume_attach_may_hang(const struct volume *volume, const struct drbd_resource *resource,
                            unsigned number);

/** Connect a secondary anew if one of its disks stays Negotiating. Called each second. */
void volume_negotiations_watch(struct volume *volume);

/* monitor.c */

/** When due, check services, the fullness of file systems, and which disks hold data. */
void volume_monitor(struct volume *volume);

/* plan.c and commit.c */

/** The plan of a transaction. */
struct volume_plan {
    struct volume_waiter waiter; /**< First, for the cast from a waiter. */
    struct volume *volume;
    struct backend_step *step; /**< The step in progress. */
    char *text;                /**< drbd.conf; NULL: no resource is left. Owned. */
    char trial[32];            /**< The name of the trial's file. */
    struct volume_turn turn;
    bool undoing; /**< The commit is being undone. */
    bool applied; /**< The apply is done, and was not reverted. */
    bool reverts; /**< That is the step; else the apply has failed. */
    size_t at;    /**< The change whose file systems and services are adapted next. */
    bool *unwell; /**< For each change: the resource had a fault before. Owned. */
    char fault[VOLUME_FAULT_SIZE + 128]; /**< Why the apply has failed, or "". */
    char left[VOLUME_FAULT_SIZE + 128];  /**< Why the undo has failed, or "". */
};

/** In a device group, call create-metadata for the volumes that a stored commit has added. */
void volume_create_first_metadata(struct volume *volume, const struct change_set *changes);

/** Make up for those calls that had to wait, or that the last agent has not made. */
void volume_resume_first_metadata(struct volume *volume);

/** Whether a transaction is about more than the instances of VRRP that resources may follow. */
bool volume_is_concerned(const struct change_set *changes);

/** The name of the resource that a change is about; NULL if it is about none. */
const char *volume_change_name(const struct change *change);

/** Whether a disk is a logical volume that the same configuration has. */
bool volume_is_logical(const struct schema *schema, const struct snapshot *running,
                       const char *disk);

/** How to make a resource secondary, as a sentence. A static string. */
const char *volume_demotion_advice(const struct lyd_node *node);

/** Refuse changes below resources in use, by the table as it is now. */
enum outcome volume_check_use(const struct volume *volume, const struct change_set *changes,
                              struct error *err);

void volume_prepare(struct backend *backend, struct backend_step *step);
void volume_apply(struct backend *backend, struct backend_step *step);
void volume_revert(struct backend *backend, struct backend_step *step);
void volume_release(struct backend *backend, void *plan);

/* watch.c */

/** Begin or end to watch the kernel, as there are resources or none. */
void volume_watch(struct volume *volume);

/** Stop watching the kernel. */
void volume_watch_end(struct volume *volume);

/** Start events2 anew, and read the whole state. */
void volume_watch_anew(struct volume *volume);

/** Act on the table: update disks, staleness, conditions and roles. @param name NULL: of all. */
void volume_evaluate(struct volume *volume, const char *name);

/** The timer of each second: restart events2, read statistics, judge all resources. */
void volume_tick(uv_timer_t *timer);

/* adopt.c */

/** The running resources as configuration; see struct backend_ops. */
enum outcome volume_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

/* state.c */

enum outcome volume_operational(struct backend *backend, const struct state_request *request,
                                struct error *err);

/* notices.c */

/** Emit the event for a change of state, and log it. The lock is held. */
void volume_notify_change(void *arg, const struct drbd_change *change);

/** A verification has come to its end. @param differences In KiB. */
void volume_notify_verified(const struct volume *volume, const struct drbd_change *change,
                            uint64_t differences);

/* observe.c */

/** Publish the judgements and roles of resources. Called often. @param name NULL: of all. */
void volume_observe(struct volume *volume, const char *name);

/** Tell the other members of a resource's order and demotion, and of newer data here. */
void volume_tell_work(struct volume *volume, struct volume_runtime *runtime);

/** Withdraw the judgement and the role of a resource that is not configured any more. */
void volume_observe_removal(struct volume *volume, const char *name);

/* actions.c */

extern const struct backend_operation volume_operations[];

/* orders.c */

/** Begin with orders. @return false for want of memory. */
bool volume_orders_open(struct volume *volume);

/** Name of an order's kind. */
const char *volume_order_name(unsigned kind);

#endif
