/*
 * Declarations that the files of agent/readiness share. Core thread, unless stated otherwise.
 */
#ifndef NORIA_READINESS_INTERNAL_H
#define NORIA_READINESS_INTERNAL_H

#include "agent/core/agent.h"
#include "agent/core/metric.h"
#include "agent/group/group.h"
#include "agent/orders/orders.h"
#include "agent/readiness/move_record.h"
#include "agent/readiness/outage.h"
#include "agent/readiness/report_format.h"
#include "agent/transaction/renames.h"
#include "agent/transaction/transaction.h"
#include "base/hash_table.h"
#include "base/ip_index.h"

/** How long the members may need to exchange their reports when an agent restarts. */
#define MEETING_MS 15000

/** The only target of the order that holds the member's duty. */
#define DUTY_TARGET "member"

/** A heartbeat is a one-byte message that says whether another one follows in a second. */
enum { HEARTBEAT_LAST = '0', HEARTBEAT_MORE = '1' };

/**
 * Another member of the device group that is present. In the fields below, a "question" is a
 * numbered request to assess readiness again.
 */
struct services_peer {
    struct group_member member;
    struct report *report; /**< The peer's last readiness report, or NULL. Owned. */
    bool hangs;
    bool beats;            /**< The peer has promised another heartbeat. */
    unsigned silent_ticks; /**< One-second ticks since the peer's last message. */
    json_int_t asked;      /**< The number of the peer's last request to assess readiness again. */
    json_int_t answering;  /**< The value of `asked` when the running readiness assessment began. */
    /** The value of `answering` when the last readiness assessment finished. */
    json_int_t answered;
    /** The peer's claim when the ring delivered this node's claim, or 0 (admission.c). */
    json_int_t earlier_claim;
};

/** This node's requests for planned moves, and its claim to a turn in the group (admission.c). */
struct services_admission {
    struct services_move *moves; /**< Oldest first. Owned. */
    json_int_t claim;            /**< The number of the last claim. */
    /** How far the claim for the oldest request has come. */
    enum { CLAIM_NONE, CLAIM_SENT, CLAIM_DELIVERED, CLAIM_GRANTED } stage;
};

/** The state of the job that assesses this node's readiness on a helper thread (schedule.c). */
struct services_assessor {
    uv_timer_t timer;
    uv_work_t work;
    bool working;
    bool wanted; /**< A caller has queried readiness, so assess it even outside a device group. */
    bool review; /**< The last assessment may be outdated. */
    bool urgent; /**< Somebody is waiting for the next assessment. */
    /** When the last open question came, by uv_hrtime(), or 0 if the observations are fresh. */
    uint64_t questioned;
    /** When the last assessment ended, by milliseconds_now(), or 0 if there was none. */
    int64_t ended;
    /**
     * The numbers of this node's own requests to assess readiness again: the one that the running
     * assessment answers, and the one that the last assessment answered.
     */
    json_int_t answering, answered;
    uv_mutex_t running; /**< Held during an assessment; guards `stopped`. */
    bool stopped;
    /* Only the helper thread uses these fields while an assessment runs: */
    json_t *result; /**< The result of assess_services(). Holds one reference. */
    bool differs;   /**< The result differs from the previous one. */
    bool settling;
    int64_t cost_ms; /**< The processor time that the assessment took. */
};

/** The whole state of agent/readiness. */
struct services {
    struct agent *agent;
    int64_t started; /**< When the agent started, by milliseconds_now(). Any thread. */
    /** Guards `reports` and all reports here, for readers on other threads. */
    uv_mutex_t lock;
    struct report *own; /**< This node's readiness report. Owned. */
    /** The readiness reports of all present members. It borrows `own` and the peers' reports. */
    struct reports reports;
    struct services_peer peers[GROUP_MEMBERS_MAX];
    size_t peer_count;
    struct report *departed; /**< The report of the peer that left last, or NULL. Owned. */
    int64_t departed_at;     /**< When that peer left, by milliseconds_now(). Guarded by `lock`. */
    uint32_t self;           /**< This node's member id, or 0 if it is in no group. */
    /** The number of this node's last request that all members assess readiness again. */
    json_int_t asked;

    struct services_assessor assessor;
    struct services_admission admission;
    struct services_moves moves;
    atomic_bool watches;       /**< A commit of this node is watched (evidence.h). Any thread. */
    atomic_uint watch_signs;   /**< See evidence_count_signs(). Any thread. */
    atomic_int hurried;        /**< See evidence_count_hurried(). Any thread. */
    atomic_bool ends_recovery; /**< See evidence_end_recovery(). Any thread. */
    json_int_t watch_question; /**< The last question for that commit. */
    struct transactions_follower commits;
    struct rename_follower renames;
    struct services_waiter *waiters; /**< The pending calls of readiness_refresh(), oldest first. */
    struct hash_table gates[SERVICE_KINDS];
    struct hash_table clocks[SERVICE_KINDS]; /**< The outage clocks (outage.c). */
    struct outage_spell spell;               /**< See outage.h. */

    uv_timer_t tick;     /**< Fires every second while the node is in a group (beacon.c). */
    int64_t ticked;      /**< The time of the last tick, by milliseconds_now(). */
    unsigned heartbeats; /**< How many heartbeats are still to be sent. */

