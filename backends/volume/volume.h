/*
 * The internal interface between the files of the volume backend.
 *
 *     configuration ──resource_file──► drbd.conf ──trial──► rename, `drbdadm adjust` ──► kernel
 *     table ◄──────── lines of one `drbdsetup events2`, which runs all the time ◄──────────┘
 *     readers ◄── table        notices, judge, roles ◄── changes of the table
 *
 * "The table" is the agent's copy of the kernel's DRBD state. Code that changes a resource first
 * takes the resource's turn, a first-come lock (turn.h), and then plans from the table.
 *
 * Core thread. Readers on other threads may access only what volume->lock guards.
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

/** The kinds of orders (temporary overrides by an operator) that a resource can have. */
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
    /**
     * When the agent created this record, in nanoseconds since 1970 UTC. The first scheduled
     * verification is due one verify-interval after this time.
     */
    int64_t noted;
    int64_t started, ended; /**< Each is 0 until it has happened. */
    enum volume_result result;
    /** The KiB that were out of sync at the start, and the KiB that were found to differ. */
    uint64_t before, differences;
    /** Nothing was out of sync any more when all peers were last connected and up to date. */
    bool repaired;
};

/** Whether a disk can be attached, and if not, why. The agent attaches only VOLUME_DISK_FINE. */
enum volume_disk_state {
    VOLUME_DISK_FINE,
    VOLUME_DISK_LOST, /**< A fault or a user has detached the disk. An operator must attach it. */
    VOLUME_DISK_BARE, /**< The disk has no metadata. */
    /** The device does not exist yet, as after a boot, or attaching it could hang. */
    VOLUME_DISK_MISSING,
    /** The device is not the expected disk, or its metadata have another DRBD version. */
    VOLUME_DISK_FOREIGN,
};

/** The state of a volume's disk on this node. The struct owns no memory and may be copied. */
struct volume_disk {
    unsigned number;

    /* The fields from here to `fresh` are saved in a state file. */
    enum volume_disk_state state;
    /** These identify the data and metadata devices that were attached last. 0 means unknown. */
    uint64_t identity, meta_identity;
    uint64_t uuid; /**< The device UUID in the disk's DRBD metadata. 0 means unknown. */
    bool used;     /**< The disk has held data since its metadata were made. */
    /** The disk was erased at an operator's request, and has not been writable since. */
    bool erased;
    bool fresh; /**< A commit has added the volume, and its disk has never been attached. */

    char why[512]; /**< A message that explains `state` and gives the remedy. */
    /**
     * The device UUID that volume_disk_survey() has read last. It is cleared once the disk is
     * attached.
     */
    uint64_t found_uuid;
    /** The volume is new (`fresh`), and the creation of its metadata has been postponed. */
    bool postponed;
    /** A commit has configured a different disk, and the kernel may still use the previous one. */
    bool changed;
    bool required;  /**< The commit that configures this disk fails if the device is missing. */
    bool confirmed; /**< The attach in progress may accept metadata with a different UUID. */
    bool noted;     /**< The disk is attached, and `identity` and `meta_identity` are up to date. */
    /**
     * The disk must be checked again for whether it holds data, because it may have been written.
     */
    bool probe;
    /** DRBD's write counter when the disk was last checked for whether it holds data. */
    uint64_t written;
    /** How full the volume's file system is, in percent, if it is mounted on this node. */
    unsigned percent;
    bool had_data; /**< The volume has had access to up-to-date data, so it is not new. */
};

/** Kinds of faults of a resource, in the order in which they are shown. */
enum volume_fault {
    /** DRBD has refused the configuration, or an operator's order such as disconnect. */
    VOLUME_FAULT_SETTINGS,
    VOLUME_FAULT_DISK, /**< A disk is not attached. */
    VOLUME_FAULT_ROLE, /**< The role, mounts or services are wrong. */
    VOLUME_FAULTS,
};

/**
 * The agent's own state of a resource, in addition to what the kernel reports. Times of type
 * uint64_t come from uv_now().
 */
struct volume_runtime {
    char name[DRBD_NAME_SIZE];
    /** If false, the resource has left the configuration and is to be taken down. */
    bool configured;
    struct order order;
    char *faults[VOLUME_FAULTS]; /**< Each may be NULL. Owned. */
    const char *fault;           /**< The first element of `faults` that is not NULL, or NULL. */
    unsigned turns;              /**< How many times the resource's lock (turn.h) has been taken. */

