/*
 * The inside of the VRRP backend, for its files.
 *
 *     configuration ──generate──► keepalived.conf ──trial──► rename, SIGHUP ──► keepalived
 *     state of instances ◄──notice── FIFO ◄─────────────────────────────────────────┘
 *     orders, quorums ──► tracked files ──────────────────────────────────────────► │
 *
 * Core thread, but for the states, which have a lock.
 */
#ifndef NORIA_VRRP_VRRP_H
#define NORIA_VRRP_VRRP_H

#include "agent/readiness/guard.h"
#include "agent/readiness/readiness.h"
#include "agent/steering/standing.h"
#include "agent/steering/steering.h"
#include "agent/transaction/transaction.h"
#include "backends/vrrp/keepalived/process.h"
#include "backends/vrrp/keepalived/states.h"
#include "backends/vrrp/model/generate.h"

/** Name of the backend. */
#define VRRP_BACKEND "vrrp"

/** keepalived hangs when so many accounts in a row do not come. */
#define VRRP_UNANSWERED_MAX 3

/** Two masters that hear each other have settled within this time which one stays. */
#define VRRP_SETTLED_MS 2000

/** The state of heartbeat.c. */
struct vrrp_heartbeat {
    uv_timer_t timer;
    int inotify;     /**< Or -1. */
    bool asked;      /**< An answer is due. */
    bool works;      /**< This keepalived has answered before. */
    unsigned missed; /**< Answers in a row. */
};

/** The backend's data. */
struct vrrp {
    struct backend *backend;
    char *folder;             /**< Of the files. Owned. */
    struct snapshot *running; /**< What keepalived was last told. One reference. */
    struct vrrp_memo memo;    /**< What was generated last. */
    unsigned trials;          /**< Numbers the files that are tried. */
    struct vrrp_process process;
    struct vrrp_states states;
    struct vrrp_lines lines;
    int fifo; /**< Or -1. */
    uv_poll_t listen;
    uv_fs_event_t watch;    /**< On the folder: an account has come. */
    uv_timer_t account_due; /**< When an account is asked for although nobody reads. */
    unsigned unanswered;    /**< How many times in a row it was asked for in vain. */
    int64_t answered;       /**< When keepalived last answered or began, by milliseconds_now(). */
    int64_t awaited;        /**< Since when an account is awaited, likewise; or 0. */
    bool failed;            /**< keepalived has ended by itself, or could not be started. */
    uint64_t started;       /**< When the backend did, on the loop's clock. */
    uv_timer_t again;       /**< Judges again what is unsettled. */
    uv_timer_t listener;    /**< When the next two are read (listener.c). */
    int advertisements[2];  /**< Raw sockets of IPv4 and IPv6; below 0: closed. */
    unsigned handles;       /**< That are to be closed at the end. */
    struct steering_follower follower;
    struct standing_follower standing;
    struct readiness_follower readiness;
    uv_timer_t holds;       /**< Updates the holds that change by time. */
    int64_t off_duty_since; /**< Of the maintenance that the instances follow, or 0. */
    struct orders *orders;  /**< On instances. */
    int removals;           /**< Tells of addresses that are removed (removals.c), or -1. */
    int alive;              /**< Held while the agent is (own.h), or -1. */
    struct guard *guard;
    struct transactions_follower commits; /**< For the guard: volumes matter to it. */
    struct vrrp_heartbeat heartbeat;
    uv_timer_t patience; /**< Runs while a commit waits for keepalived (plan.c). */
};

/** What a transaction will do. */
struct vrrp_plan {
    struct vrrp *vrrp;
    struct backend_step *step;
    struct vrrp_text text; /**< For keepalived. */
    enum outcome outcome;  /**< Of its generation, with the error, while keepalived tries a part. */
    struct error error;
    struct vrrp_text trial; /**< What keepalived tries. */
    char *tried;            /**< The file that keepalived tries. Owned. */
    unsigned waits;         /**< How often it has found keepalived stuck. */
    bool stuck;             /**< It still is, and the change is made all the same. */
};

/* plan.c: the first half of a transaction. The first two as in struct backend_ops. */

void vrrp_prepare(struct backend *backend, struct backend_step *step);
void vrrp_release(struct backend *backend, void *plan);

/** @return FAILED if keepalived is stopped or hangs, and so would not carry a change out. */
enum outcome vrrp_check_working(const struct vrrp *vrrp, struct error *err);

/* commit.c: the second half. The first two as in struct backend_ops. */

void vrrp_apply(struct backend *backend, struct backend_step *step);
void vrrp_revert(struct backend *backend, struct backend_step *step);

/** Note which instances and groups there are now; what was wrong with others is forgotten. */
void vrrp_note_configured(struct vrrp *vrrp);

/**
 * Have keepalived do what a snapshot says. One that does it already is only asked for an account.
 * @param changes Since what it did before. NULL: not known.
 * @return false with errno.
 */
bool vrrp_obey(struct vrrp *vrrp, const struct snapshot *running, const struct vrrp_text *text,
               const struct change_set *changes);

/* sharing.c: what differs on a member of a device group. */

/** vrrp_generate() with this node's addresses. */
enum outcome vrrp_text_make(struct vrrp *vrrp, const struct snapshot *snapshot,
                            struct vrrp_text *text, struct error *err);

/** The rule exclusive() of instances (agent/core/sharing.h): addresses have one owner. */
const char *vrrp_instance_exclusive(const struct entry *instance);

/** Refuse a commit that makes this member an owner of addresses while it is not ready. */
enum outcome vrrp_check_new_owner(struct backend_step *step);

/* fifo.c */

/** Make the FIFO if it is missing, and listen to it. @return false with errno. */
bool vrrp_fifo_open(struct vrrp *vrrp);