    struct readiness_follower *followers;
    /** The timer that notifies `followers` and the other members of changes in readiness. */
    uv_timer_t news;
    int64_t news_due;    /**< When `news` fires, by milliseconds_now(), or 0 if it is stopped. */
    int64_t quiet_until; /**< The earliest time at which the timer `news` may fire again. */
    /** This node's report has a change that has not been sent to the other members yet. */
    bool unsent;
    struct orders *orders;
    /**
     * Whether this member is in service, has handed its services over, or is in maintenance. The
     * state is stored as an operator's order, whose kind is an enum duty.
     */
    struct order duty;
    /** Whether this member is in maintenance, for other threads to read. */
    atomic_bool maintenance;
    /**
     * The number of open libuv handles and pending jobs. This struct is freed when the number
     * reaches 0.
     */
    unsigned holders;
};

/* Functions of life.c. */

/** Decrement services->holders, and free `services` when the count reaches 0. */
void services_release(struct services *services);

/* Functions of schedule.c. */

/** Set the timer for the next assessment of this node's readiness. */
void services_schedule(struct services *services);

/**
 * Notify the subscribers (readiness_follow()) no later than `due`, which is a time of
 * milliseconds_now().
 */
void services_wake_at(struct services *services, int64_t due);

/**
 * Notify the subscribers (readiness_follow()) and the other members that this node's readiness
 * report has changed.
 */
void services_changed(struct services *services);

/**
 * Ask all members to observe anew, and then to reassess their readiness.
 * @return The number of the question, for services_have_answered().
 */
json_int_t services_ask(struct services *services);

/** Begin to answer a new question of this node or of another member. */
void services_take_question(struct services *services);

/* Functions of question.c. */

/** The virtual servers whose checks a question repeats. */
struct question_scope {
    const struct reports *reports; /**< Borrowed. */
    struct faults down;            /**< Those that are down on some member. */
    /** Some member checks a request for a move, or asks whether its move is done. */
    bool decides_move;
    bool all;              /**< Such a move is not limited to VRRP instances. */
    struct ip_index moved; /**< The addresses of the instances that those moves name. */
    struct pool pool;
};

/** Find the scope of the open question. Free it with question_scope_clear(). */
void question_scope_find(const struct services *services, struct question_scope *scope);
void question_scope_clear(struct question_scope *scope);

/**
 * Return a new array with the names of some VRRP instances, and of the rest of their sync groups.
 * @param instances Its keys are the names. NULL gives an empty array, which means any service.
 */
json_t *services_list_moved(const struct services *services, const json_t *instances);

/* Functions of exchange.c. */

/**
 * Start receiving the other members' readiness reports and heartbeats on the channel
 * RING_READINESS.
 */
void services_exchange_open(struct services *services);

/** Check for each other member whether its agent hangs or responds again, and record any change. */
void services_check_peers(struct services *services);

/** Send this node's readiness report to the other members. */
void services_send(struct services *services);

/**
 * Whether this node, and all members that send readiness reports, have answered this node's request
 * to assess readiness again. `question` is the number of that request.
 */
bool services_have_answered(const struct services *services, json_int_t question);

/* Functions of admission.c. */

/** Call it with each message of this node that the ring delivers on RING_READINESS. */
void services_claim_delivered(struct services *services, const void *data, size_t size);

/**
 * Begin the request whose turn has come. Refuse those that have waited too long, or all that wait
 * if the agent stops.
 */
void services_admit_moves(struct services *services);

/* Functions of beacon.c. */

/**
 * Start or stop the timer `tick`. Call it when the node joins or leaves a group, or the agent
 * stops.
 */
void services_schedule_ticks(struct services *services);

/**
 * Keep sending heartbeats to the other members for the next few seconds. Call it while a
 * noria-guard process runs. `services` may be NULL.
 */
void services_send_heartbeats(struct services *services);

/* Functions of readiness.c. */

/**
 * Set a value of this node's report, as report_put() does. If it is new, notify the subscribers and
 * the other members, and return true.
 */
bool services_tell(struct services *services, struct report_place place, json_t *value);

/** Like services_tell(), and assess readiness again if the value is new. */
void services_put(struct services *services, struct report_place place, json_t *value);

/** Whether this node has heard no master of an instance for as long as an election takes. */
bool services_hear_no_master(const struct services *services, const char *instance);

/** Return the set of the names in a JSON array, which may be NULL. It lives in the pool. */
struct faults services_copy_names(struct pool *pool, const json_t *names);

/** Return the virtual servers of the followers' list_spare_servers(). They live in the pool. */
struct faults services_find_spare_servers(const struct services *services, struct pool *pool);

/** Whether a follower's are_own_servers_down() says so. */
bool services_are_own_servers_down(const struct services *services);

/**
 * Free the failover state (gate.h) of the services that no longer exist, or of all services if
 * `all` is true.
 */
void services_drop_gates(struct services *services, bool all);

/**
 * Callback for renames_follow(): copy a renamed service's failover state (gate.h) to its new name.
 * @param arg The struct services.
 */
void services_renamed(void *arg, const struct rename *rename);

/* Functions of maintenance.c. */

/**
 * Load from disk whether this member is in service, has handed its services over, or is in
 * maintenance.
 */
void services_duty_open(struct services *services);

/** The rpcs begin-maintenance and end-maintenance. */
void services_begin_maintenance(struct backend *backend, struct backend_call *call);
void services_end_maintenance(struct backend *backend, struct backend_call *call);

/* Functions of state.c. */

/** The callback operational() of readiness_backend. Any thread. */
enum outcome services_operational(struct backend *backend, const struct state_request *request,
                                  struct error *err);

/** This member's duty, as metrics. Any thread. */
extern const struct metric_source services_duty_source;

/**
 * Return whether the node has just started in a maintenance, and has lost no member since. Then
 * silence may only mean that its switch port is not open yet. Core thread, or with the lock.
 */
bool services_await_port(const struct services *services);

#endif
