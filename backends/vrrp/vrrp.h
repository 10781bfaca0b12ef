/*
 * The internal interface between the files of the VRRP backend.
 *
 *     configuration ──generate──► keepalived.conf ──trial──► rename, SIGHUP ──► keepalived
 *     state of instances ◄──notice── FIFO ◄─────────────────────────────────────────┘
 *     orders, quorums ──► tracked files ──────────────────────────────────────────► │
 *
 * Core thread. Other threads may read only vrrp->states, under its lock.
 */
#ifndef NORIA_VRRP_VRRP_H
#define NORIA_VRRP_VRRP_H

#include "agent/node/neighbours.h"
#include "agent/program/notify_fifo.h"
#include "agent/readiness/guard.h"
#include "agent/readiness/readiness.h"
#include "agent/steering/standing.h"
#include "agent/steering/steering.h"
#include "agent/transaction/transaction.h"
#include "backends/vrrp/keepalived/process.h"
#include "backends/vrrp/keepalived/states.h"
#include "backends/vrrp/model/generate.h"
#include "base/ip_address.h"

/** Name of the backend. */
#define VRRP_BACKEND "vrrp"

/** keepalived counts as hung after this many unanswered requests for a state dump in a row. */
#define VRRP_UNANSWERED_MAX 3

/**
 * keepalived counts as late if a requested state dump has not arrived within this time. A standby
 * must not take over while its keepalived is late.
 */
#define VRRP_LATE_MS 2000

/** Two masters that hear each other agree within this time on which one stays master. */
#define VRRP_SETTLED_MS 2000

/**
 * Each read of the FIFO or of advertisements looks at all instances. So the pause after it grows by
 * 1 ms for so many instances.
 */
#define VRRP_INSTANCES_PER_MS 8

/** The state of heartbeat.c. */
struct vrrp_heartbeat {
    uv_timer_t timer;
    int inotify;     /**< -1 if it is not open. */
    bool asked;      /**< A heartbeat was sent, and its answer is due. */
    bool works;      /**< This keepalived has answered before. */
    unsigned missed; /**< The number of consecutive missed answers. */
};

/** A copy of a virtual address on the loopback interface. */
struct vrrp_address_copy {
    char instance[65];
    struct ip_address address;
};

/** What leftovers.c keeps during planned moves. */
struct vrrp_kept {
    struct vrrp_address_copy *copies; /**< Owned. */
    size_t count, room;
    int fd; /**< The netlink socket that adds and removes them, or -1. */
};