/** Listen no more; the handle is being closed. */
void vrrp_fifo_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle));

/* watch.c */

/** Be ready for keepalived's accounts of itself. */
void vrrp_account_open(struct vrrp *vrrp);

/** Somebody reads counters: have them renewed if they are old. Any thread. */
void vrrp_account_wanted(struct vrrp *vrrp);

/* heartbeat.c */

/** Be ready to watch keepalived. */
void vrrp_heartbeat_open(struct vrrp *vrrp);

/** There may be instances now: watch keepalived for as long as there are any. */
void vrrp_heartbeat_wake(struct vrrp *vrrp);

/** Watch no more; the handle is being closed. */
void vrrp_heartbeat_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle));

/** Whether keepalived runs, and has done no work for VRRP in the last seconds. */
bool vrrp_hangs(const struct vrrp *vrrp);

/* leftovers.c */

/** Remove the addresses of a dead or hung keepalived that another master has taken. */
void vrrp_leftovers_remove(struct vrrp *vrrp);

/* guard.c */

/** Set vrrp->guard, before the tracked files are read or written. @return false: no memory. */
bool vrrp_guard_open(struct vrrp *vrrp);

/** Let the guard go on without the agent. */
void vrrp_guard_close(struct vrrp *vrrp);

/** Whether the guard has changed an item's tracked file. Reads the file. */
bool vrrp_guard_has_acted(const struct vrrp *vrrp, const struct vrrp_item *item);

/* notices.c */

/** An instance or a group has another state: tell it, and its cause. */
void vrrp_tell(struct vrrp *vrrp, struct vrrp_item *item, enum vrrp_state before);

/** Tell whether an instance that keepalived reports as master has lost all of its addresses. */
void vrrp_tell_deposed(struct vrrp *vrrp, struct vrrp_item *item, bool deposed);

/** Note in an item why it is in its fault state, if it is. */
void vrrp_note_fault(const struct vrrp *vrrp, struct vrrp_item *item, bool may_pass);

/** An instance or a group is not configured any more: its alarms end, and nobody follows it. */
void vrrp_tell_gone(struct vrrp *vrrp, const struct vrrp_item *item);

/** An item has lost this name by a rename. The steering moves its standing. */
void vrrp_tell_renamed(struct vrrp *vrrp, const struct vrrp_item *item);

/** keepalived has ended: no instance takes part any more, which is told. */
void vrrp_tell_end(struct vrrp *vrrp);

/* removals.c */

/** Listen for addresses that are removed. */
void vrrp_removals_open(struct vrrp *vrrp);

/** Note at each instance what other programs have removed of it: removed_at, removed. */
void vrrp_removals_take(struct vrrp *vrrp);

/** Listen no more. */
void vrrp_removals_close(struct vrrp *vrrp);

/* masters.c */

/** An instance has another state, says the FIFO: find out why. */
void vrrp_masters_changed(struct vrrp *vrrp, struct vrrp_item *item);

/**
 * An account of an instance has come: tell why it is master, if that was not known yet, and errors.
 * @param before What was counted before; NULL: not known.
 */
void vrrp_masters_counted(struct vrrp *vrrp, const struct vrrp_dumped *dumped,
                          const struct vrrp_counters *before);

/* observe.c */

/** Be ready to publish judgements. */
void vrrp_observe_open(struct vrrp *vrrp);

/** Judge keepalived and the items that are due, and publish that. */
void vrrp_observe(struct vrrp *vrrp);

/** The same for all items. */
void vrrp_observe_all(struct vrrp *vrrp);

/** A master hears another one: a condition until none is heard for a while. @param text For it. */
void vrrp_rival_heard(struct vrrp *vrrp, struct vrrp_item *item, const char *text);

/* listener.c */

/** Be ready to hear advertisements. */
void vrrp_listener_open(struct vrrp *vrrp);

/** There may be instances now, or an order on one: listen for as long as there are any. */
void vrrp_listener_wake(struct vrrp *vrrp);

/** Read the advertisements that have come. */
void vrrp_listener_read(struct vrrp *vrrp);

/** Listen no more; the handle is being closed. */
void vrrp_listener_close(struct vrrp *vrrp, void (*closed)(uv_handle_t *handle));

/* readiness.c */

/** Follow the node's readiness, and take over the holds that an earlier agent has left. */
void vrrp_holds_open(struct vrrp *vrrp);

/** Update all holds, and put them and the orders into the files that keepalived watches. */
void vrrp_holds_write(struct vrrp *vrrp);

/** An instance is about to take part, and may lack the master's connections. */
void vrrp_hold_begin_learning(struct vrrp_item *item);

/** An item has another state. @param cause Its name (cause.h). */
void vrrp_hold_note_state(struct vrrp *vrrp, struct vrrp_item *item, const char *cause);

/* orders.c */

/** The order on an instance. A maintenance of the member counts as a fail-over. */
struct order vrrp_order_in_force(const struct vrrp *vrrp, const char *name);

/** Note in all instances that a maintenance has begun or ended, if it has. */
void vrrp_orders_follow_duty(struct vrrp *vrrp);

/** STANDING_GIVES_WAY of an instance has changed. */
void vrrp_orders_follow_volumes(struct vrrp *vrrp, const char *name);

/** Take the orders over that are stored, and be ready for others. @return false: no memory. */
bool vrrp_orders_open(struct vrrp *vrrp);

/** Put all orders into the files that keepalived watches. */
void vrrp_orders_write(struct vrrp *vrrp);

/** The actions of instances. */
void vrrp_fail_over(struct backend *backend, struct backend_call *call);
void vrrp_override_priority(struct backend *backend, struct backend_call *call);
void vrrp_resume(struct backend *backend, struct backend_call *call);

#endif