    /* State of reconcile.c. */
    /** The kernel's state may differ from the configuration or from the operator's order. */
    bool needs_reconcile;
    /** drbd.conf marks the resource as not reconciled, in case the agent restarts. */
    bool pending;
    bool not_undone; /**< A rollback has failed, and the resource is not repaired yet. */
    /**
     * An operator's pause-sync order has ended, but DRBD may still be paused: DRBD does not report
     * a pause while a connection is StandAlone.
     */
    bool may_be_paused;
    uint64_t reconcile_again;

    /* State of staleness.c. `met`, `ahead`, `last_copy` and `stranger` are stored on disk. */
    /**
     * `met` and `ahead` are valid: they were loaded from the state file, or have been determined.
     */
    bool known;
    bool met;       /**< The data were compared with a peer's since the resource came up. */
    bool ahead;     /**< This node has had newer data than all peers, and no peer has caught up. */
    bool last_copy; /**< No peer had good data when last seen. Valid only while `ahead` is set. */
    /** The resource has not replicated with any peer since its metadata were created. */
    bool stranger;
    /** A peer continues as primary without this node, so the local data must be marked Outdated. */
    bool to_outdate;
    bool greeting; /**< A peer is connected, and replication has not begun. */
    bool refused;  /**< A connection has ended before replication began. */
    /** DRBD has reported a split brain: this node and a peer have both written. */
    bool split_brain;
    char split_peer[DRBD_NAME_SIZE]; /**< DRBD's name for the peer in the split brain, or "". */
    struct bypass_state bypass;
    /** The promotion score for a cluster manager, cached for readers of the operational state. */
    enum volume_score score;
    bool scored; /**< `score` has been computed since the agent's start. */

    /* State of address.c. */
    char instance[DRBD_NAME_SIZE]; /**< The VRRP instance that the resource follows, or "". */
    bool was_master; /**< The VRRP instance has been master since the resource was promoted. */
    /**
     * Since when the resource has been primary while its VRRP instance is backup. 0 if that is not
     * so, or if the instance has been master since the promotion.
     */
    uint64_t backup_since;
    bool electing; /**< The VRRP instance may still become master, so the resource stays primary. */
    bool peer_behind;
    struct address_state address;

    /* State of roles.c. `succession.resumes` and `guarded` are stored on disk. */
    struct succession_state succession;
    bool releasing;      /**< A demotion is under way. */
    bool release_failed; /**< The last change of role was a demotion, and has failed. */
    /** A cluster manager has demoted this node, and no node has been primary since. */
    bool deposed;
    bool reclaims; /**< A rollback has then taken the volume from the cluster manager. */
    bool guarded;  /**< The agent has turned auto-promote off. */
    /**
     * The value of `turns` when the agent turned auto-promote off. If the resource has been locked
     * for other work since, that work may have reset the option.
     */
    unsigned guard_turn;
    unsigned reconnects; /**< The number of attempts to reconnect peers that DRBD has refused. */
    uint64_t force_again, reconnect_again;
    struct ledger *ledger; /**< Owned. */
    bool settled;          /**< The primary's file systems and services are set up. */
    unsigned attempts;     /**< The number of consecutive failed role changes. */
    unsigned failures;     /**< The number of recent failures of services. */
    uint64_t move_again, failed_at, yields_until;
    struct yield_state yield;
    /** A service has ended, and the services have not passed a check since their new start. */
    bool on_trial;
    uint64_t moved_at; /**< When the last role change ended. */

    int64_t parted; /**< When replication to a peer last stopped, in nanoseconds since 1970. */

    /* State of observe.c. */
    /** When the resource was last down, or disconnected by an operator's order. 0 means unknown. */
    uint64_t came_up;
    bool awaits_peers; /**< The resource has not replicated with all peers since `came_up`. */
    unsigned sight;    /**< The last result of volume_judge_sight(). */
    /** The operator's order that is announced to the other members (enum volume_order). */
    unsigned told_order;
    uint64_t ordered_at; /**< When `told_order` was last in force. */
    /** Why this primary has stopped serving, or "". A cluster manager's monitor reads it. */
    char outage[VOLUME_FAULT_SIZE];