/** The backend's data. */
struct vrrp {
    struct backend *backend;
    char *folder; /**< The folder of the backend's files. Owned. */
    /** A reference to the configuration that keepalived was last given. */
    struct snapshot *running;
    struct vrrp_memo memo; /**< The cache of the last generated text. */
    unsigned trials;       /**< A counter that numbers the files for `keepalived -t`. */
    struct vrrp_process process;
    struct vrrp_states states;
    struct vrrp_lines lines;
    int fifo; /**< keepalived's notification FIFO, or -1. */
    uv_poll_t listen;
    uv_timer_t pause;            /**< Runs in place of `listen` while the FIFO's lines gather. */
    struct notify_fifos *copies; /**< The FIFOs that get copies of keepalived's lines. Owned. */
    uv_fs_event_t watch;         /**< Watches the folder for a new state dump. */
    struct vrrp_dump dump;       /**< The last state dump. */
    /** Requests a state dump periodically, even if no client reads the state. */
    uv_timer_t account_due;
    unsigned unanswered; /**< The number of consecutive unanswered requests for a state dump. */
    int64_t answered;    /**< When keepalived last answered or started, by milliseconds_now(). */
    int64_t awaited;     /**< Since when a state dump is awaited, by milliseconds_now(), or 0. */
    bool has_answered;   /**< This keepalived has answered at least once. */
    bool stale_dump;     /**< The dump that is being read needs another to confirm it. */
    bool no_instances;   /**< No instance is enabled, so keepalived answers only by its record. */
    bool failed;         /**< keepalived has exited unexpectedly, or could not be started. */
    bool sights_told;    /**< The node's report has the current instances and their sights. */
    uint64_t started;    /**< When the backend started, on the loop's clock. */
    uv_timer_t again;    /**< Repeats the evaluation of conditions that may end without an event. */
    uv_timer_t listener; /**< Polls the `advertisements` sockets (listener.c). */
    uint64_t look_due;   /**< When that timer next follows the interfaces, on the loop's clock. */
    struct watch_list *watched; /**< What listener.c listens for, or NULL. Owned. */
    int advertisements[2];      /**< The raw sockets for IPv4 and IPv6. Negative if closed. */
    unsigned handles;           /**< The number of libuv handles to close at shutdown. */
    struct steering_follower follower;
    struct standing_follower standing;
    struct readiness_follower readiness;
    /**
     * Decides again which instances are held at the lowest priority (hold.h), when that depends on
     * time.
     */
    uv_timer_t holds;
    /** When this member's maintenance began, as last applied to the instances, or 0. */
    int64_t off_duty_since;
    struct orders *orders; /**< The operators' orders on instances, such as a fail-over. */
    int removals; /**< The netlink socket that reports removed addresses (removals.c), or -1. */
    bool interfaces_changed; /**< keepalived's file may be out of date (interfaces.c). */
    bool has_unicast;       /**< An instance has unicast peers, so any address may be its source. */
    bool interface_deleted; /**< An instance's interface was deleted, and may be back already. */
    bool rewritten;         /**< keepalived has reloaded for an interface, or at the start. */
    int alive; /**< The file that stays locked while the agent is alive (own.h), or -1. */
    struct guard *guard;
    /**
     * Updates the list of instances that noria-guard gives up if the agent hangs. It runs after
     * every commit, because the list also depends on the DRBD configuration.
     */
    struct transactions_follower commits;
    struct vrrp_heartbeat heartbeat;
    struct vrrp_kept kept;
    struct neighbours probes; /**< The sockets of probes.c. They are open only while it asks. */
    int64_t probed_at;        /**< When its last round began, by milliseconds_now(). */
    uv_timer_t patience;      /**< Runs while a commit waits for keepalived (plan.c). */
};

/** The VRRP backend's state for one transaction, from prepare to release. */
struct vrrp_plan {
    struct vrrp *vrrp;
    struct backend_step *step;
    struct vrrp_text text; /**< The new keepalived.conf. */
    /** The result of generating `text`. It and `error` are kept while `keepalived -t` runs. */
    enum outcome outcome;
    struct error error;
    struct vrrp_text trial; /**< The text for the dry run by `keepalived -t`. */
    char *tried;            /**< The file for the dry run. Owned. */
    /** How many times the commit has polled keepalived and found it stopped or hung. */
    unsigned waits;
    bool stuck; /**< keepalived is still stopped or hung, and the change is made anyway. */
    /** The FIFOs that replace vrrp->copies, or NULL if they do not change. Owned. */
    struct notify_fifos *copies;
};

/** The list further-fifo. */
extern const struct notify_fifo_list vrrp_fifo_list;

/*
 * plan.c: preparing a transaction, and freeing its plan. These two functions are callbacks of
 * struct backend_ops.
 */

void vrrp_prepare(struct backend *backend, struct backend_step *step);
void vrrp_release(struct backend *backend, void *plan);

/** Return FAILED if keepalived is stopped or hangs, and so would not carry out a change. */
enum outcome vrrp_check_working(const struct vrrp *vrrp, struct error *err);

/*
 * commit.c: applying and reverting a transaction. These two functions are callbacks of struct
 * backend_ops.
 */

void vrrp_apply(struct backend *backend, struct backend_step *step);
void vrrp_revert(struct backend *backend, struct backend_step *step);

/**
 * Update vrrp->states to the instances and groups of vrrp->running. Removed ones lose their state
 * and their alarms.
 */
