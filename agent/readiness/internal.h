/*
 * Declarations that the files of agent/readiness share. Core thread, unless stated otherwise.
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

/** A heartbeat is a one-byte message that says whether another one follows in a second. */
enum { HEARTBEAT_LAST = '0', HEARTBEAT_MORE = '1' };

/** Another member that is present. A "question" is a numbered request to reassess readiness. */
struct services_peer {
    struct group_member member;
    json_t *report; /**< The peer's last report, or NULL. Holds one reference. */
    bool hangs;
    bool beats;            /**< The peer has promised another heartbeat. */
    unsigned silent_ticks; /**< Ticks since the peer's last message. */
    json_int_t asked;      /**< The number of the peer's last question. */
    json_int_t answering;  /**< The peer's question that the running assessment will answer. */
    json_int_t answered;   /**< The peer's question that the last assessment has answered. */
};

/** The state of the assessments, which run on a helper thread (schedule.c). */
struct services_assessor {
    uv_timer_t timer;
    uv_work_t work;
    bool working;
    bool wanted; /**< Somebody reads the results, so assess even outside a group. */
    bool review; /**< The result may be outdated. */
    bool urgent; /**< Somebody is waiting for the next assessment. */
    /** When the last assessment ended, by milliseconds_now(), or 0 if there was none. */
    int64_t ended;
    /** As in struct services_peer, but for this node's own questions. */
    json_int_t answering, answered;
    uv_mutex_t running; /**< Held during an assessment; guards `stopped`. */
    bool stopped;
    /* The helper thread owns these fields while it works: */
    json_t *result; /**< The result of assess_services(). Holds one reference. */
    bool differs;   /**< The result differs from the previous one. */
    bool settling;
    int64_t cost_ms; /**< The processor time that the assessment took. */
};

/** The whole state of agent/readiness. */
struct services {
    struct agent *agent;
    /** Guards `reports` and all JSON values here, for readers on other threads. */
    uv_mutex_t lock;
    json_t *own;            /**< This node's report. Holds one reference. */
    struct reports reports; /**< Borrows `own` and the peers' reports. */
    struct services_peer peers[GROUP_MEMBERS_MAX];
    size_t peer_count;
    uint32_t self;    /**< 0: the node is in no group. */
    json_int_t asked; /**< The number of this node's last question (request to reassess). */

    struct services_assessor assessor;
    struct transactions_follower commits;
    struct rename_follower renames;
    struct services_waiter *waiters; /**< The pending calls of readiness_refresh(), oldest first. */
    struct hash_table gates[SERVICE_KINDS];

    uv_timer_t tick;     /**< Fires every second while the node is in a group (beacon.c). */
    int64_t ticked;      /**< The time of the last tick, by milliseconds_now(). */
    unsigned heartbeats; /**< How many heartbeats are still to be sent. */

    struct readiness_follower *followers;
    uv_timer_t news;     /**< The timer that notifies followers and other members of changes. */
    int64_t news_due;    /**< When `news` fires, by milliseconds_now(), or 0 if it is stopped. */
    int64_t quiet_until; /**< The earliest time at which `news` may fire again. */
    bool unsent;         /**< A change of `own` has not been sent to the other members yet. */
    struct orders *orders;
    struct order duty; /**< This member's duty as an order, whose kind is an enum duty. */
    /** Whether this member is in maintenance, for other threads to read. */
    atomic_bool maintenance;
    /** The number of open handles and pending jobs on the loop. The last one frees this struct. */
    unsigned holders;
};

/* life.c */

/** Decrement services->holders, and free the services when it reaches 0. */
void services_release(struct services *services);

/* schedule.c */

/** Set the timer of the next assessment. */
void services_schedule(struct services *services);

/** Schedule a call of the followers for no later than `due`, by milliseconds_now(). */
void services_wake_at(struct services *services, int64_t due);

/** Notify the followers and the other members that this node's report has changed. */
void services_changed(struct services *services);

/** Ask all members to reassess their readiness. */
void services_ask(struct services *services);

/* exchange.c */

/** Listen to RING_READINESS. */
void services_exchange_open(struct services *services);

/** Update which peers' agents hang, and which respond again. */
void services_check_peers(struct services *services);

/** Send this node's report to the other members. */
void services_send(struct services *services);

/**
 * Whether all members that send reports have answered this node's question with the given number.
 */
bool services_have_answered(const struct services *services, json_int_t question);

/* beacon.c */

/**
 * Start or stop the timer `tick`. Call it when the node joins or leaves a group, or the agent
 * stops.
 */
void services_schedule_ticks(struct services *services);

/**
 * Keep sending heartbeats for the next few seconds, because a guard is running. services may be
 * NULL.
 */
void services_send_heartbeats(struct services *services);

/* readiness.c */

/** Free the gates of services that no longer exist, or all gates if `all` is true. */
void services_drop_gates(struct services *services, bool all);

/**
 * Callback for renames_follow(): copy a renamed service's failover state (gate.h) to its new name.
 * @param arg The struct services.
 */
void services_renamed(void *arg, const struct rename *rename);

/* maintenance.c */

/** Load this member's stored duty. Return false if out of memory. */
bool services_duty_open(struct services *services);

/** The rpcs begin-maintenance and end-maintenance. */
void services_begin_maintenance(struct backend *backend, struct backend_call *call);
void services_end_maintenance(struct backend *backend, struct backend_call *call);

/* state.c */

/** The callback operational() of readiness_backend. Any thread. */
enum outcome services_operational(struct backend *backend, const struct state_request *request,
                                  struct error *err);

#endif