    /* State of negotiation.c. */
    /** The deadline for a disk to leave the state Negotiating. 0 if no disk is in that state. */
    uint64_t negotiation_ends;

    /* State of monitor.c. */
    /** Why this secondary would be unable to start one of the services, or "". */
    char service_lack[VOLUME_FAULT_SIZE];

    uint64_t verify_again; /**< The earliest time at which a verification may be started. */
    struct volume_verification *verifications; /**< Owned. */
    size_t verification_count, verification_room;
    struct volume_disk *disks; /**< One for each configured volume. Owned. */
    size_t disk_count, disk_room;
};

/** The private state of the volume backend. */
struct volume {
    struct backend *backend;
    struct snapshot *running; /**< The configuration that is applied. */
    char *folder;             /**< The folder that holds drbd.conf. Owned. */
    char *file; /**< The path of drbd.conf. Owned. It never changes, so jobs may read it. */
    char node[DRBD_NAME_SIZE]; /**< Name of this node. */
    struct orders *orders;
    struct state_file *verifications; /**< The file with the results of verifications. */
    /** The file that records the volumes' disks, and whether their data are stale. */
    struct state_file *stored_state;
    struct command_runner runner;
    /**
     * Two runs of `drbdsetup events2`: `events` runs permanently, and `count` runs briefly to read
     * statistics.
     */
    struct program *events, *count;
    struct program *asking; /**< The running `drbdadm --version`, or NULL. */
    /** The turns (resource locks) that are held or waited for, oldest first. */
    struct volume_turn *turns;
    struct volume_job *jobs; /**< The jobs that are running. */
    uv_async_t job_ended;
    struct volume_refresh refresh;
    atomic_bool ending; /**< The agent is shutting down, so no new work starts. */
    /**
     * volume_take_over() has examined the resources that the previous agent process left running.
     */
    bool taken_over;
    bool unwritten; /**< drbd.conf is outdated after a failed write. */
    /** A line of events2 could not be parsed, so the whole state must be read again. */
    bool stale;
    bool count_failed;     /**< The last request for statistics has timed out. */
    uint64_t ran_at;       /**< When events2 was last seen to run, by uv_now(). */
    bool monitoring;       /**< A job is checking services, file systems and disks. */
    uint64_t monitored_at; /**< When services and file systems were last checked. */
    uint64_t begun_at;     /**< When events2 was started. */
    uint64_t restart_at;   /**< When to restart events2, by uv_now(). 0 while it runs. */
    uint64_t counted_at;   /**< When statistics were last requested. */
    struct standing_follower standing;
    struct readiness_follower readiness;
    uv_timer_t *tick;
    atomic_bool wanted; /**< A client has read the statistics, so they should be refreshed soon. */
    unsigned trials;

    uv_mutex_t lock; /**< Guards the fields below. Only the core thread changes them. */
    enum drbd_version version;
    char module[32];    /**< Version of the kernel's module, or "". */
    char utilities[32]; /**< Version of drbd-utils, or "". */
    struct drbd_table table;
    struct volume_runtime *runtimes;
    size_t runtime_count, runtime_room;

    /** The persistent state of removed resources, kept in case the removal is rolled back. */
    struct volume_runtime *retired;
    size_t retired_count, retired_room;
};

/** The callback for the end of work on resources. */
struct volume_callback {
    /**
     * Called once volume->table shows the result of the work, which may be immediately.
     * @param name The first resource that has failed, or NULL.
     * @param fault The error message, or NULL on success.
     */
    void (*done)(void *arg, const char *name, const char *fault);
    void *arg;
    bool stops; /**< If true, the first failure aborts the work on all resources. */
};

/* runtime.c */

/** A resource's runtime state, or NULL. Valid until a runtime is added or dropped. */
struct volume_runtime *volume_runtime_find(const struct volume *volume, const char *name);

/** Return a resource's runtime state, and add it if it is missing. */
struct volume_runtime *volume_runtime_add(struct volume *volume, const char *name);

/**
 * Drop the runtime state of a resource that is neither configured nor up. Its persistent part moves
 * to volume->retired.
 */