void vrrp_note_configured(struct vrrp *vrrp);

/**
 * Make keepalived run a configuration. If keepalived already has this text, it is only asked for a
 * state dump.
 * @param changes The changes since the previous configuration, or NULL if they are unknown.
 * @return false on failure, with errno set.
 */
bool vrrp_obey(struct vrrp *vrrp, const struct snapshot *running, const struct vrrp_text *text,
               const struct change_set *changes);

/**
 * Make keepalived reload a new text of the configuration that it runs, or the same text after
 * `interface_deleted`. A failure is logged.
 */
void vrrp_rewrite(struct vrrp *vrrp, const struct vrrp_text *text);

/* interfaces.c */

/**
 * Add the instances' sources and the comment to `host`, whose addresses are read already. For the
 * running configuration, also note each instance's source in its item.
 */
void vrrp_interfaces_survey(struct vrrp *vrrp, const struct snapshot *snapshot,
                            struct vrrp_host *host);

/** Write keepalived's file anew if an interface or a source has changed. Call it twice a second. */
void vrrp_interfaces_follow(struct vrrp *vrrp);

/* sharing.c: what differs on a member of a device group. */

/** Call vrrp_generate() with this node's addresses. */
enum outcome vrrp_text_make(struct vrrp *vrrp, const struct snapshot *snapshot,
                            struct vrrp_text *text, struct error *err);

/**
 * The exclusive() callback for instances (agent/core/sharing.h). Only one group member may have
 * priority 255, which makes it the address owner. Return the error text if the instance has that
 * priority and is enabled, or else NULL.
 */
const char *vrrp_instance_exclusive(const struct entry *instance);

/**
 * Refuse a commit that gives this member priority 255 (address owner) while it is not ready and a
 * ready member is master.
 */
enum outcome vrrp_check_new_owner(struct backend_step *step);

/* fifo.c */

/**
 * Create keepalived's notification FIFO if it is missing, and start reading it. On failure, return
 * false with errno set.
 */
bool vrrp_fifo_open(struct vrrp *vrrp);

/** Take the lines that wait in the FIFO. */
void vrrp_fifo_read(struct vrrp *vrrp);

/** Stop reading the FIFO, and start closing its two handles. */
void vrrp_fifo_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle));

/* watch.c */

/** Prepare to receive keepalived's state dumps. */
void vrrp_account_open(struct vrrp *vrrp);

/**
 * Record that a client wants keepalived's counters, so that they are refreshed if they are old. Any
 * thread.
 */
void vrrp_account_wanted(struct vrrp *vrrp);

/**
 * Request a state dump, unless one was requested after `since`, a time of uv_hrtime().
 * @return Whether the wait for it is over: the dump has come, is late, or cannot come.
 */
bool vrrp_account_since(struct vrrp *vrrp, uint64_t since);

/* heartbeat.c */

/** Initialise the heartbeat that detects a hung keepalived. */
void vrrp_heartbeat_open(struct vrrp *vrrp);

/**
 * Start the heartbeat timer. Call it when instances may have been added. The timer stops by itself
 * when no instance is left.
 */
void vrrp_heartbeat_wake(struct vrrp *vrrp);

/** Stop the heartbeat, and start closing its timer. */
void vrrp_heartbeat_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle));

/** Return whether keepalived is running but has not answered the last heartbeats. */
bool vrrp_hangs(const struct vrrp *vrrp);

/* leftovers.c */

/**
 * Remove the addresses that a dead or hung keepalived has left, once another master has taken them
 * over.
 */
void vrrp_leftovers_remove(struct vrrp *vrrp);

/**
 * Whether the addresses of a killed keepalived still serve, and no backup has had the time to take
 * them over. A new keepalived would remove them at its start.
 */
bool vrrp_leftovers_serve(const struct vrrp *vrrp);

/**
 * Let a master and its sync group serve on through a planned move, where that is safe. Call it just
 * before keepalived is told to step down. A failure is logged, and only costs the move a gap.
 */
