/*
 * What the files of agent/readiness share. Core thread, where nothing else is said.
 */
#ifndef NORIA_READINESS_INTERNAL_H
#define NORIA_READINESS_INTERNAL_H

#include "agent/core/agent.h"
#include "agent/group/group.h"
#include "agent/orders/orders.h"
#include "agent/readiness/report.h"
#include "agent/transaction/renames.h"
#include "agent/transaction/transaction.h"
#include "base/hash_table.h"

/** A heartbeat is a message of one octet, which says whether another follows in a second. */
enum { HEARTBEAT_LAST = '0', HEARTBEAT_MORE = '1' };

/** Another member that is present. A question asks a member to assess anew, and has a number. */
struct services_peer {
    struct group_member member;
    json_t *report; /**< Its last one, or NULL. One reference. */
    bool hangs;
    bool beats;            /**< It has promised a further heartbeat. */
    unsigned silent_ticks; /**< Since its last message. */
    json_int_t asked;      /**< Its last question. */
    json_int_t answering;  /**< The one that the assessment under way answers. */
    json_int_t answered;   /**< The one that the last assessment has answered. */
};

/** The assessments on the helper thread (schedule.c). */
struct services_assessor {
    uv_timer_t timer;
    uv_work_t work;
    bool working;
    bool wanted;   /**< Somebody reads the results, also outside a group. */
    bool review;   /**< The result may be outdated. */
    bool urgent;   /**< Somebody waits for the next one. */
    int64_t ended; /**< The last one, by milliseconds_now(); 0: there has been none. */
    json_int_t answering, answered; /**< This node's own questions, as of a peer. */
    uv_mutex_t running;             /**< Held during an assessment; guards `stopped`. */
    bool stopped;
    /* The helper thread's while it works: */
    json_t *result; /**< Of assess_services(). One reference. */
    bool differs;   /**< From the one before. */
    bool settling;
    int64_t cost_ms; /**< Processor time. */
};

/** The part. */
struct services {
    struct agent *agent;
    uv_mutex_t lock; /**< For readers on other threads: guards `reports`, and all JSON here. */
    json_t *own;     /**< This node's report. One reference. */
    struct reports reports; /**< Borrows `own` and the peers' reports. */
    struct services_peer peers[GROUP_MEMBERS_MAX];
    size_t peer_count;
    uint32_t self;    /**< 0: the node is in no group. */
    json_int_t asked; /**< This node's last question. */

    struct services_assessor assessor;
    struct transactions_follower commits;
    struct rename_follower renames;
    struct services_waiter *waiters; /**< Of readiness_refresh(), the oldest first. */
    struct hash_table gates[SERVICE_KINDS];

    uv_timer_t tick;     /**< Each second, in a group (beacon.c). */
    int64_t ticked;      /**< By milliseconds_now(). */
    unsigned heartbeats; /**< That are still to be sent. */

    struct readiness_follower *followers;
    uv_timer_t news;     /**< Tells followers and members. */
    int64_t news_due;    /**< When, by milliseconds_now(); 0: it does not run. */
    int64_t quiet_until; /**< Not before then. */
    bool unsent;         /**< The members lack a change of `own`. */
    struct orders *orders;
    struct order duty;       /**< Its kind is an enum duty. */
    atomic_bool maintenance; /**< For other threads. */
    unsigned holders;        /**< Handles and work on the loop; the last one frees the part. */
};

/* life.c */

/** A holder is done. */
void services_release(struct services *services);

/* schedule.c */

/** Set the timer of the next assessment. */
void services_schedule(struct services *services);

/** Call the followers, at the latest at a time by milliseconds_now(). */
void services_wake_at(struct services *services, int64_t due);

/** This node's report has changed: tell followers and members. */
void services_changed(struct services *services);

/** Have all members assess anew. */
void services_ask(struct services *services);

/* exchange.c */

/** Listen to RING_READINESS. */
void services_exchange_open(struct services *services);

/** Notice members whose agents hang, or answer again. */
void services_check_peers(struct services *services);

/** Send this node's report. */
void services_send(struct services *services);

/** Whether all members that report have answered a question of this node. */
bool services_have_answered(const struct services *services, json_int_t question);

/* beacon.c */

/** Start or stop the ticks, as the node enters or leaves a group, or the agent ends. */
void services_schedule_ticks(struct services *services);

/** A guard runs: send heartbeats for the next seconds. @param services May be NULL. */
void services_send_heartbeats(struct services *services);

/* readiness.c */

/** Free the gates of services that are gone. @param all Those of the others, too. */
void services_drop_gates(struct services *services, bool all);

/** Give a service its gate under its new name: for renames_follow(). @param arg The part. */
void services_renamed(void *arg, const struct rename *rename);

/* maintenance.c */

/** Read the stored duty. @return false for want of memory. */
bool services_duty_open(struct services *services);

/** The rpcs. */
void services_begin_maintenance(struct backend *backend, struct backend_call *call);
void services_end_maintenance(struct backend *backend, struct backend_call *call);

/* state.c */

/** The operational() of the part. Any thread. */
enum outcome services_operational(struct backend *backend, const struct state_request *request,
                                  struct error *err);

#endif