void volume_runtime_drop(struct volume *volume, struct volume_runtime *runtime);

/**
 * Make sure that each resource of volume->running has runtime state. The state of other resources
 * stays until volume_runtime_drop().
 * @param goes_back Whether this is a rollback. If so, restored resources get their former state.
 */
void volume_runtimes_set(struct volume *volume, bool goes_back);

/**
 * Set a fault of a resource, and log it if it is new.
 * @param fault The message, or NULL to clear the fault of this kind.
 */
void volume_runtime_set_fault(struct volume *volume, struct volume_runtime *runtime,
                              enum volume_fault kind, const char *fault);

/** Free the runtime state of all resources. */
void volume_runtimes_free(struct volume *volume);

/** The configuration of a resource in volume->running, or NULL. */
const struct lyd_node *volume_node_of(const struct volume *volume, const char *name);

/**
 * Return the name of the resource that a minor number or an address belongs to. Error messages of
 * DRBD's tools name an object in this way (see struct command_failure).
 * @param arg The struct volume.
 * @return Never NULL. If no resource matches, `object` itself is returned as the name.
 */
const char *volume_name_of(void *arg, const char *object);

/**
 * Translate DRBD's name of a connection into the configured name of the peer node. DRBD 8.4 calls
 * its only peer "peer". Never returns NULL.
 */
const char *volume_peer_name(const struct lyd_node *resource, const char *own, const char *name);

/** Return DRBD's connection to the configured node named `peer`, or NULL. Any thread. */
const struct drbd_connection *volume_connection_to(const struct drbd_resource *resource,
                                                   const struct lyd_node *node, const char *own,
                                                   const char *peer);

/* disks.c */

struct volume_owners;

/** The state of a volume's disk, or NULL. */
struct volume_disk *volume_disk_find(const struct volume_runtime *runtime, unsigned number);

/** Make runtime->disks hold a record for each volume of a configured resource. */
void volume_disks_set(struct volume_runtime *runtime, const struct lyd_node *node);

/** Return the devices that hold a volume on this node. The result points into the configuration. */
struct drbd_place volume_disk_place(struct volume *volume, const struct lyd_node *place);

/**
 * Check that this volume's devices do not belong to another volume, as can happen after device
 * names have changed.
 * @return false if a device belongs to another volume. disk->state and disk->why then say so.
 */
bool volume_disk_check_owner(struct volume *volume, const struct drbd_place *place,
                             struct volume_disk *disk);

/**
 * Find out whether a disk may be attached, and set `disk->state` and `disk->why`. Call it on the
 * thread of a job.
 * @return Whether the only obstacle is that the disk's metadata are for the other DRBD version.
 */
bool volume_disk_survey(const struct volume_owners *owners, const struct drbd_place *place,
                        struct volume_disk *disk);

/**
 * Return advice, in whole sentences, for a disk whose metadata are for the other DRBD version. The
 * string is static. Any thread.
 */
const char *volume_disk_version_advice(const struct drbd_place *place);

/** Record that a disk was detached by a fault, or by hand. */
void volume_disk_lose(struct volume *volume, struct volume_disk *disk);

/** Update the state of a resource's disks and its VOLUME_FAULT_DISK from volume->table. */
void volume_disks_follow(struct volume *volume, struct volume_runtime *runtime,
                         const struct lyd_node *node);

/* stored_state.c */

/** Load the stored state of disks and peers. Call it after the configuration is set. */
void volume_stored_state_open(struct volume *volume);

/* staleness.c */

/**
 * Update the staleness state from a line of events2. Call it before the line is applied to
 * volume->table.
 */
void volume_staleness_event(struct volume *volume, const struct drbd_event *event);

/**
 * Decide from `volume->table` whether a resource's data are stale, and tell the resource's VRRP
 * instance how fit this node is to become master.
 * @param node The resource's configuration. May be NULL.
 */
void volume_staleness_update(struct volume *volume, struct volume_runtime *runtime,
                             const struct lyd_node *node);

/* promotion.c */

/** Copy what the agent remembers about a resource's data (met, ahead, last_copy) into `facts`. */
void volume_recall(const struct volume_runtime *runtime, struct volume_facts *facts);

/**
 * Collect all current facts that decide a resource's role.
 * @param node The resource's configuration, or NULL.
 */