void vrrp_leftovers_keep(struct vrrp *vrrp, struct vrrp_item *instance);

/**
 * End what vrrp_leftovers_keep() began, for each instance whose move is over.
 * @return Whether a move is still under way.
 */
bool vrrp_leftovers_release(struct vrrp *vrrp);

/** Remove all copies of addresses, as after a move or when the agent stops. */
void vrrp_leftovers_close(struct vrrp *vrrp);

/* probes.c */

/**
 * Find out whether the links of the instances in doubt work, and take addresses on other links back
 * from a second master. Call it twice a second. A probe that cannot be sent has no answer.
 */
void vrrp_probes_run(struct vrrp *vrrp);

/* reclaim.c */

/**
 * Announce the addresses of a volume's instance again, if another member has ceased to be a second
 * master. Call it when the members' reports have changed. A failure is logged.
 */
void vrrp_reclaim_clients(struct vrrp *vrrp, struct vrrp_item *item);

/* guard.c */

/**
 * Set up `vrrp->guard`, the link to the process noria-guard, which gives up instances while the
 * agent hangs. Call it before the tracked files are read or written.
 */
void vrrp_guard_open(struct vrrp *vrrp);

/** Detach from the process noria-guard, which keeps running without the agent. */
void vrrp_guard_close(struct vrrp *vrrp);

/**
 * Return whether noria-guard, which acts while the agent hangs, has changed the priority file that
 * keepalived tracks for an item. This reads the file.
 */
bool vrrp_guard_has_acted(const struct vrrp *vrrp, const struct vrrp_item *item);

/* notices.c */

/** Publish STANDING_MASTER_ELSEWHERE for an instance. */
void vrrp_tell_master_elsewhere(const struct vrrp *vrrp, const struct vrrp_item *item);

/** Set and publish STANDING_MASTER_SILENT for an instance. */
void vrrp_tell_master_silent(struct vrrp *vrrp, struct vrrp_item *item, bool silent);

/** Announce that an instance or a group has changed its state, with the cause. */
void vrrp_tell(struct vrrp *vrrp, struct vrrp_item *item, enum vrrp_state before);

/**
 * Set and announce whether an instance has lost all its addresses although keepalived reports it as
 * master.
 */
void vrrp_tell_deposed(struct vrrp *vrrp, struct vrrp_item *item, bool deposed);

/** If an item is in the fault state, record the reason in item->fault. */
void vrrp_note_fault(const struct vrrp *vrrp, struct vrrp_item *item, bool may_pass);

/**
 * Announce that an instance or a group has left the configuration. Its alarms end, and other
 * backends stop following it.
 */
void vrrp_tell_gone(struct vrrp *vrrp, const struct vrrp_item *item);

/**
 * Withdraw the conditions and the standby role that were published under the old name of a renamed
 * instance or group. The state that other backends follow is not touched: agent/steering moves it
 * to the new name.
 */
void vrrp_tell_renamed(struct vrrp *vrrp, const struct vrrp_item *item);

/** Reset all instances after keepalived has exited, and announce their new state. */
void vrrp_tell_end(struct vrrp *vrrp);

/* removals.c */

/** Listen for changes of interfaces and addresses. */
void vrrp_removals_open(struct vrrp *vrrp);

/**
 * Read the pending reports of addresses that other programs have removed, and set `removed` and
 * `removed_at` of the affected instances. A report that may change keepalived's file sets
 * `interfaces_changed`.
 */
void vrrp_removals_take(struct vrrp *vrrp);

/** Stop listening for removed addresses. */
void vrrp_removals_close(struct vrrp *vrrp);

/* masters.c */

/**
 * Start finding out why an instance has changed its state. Called when the FIFO reports the change.
 */
void vrrp_masters_changed(struct vrrp *vrrp, struct vrrp_item *item);

/**
 * Handle an instance's entry in a new state dump. Report why the instance is master, if that was
 * not known yet, and report protocol errors.
 * @param before The previous counters, or NULL if they are unknown.
 * @param links Is read when first needed, so one reading serves the whole dump.
 */