struct volume_facts volume_gather(const struct volume *volume, const struct volume_runtime *runtime,
                                  const struct lyd_node *node);

/**
 * Return whether a resource may become primary without an operator's confirmation.
 * @param[out] why Receives the cause and the remedy if the result is false.
 */
bool volume_may_promote(const struct volume *volume, const struct volume_runtime *runtime,
                        const struct volume_facts *facts, char why[VOLUME_FAULT_SIZE]);

/* address.c */

/**
 * Tell a resource's VRRP instance how fit this node is to become master.
 * @param instance The instance's name, or "" if the resource follows no instance.
 */
void volume_address_update(struct volume *volume, struct volume_runtime *runtime,
                           const char *instance, const struct volume_facts *facts);

/* conf_file.c */

/** Generate the text of drbd.conf. The caller frees it. On failure, return NULL and set `err`. */
char *volume_file_text(const struct volume *volume, const struct snapshot *running,
                       struct error *err);

/**
 * Replace drbd.conf atomically. The file also lists the resources that are not reconciled yet.
 * @param text The new content, or NULL to generate it from volume->running.
 * @return false on failure, which is logged and leaves errno set.
 */
bool volume_file_put(struct volume *volume, const char *text);

/**
 * Read the previous agent process's drbd.conf, and add the resources that still have to be taken
 * down or repaired. Call it at startup.
 */
void volume_file_recall(struct volume *volume);

/**
 * After a start of the agent, mark the running resources that need to be reconciled, and write
 * drbd.conf.
 */
void volume_take_over(struct volume *volume);

/* module.c */

/** Read the version of the kernel's DRBD module. Return false if the module is not loaded. */
bool volume_module_look(struct volume *volume);

/** Queue the command that loads DRBD's kernel module. */
void volume_module_load(struct command_queue *commands);

/* utilities.c */

/** Run `drbdadm --version` in the background, and store the version of drbd-utils. */
void volume_utilities_look(struct volume *volume);

/**
 * Return the name of a program of drbd-utils that is not in PATH, or NULL. The string is static.
 */
const char *volume_missing_utility(void);

/** The advice for a missing module, as whole sentences. */
#define VOLUME_NO_MODULE                                                                           \
    "The kernel has no module drbd. Install it, and load it by 'modprobe drbd'."

/** The advice for missing tools. */
#define VOLUME_NO_TOOLS "drbdadm is missing. Install " NORIA_PACKAGE_DRBD "."

/* reconcile.c */

/**
 * Return whether a resource should be up in the kernel.
 * @param node The resource's configuration, or NULL.
 */
bool volume_is_to_be_up(const struct lyd_node *node, const struct volume_runtime *runtime);

/**
 * Reconcile the resources that `turn` has locked with their configuration and with operators'
 * orders, such as down. A failed resource is retried later.
 */
void volume_reconcile(struct volume_turn *turn, const struct volume_callback *callback);

/** Reconcile the resources that need it and whose retry is due. */
void volume_reconcile_due(struct volume *volume);

/**
 * Add `drbdadm VERB OPTION NAME` to a command queue.
 * @param option May be NULL.
 * @param name A resource ("r0") or a volume ("r0/1").
 */
void volume_drbdadm(struct volume *volume, struct command_queue *commands, const char *verb,
                    const char *option, const char *name);

/* verification.c */

/**
 * Record a change of replication state if it starts or ends a verification. The caller holds
 * volume->lock.
 */
void volume_verification_update(struct volume *volume, const struct drbd_change *change);

/**
 * Catch up with verifications that began or ended while the agent was not watching the kernel. An
 * ended verification counts as interrupted, since it is unknown how far it got. The caller holds
 * volume->lock.
 */
void volume_verifications_refresh(struct volume *volume);

/**
 * Record whether a resource's differences are repaired. That can only be seen while all peers are
 * connected: for an absent peer, DRBD also counts new writes as out of sync.
 */
void volume_repairs_follow(struct volume *volume, struct volume_runtime *runtime);

/** Begin the verifications that are due. */
void volume_verifications_begin(struct volume *volume);

/** Return the name of a result in the YANG model, or NULL for VOLUME_NEVER. */
const char *volume_result_name(enum volume_result result);

/** Load the stored results of verifications. Call it after the configuration is set. */
void volume_verifications_open(struct volume *volume);

/* roles.c */

/** The kinds of role changes. */
enum volume_move {
    /** Become primary if necessary, mount the file systems, and start the services. */
    VOLUME_SERVE,
    VOLUME_FORCE, /**< Like VOLUME_SERVE, but declare the local data up to date. */
    /** Like VOLUME_SERVE, but a failed first mount of a file system does not count as an error. */
    VOLUME_ADAPT,
    VOLUME_RELEASE, /**< Stop the services, unmount, become secondary. */
    VOLUME_COMPEL,  /**< Like VOLUME_RELEASE, for a cluster manager (see `compelled` in use.h). */
};

/**
 * Fill `use` with a resource's description for the functions of use.h. The caller frees
 * use->volumes.
 */
void volume_use_of(const struct volume *volume, const struct volume_runtime *runtime,
                   const struct lyd_node *node, struct use *use);

/**
 * Change the role of a resource, which must have runtime state. The caller must hold the resource's
 * turn (its lock, see turn.h), which keeps that state from being dropped.
 */
void volume_move(struct volume *volume, const char *name, enum volume_move kind,
                 const struct volume_callback *callback);

/**
 * Return the role that a resource should have: the role of its VRRP instance if it follows one, and
 * otherwise its present role.
 */
enum standing_role volume_wanted_role(const struct volume *volume, const struct lyd_node *node);

/**
 * Record that a service has failed. The agent restarts the service, unless a cluster manager
 * decides that. After repeated failures, this node gives way to a peer.
 */
void volume_service_failed(struct volume *volume, struct volume_runtime *runtime,
                           const char *fault);

/** Set `runtime->on_trial`, which readers on other threads see. */
void volume_set_on_trial(struct volume *volume, struct volume_runtime *runtime, bool on_trial);

/**
 * Give resources the roles, mounts and services that they should have.
 * @param name The resource, or NULL for all.
 */
void volume_roles_follow(struct volume *volume, const char *name);

/* leave.c */

/**
 * If the node is shutting down, plan to stop the services, to unmount, and to take all resources
 * down. Call it while volume->table is still valid.
 * @return A list of jobs for volume_leave(), which frees them. NULL if there is nothing to do.
 */
struct volume_job *volume_leave_plan(const struct volume *volume);

/**
 * Run the jobs of volume_leave_plan(), and the event loop until they are done. Call it when all
 * other work of the backend has ended.
 */
void volume_leave(struct volume *volume, struct volume_job *jobs);

/* negotiation.c */

/** The message for a disk that stays detached because of volume_attach_may_hang(). */
#define VOLUME_ATTACH_MAY_HANG "DRBD 9 can hang if a primary attaches a disk beside a peer's disk."

/**
 * Return whether attaching a volume's disk could hang DRBD unless this node becomes secondary
 * first.
 * @param resource May be NULL.
 */
bool volume_attach_may_hang(const struct volume *volume, const struct drbd_resource *resource,
                            unsigned number);

/**
 * Reconnect a secondary if one of its disks is stuck in the state Negotiating. Called each second.
 */
void volume_negotiations_watch(struct volume *volume);

/* monitor.c */

/** When due, check services, the fullness of file systems, and which disks hold data. */
void volume_monitor(struct volume *volume);

/* plan.c and commit.c */

/** The volume backend's state for one transaction, from prepare to release. */
struct volume_plan {
    struct volume_waiter waiter; /**< Must be first, because a waiter is cast to its plan. */
    struct volume *volume;
    struct backend_step *step; /**< The transaction step in progress: prepare, apply or revert. */
    char *text;                /**< The new drbd.conf, or NULL if no resource is left. Owned. */
    char trial[32];            /**< The name of the file for drbdadm's dry run. */
    struct volume_turn turn;
    bool undoing; /**< The commit is being rolled back. */
    bool applied; /**< The apply is done, and was not reverted. */
    /**
     * The rollback runs as the transaction's revert step, and not as the cleanup of a failed apply.
     */
    bool reverts;
    /** The index of the next change whose file systems and services are to be updated. */
    size_t at;
    /** For each change, whether the resource had a fault before the commit. Owned. */
    bool *unwell;
    char fault[VOLUME_FAULT_SIZE + 128]; /**< Why the apply has failed, or "". */
    char left[VOLUME_FAULT_SIZE + 128];  /**< Why the rollback has failed, or "". */
};