void vrrp_masters_counted(struct vrrp *vrrp, const struct vrrp_dumped *dumped,
                          const struct vrrp_counters *before, struct node_addresses *links);

/* observe.c */

/** Initialise the publishing of conditions. */
void vrrp_observe_open(struct vrrp *vrrp);

/**
 * Evaluate the health of keepalived and of the instances and groups with `due` set, and publish
 * their conditions.
 */
void vrrp_observe(struct vrrp *vrrp);

/** Like vrrp_observe(), but evaluate all instances and groups. */
void vrrp_observe_all(struct vrrp *vrrp);

/** Evaluate the instances that have begun or ceased to be cut off from their master. */
void vrrp_observe_hearing(struct vrrp *vrrp);

/**
 * Record that a master has heard another master. This raises the split-brain alarm, which lasts
 * until no other master has been heard for a while.
 * @param text The alarm's text.
 */
void vrrp_rival_heard(struct vrrp *vrrp, struct vrrp_item *item, const char *text);

/* listener.c */

/** Initialise the listener for VRRP advertisements. */
void vrrp_listener_open(struct vrrp *vrrp);

/**
 * Start listening for advertisements. Call it when instances or fail-over orders may have been
 * added. The listener stops by itself when no instance is left.
 */
void vrrp_listener_wake(struct vrrp *vrrp);

/** Forget the instances' addresses. Call it when the configuration or the items have changed. */
void vrrp_listener_forget(struct vrrp *vrrp);

/** Read the advertisements that have arrived. */
void vrrp_listener_read(struct vrrp *vrrp);

/** Whether a socket for advertisements could not be opened. */
bool vrrp_listener_has_failed(const struct vrrp *vrrp);

/** Stop listening, and start closing the listener's timer. */
void vrrp_listener_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle));

/* readiness.c */

/**
 * Start following the node's readiness. Instances that the previous agent process held at the
 * lowest priority stay held.
 */
void vrrp_holds_open(struct vrrp *vrrp);

/**
 * Decide which instances are held at the lowest priority (hold.h). Write the result, and the
 * operators' orders, into the files that keepalived tracks.
 */
void vrrp_holds_write(struct vrrp *vrrp);

/** Have that done in the next pass of the event loop, and the result reported. */
void vrrp_holds_review(struct vrrp *vrrp);

/** Give all instances the holds with which keepalived is to start. */
void vrrp_holds_begin(struct vrrp *vrrp);

/**
 * After an item has changed its state, decide again whether it is held at the lowest priority.
 * @param cause The name of the cause of the change (cause.h).
 */
void vrrp_hold_note_state(struct vrrp *vrrp, struct vrrp_item *item, enum vrrp_state before,
                          const char *cause);

/* orders.c */

/**
 * Return the operator's order (fail-over or priority) that is in force on an instance. Maintenance
 * of this member counts as a fail-over order.
 */
struct order vrrp_order_in_force(const struct vrrp *vrrp, const char *name);

/**
 * When this member's maintenance has begun or ended, set or clear the fail-over order that it
 * implies on all instances.
 */
void vrrp_orders_follow_duty(struct vrrp *vrrp);

/**
 * Update an instance after a DRBD resource has asked it to leave the election, or has stopped
 * asking (STANDING_GIVES_WAY in agent/steering/standing.h).
 */
void vrrp_orders_follow_volumes(struct vrrp *vrrp, const char *name);

/** Load the operators' stored orders, such as a fail-over, and start accepting new ones. */
void vrrp_orders_open(struct vrrp *vrrp);

/** Write the operators' orders (fail-over or priority) into the files that keepalived tracks. */
void vrrp_orders_write(struct vrrp *vrrp);

/** The handlers of the YANG actions on instances. */
void vrrp_fail_over(struct backend *backend, struct backend_call *call);
void vrrp_override_priority(struct backend *backend, struct backend_call *call);
void vrrp_resume(struct backend *backend, struct backend_call *call);

#endif