/**
 * In a device group, run the action create-metadata for the volumes that a commit has added. Call
 * it once the commit is stored.
 */
void volume_create_first_metadata(struct volume *volume, const struct change_set *changes);

/**
 * Run the action create-metadata for new volumes where it is still outstanding, because it was
 * postponed or because the previous run of the agent ended first.
 */
void volume_resume_first_metadata(struct volume *volume);

/**
 * Return whether a transaction changes the volume configuration, and not only the VRRP instances
 * that resources may follow.
 */
bool volume_is_concerned(const struct change_set *changes);

/**
 * Return the name of the resource that a change is about, or NULL if the change is not about a
 * resource.
 */
const char *volume_change_name(const struct change *change);

/** Return whether `disk` is the path of an LVM logical volume that is configured in `running`. */
bool volume_is_logical(const struct schema *schema, const struct snapshot *running,
                       const char *disk);

/**
 * Return a sentence that tells the operator how to make a resource secondary. The string is static.
 */
const char *volume_demotion_advice(const struct lyd_node *node);

/**
 * Reject changes that would remove or replace a device of a resource that is in use, according to
 * the current `volume->table`.
 */
enum outcome volume_check_use(const struct volume *volume, const struct change_set *changes,
                              struct error *err);

void volume_prepare(struct backend *backend, struct backend_step *step);
void volume_apply(struct backend *backend, struct backend_step *step);
void volume_revert(struct backend *backend, struct backend_step *step);
void volume_release(struct backend *backend, void *plan);

/* watch.c */

/**
 * Start following DRBD's events (`drbdsetup events2`) if there are resources, and stop if there are
 * none.
 */
void volume_watch(struct volume *volume);

/** Stop following DRBD's events. */
void volume_watch_end(struct volume *volume);

/** Restart events2, and read the whole state again. */
void volume_watch_anew(struct volume *volume);

/**
 * Re-evaluate resources from `volume->table`: update the state of their disks, whether their data
 * are stale, their reported conditions, and their roles.
 * @param name The resource, or NULL for all.
 */
void volume_evaluate(struct volume *volume, const char *name);

/**
 * The timer callback that runs each second. It restarts events2 and reads statistics when due, and
 * evaluates all resources.
 */
void volume_tick(uv_timer_t *timer);

/* adopt.c */

/**
 * Build a configuration that describes the DRBD resources running in the kernel. See struct
 * backend_ops.
 */
enum outcome volume_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

/* state.c */

enum outcome volume_operational(struct backend *backend, const struct state_request *request,
                                struct error *err);

/* notices.c */

/** Emit the event for a change of state, and log it. The caller holds volume->lock. */
void volume_notify_change(void *arg, const struct drbd_change *change);

/**
 * Emit the event for a completed verification.
 * @param differences The amount of differing data, in KiB.
 */
void volume_notify_verified(const struct volume *volume, const struct drbd_change *change,
                            uint64_t differences);

/* observe.c */

/**
 * Publish the conditions and roles of resources. Called often.
 * @param name The resource, or NULL for all.
 */
void volume_observe(struct volume *volume, const char *name);

/**
 * Report to the other group members whether an operator's order (such as disconnect) applies to a
 * resource, whether the resource is being demoted, and whether this node has newer data.
 */
void volume_tell_work(struct volume *volume, struct volume_runtime *runtime);

/**
 * Tell the health checks which services of a resource should answer (STANDING_SERVICE).
 * @param serves If false, none should.
 */
void volume_tell_services(struct volume *volume, const struct volume_runtime *runtime, bool serves);

/**
 * Withdraw the published conditions and role of a resource that has been removed from the
 * configuration.
 */
void volume_observe_removal(struct volume *volume, const char *name);

/* actions.c */

extern const struct backend_operation volume_operations[];

/* orders.c */

/** Set up the handling of operators' orders. */
void volume_orders_open(struct volume *volume);

/** Return the name of an enum volume_order value, such as "disconnect". */
const char *volume_order_name(unsigned kind);

#endif
