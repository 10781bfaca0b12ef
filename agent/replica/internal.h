/*
 * Declarations that the files of agent/replica share. Core thread, unless stated otherwise.
 */
#ifndef NORIA_REPLICA_INTERNAL_H
#define NORIA_REPLICA_INTERNAL_H

#include "agent/group/group.h"
#include "agent/replica/entries.h"
#include "agent/replica/orders.h"
#include "agent/replica/protocol/protocol.h"
#include "agent/replica/replica.h"
#include "agent/transaction/confirmed.h"
#include "agent/transaction/gate.h"
#include "agent/transaction/member_check.h"

#define GROUP_SYNC "/noria-group-sync:group-sync"

/** A request from a client of this member, from its submission until its reply. */
struct waiting_request {
    struct waiting_request *next;
    struct transaction_request *request;
    /**
     * The request's original callback. The replica's own callback replaces it while the request
     * waits.
     */
    void (*finished)(struct transaction_request *request, enum outcome outcome, bool stale,
                     struct error *err);
    struct protocol_request wish;
    uint64_t since; /**< The time of submission, by uv_hrtime(). */
};

/**
 * The one transaction that the protocol runs at a time: a local client's, or a job from other
 * members.
 */
struct run {
    /** Must be first, so that a pointer to it is a pointer to the run. */
    struct transaction_gate gate;
    struct replica *replica;
    bool active;
    enum { NEXT_NOTHING, NEXT_BEGIN, NEXT_APPLY, NEXT_STORE, NEXT_ABANDON } next;
    uint32_t before, after; /**< For transaction_apply(). */
    const char *deltas;     /**< For transaction_store(). */
    struct transaction *transaction;
    const struct change_set *changes;    /**< The transaction's changes, once it is prepared. */
    struct transaction_request *request; /**< The client's request, or job_request. */
    /** A bit for each changed engine whose state nodes share, as passed to the gate. */
    uint32_t common;
    enum round_kind kind;

    /* Only for a job: */
    const struct protocol_job *job;
    struct wire_reader reader; /**< Owns the strings in `terms`. */
    struct commit_terms terms;
    struct confirmed_part part;
    struct transaction_request job_request;
    uv_work_t work; /**< Builds and validates the target snapshot on a helper thread. */
    struct error error;
};

/** The transaction by which the node joins, founds or leaves a group. */
struct membership_run {
    /** Must be first, so that a pointer to it is a pointer to the run. */
    struct transaction_gate gate;
    struct replica *replica;
    bool active;
    struct transaction *transaction;
    struct transaction_request request;
    struct confirmed_part part;
    struct text deltas;
    char *orders;            /**< For a join: the group's orders. Owned. */
    struct group_step *step; /**< The group's step that waits for the result, or NULL. */
};

/**
 * The result of a join's dry run, cached for the real join that follows. All zero if there is none.
 */
struct rehearsal {
    char *configuration; /**< The group's configuration. Owned. */
    size_t size;
    char *orders; /**< The group's orders. Owned. */
    enum group_take take;
    struct snapshot *base, *target; /**< Holds one reference to each. */
    struct text deltas, lines;
    uint64_t until; /**< When the cached result expires. */
};

/** The copy of the replica's state that readers on other threads see. */
struct shown_state {
    uv_mutex_t lock; /**< Guards the fields below. */
    bool grouped, writable;
    struct text conflicts; /**< As written by replica_conflicts_write(). */
    char holders[PROTOCOL_MEMBERS_MAX * 66], lacking[PROTOCOL_MEMBERS_MAX * 66];
    size_t in_sync, conflict_count;
    uint64_t commits, commit_ns, refusals; /**< Counters for this member's clients. */
    uint64_t catch_ups, merges;            /**< How many were stored. */
};

struct replica {
    struct agent *agent;
    const struct effective_view *view;
    struct version_log log;
    struct protocol *protocol;
    struct entry_source source;
    bool started;
    uv_idle_t soon; /**< Carries out what the protocol has asked for. */
    /** Drives the protocol's ticks, the timeouts of calls and the retries of membership changes. */
    uv_timer_t timer;
    struct transactions_follower follower;
    struct protocol_member members[PROTOCOL_MEMBERS_MAX];
    /** Each member's validation state, or NULL. Owned. */
    struct member_check *checks[PROTOCOL_MEMBERS_MAX];
    size_t member_count;
    uint32_t self;
    /** The snapshot that `digest` covers, or NULL. Holds one reference. */
    struct snapshot *digested;
    uint64_t digest;
    bool shared_unconfirmed; /**< The unconfirmed commit is the group's. */
    bool take_back;          /**< The unconfirmed commit is to be rolled back. */
    /**
     * The queue of clients' requests. If `asked` is set, the protocol is handling the first. Owned.
     */
    struct waiting_request *waiting;
    bool asked;
    struct run run;
    unsigned catch_ups; /**< How many catch-ups have ended. */
    bool consent;       /**< An operator has accepted the next catch-up. */
    struct membership_run membership;
    struct rehearsal rehearsal;
    bool left; /**< The node has left its group, which may still list it for a moment. */
    uint64_t membership_retry; /**< When to retry a failed attempt to found or leave a group. */
    struct backend_call *call; /**< An operation that waits for its effect, or NULL. */
    uint64_t call_mark, call_deadline;
    /** The ids of the members that were held when `call` began; 0 in other slots. */
    uint32_t held_before[PROTOCOL_MEMBERS_MAX];
    struct backend_call *sync_call;      /**< The pending call of the RPC sync-from, or NULL. */
    const struct replica_orders *orders; /**< The callbacks for orders, or NULL. */
    int64_t stale_until;    /**< See replica_may_be_stale(); by milliseconds_now(), or 0. */
    uint64_t shown_edition; /**< Version of the conflict list that shown.conflicts holds. */
    size_t shown_merged;    /**< Number of merged settings in shown.conflicts. */
    struct shown_state shown;
};

/* backend.c */

/**
 * Schedule the pending work, and an update of the shown state, for the next pass of the event loop.
 */
void replica_wake(struct replica *replica);

/** Reread the group's list of members, and pass it to the protocol. */
void replica_follow_members(struct replica *replica);

/**
 * Return this member's current lock, unconfirmed commit and digest, which the protocol cannot know
 * by itself.
 */
struct protocol_local replica_local(struct replica *replica);

/**
 * Return the running configuration without any unconfirmed commit. It is borrowed.
 * @param replica A struct replica.
 */
const struct snapshot *replica_committed(void *replica);

/** Return the id of the member with that name, or 0 if there is none. */
uint32_t replica_member(const struct replica *replica, const char *name);

/** Whether the node is a member of a group, even if it has lost the group's commits. */
bool replica_has_group(const struct replica *replica);

/** Whether the configuration says that commits need all members. */
bool replica_needs_all(const struct replica *replica);

/* requests.c */

/**
 * Take over a request if it concerns the group, and return whether it does. This is the callback
 * for transactions_intercept().
 */
bool replica_requests_take(void *replica, struct transaction_request *request);

/** Give the protocol the next request, if it has none. */
void replica_requests_advance(struct replica *replica);

/** The callback protocol_host.answer: finish the client's request. */
void replica_requests_answer(void *replica, const struct protocol_answer *answer);

/* check.c */

/** Refuse a client's change that is not valid on another member, or that no member would get. */
enum outcome replica_check_members(struct replica *replica,
                                   const struct transaction_request *request, struct error *err);

/** Refuse a merge that is not valid on another member. */
enum outcome replica_check_values(struct replica *replica,
                                  const struct transaction_request *request, struct error *err);

/* conflicts.c */

/** Serialise the open conflicts for the readers of the state. */
void replica_conflicts_write(const struct open_conflicts *open, struct text *out);

/**
 * Add the conflicts that replica_conflicts_write() has serialised to the container "status". Any
 * thread.
 */
enum outcome replica_conflicts_add(const struct text *written, struct lyd_node *status,
                                   struct error *err);

/** Resolve the conflicts that a resolve-conflicts request names, in favour of the winner's side. */
enum outcome replica_conflicts_resolve(struct replica *replica, const struct lyd_node *request,
                                       uint32_t winner, const char *user, struct error *err);

/* run.c */

/** Whether the transaction is a real catch-up or merge, and not just a check of one. */
bool replica_run_catches_up(const struct run *run);

/** Set the callbacks of the protocol's host that run transactions. */
void replica_run_offer(struct protocol_host *host);

/** Do the step that the protocol has asked for, if there is one. */
void replica_run_advance(struct replica *replica);

/* membership.c */

/**
 * Carry out a step in which the group changes this node's membership. This is the callback for
 * group_on_step().
 */
void replica_membership_step(void *replica, struct group_step *step);

/** Start or end replication if the group's list of members calls for it. */
void replica_membership_advance(struct replica *replica);

/** Drop the cached dry run of a join, if there is one. */
void replica_forget_rehearsal(struct replica *replica);

/* differences.c */

/**
 * Build the configuration of a joining node: the group's, plus member rows that keep the node's own
 * settings.
 * @param group The node's snapshot with the group's shared entries in place of its own.
 * @param[out] target The result, with a reference for the caller. It is not validated yet.
 * @param[out] lines Receives a line for each difference, which says what happens to it.
 */
enum outcome replica_differences_keep(const struct effective_view *view, const struct snapshot *own,
                                      const struct snapshot *group, enum group_take take,
                                      struct snapshot **target, struct text *lines,
                                      struct error *err);

/**
 * Add a member value wherever a join would give a member another member's address.
 * @param[in,out] target Replaced if values are added. Set to NULL if out of memory.
 */
enum outcome replica_differences_own_address(const struct replica *replica, enum group_take take,
                                             struct snapshot **target, struct text *lines,
                                             struct error *err);

/**
 * Describe in lines how a sync would change this node's snapshot into the target.
 * @param member The member whose entries the target has.
 */
enum outcome replica_differences_list(const struct effective_view *view, const struct snapshot *own,
                                      const struct snapshot *target, const char *member,
                                      struct text *lines, struct error *err);

/* sync.c */

/** The operation sync-from. */
void replica_sync_call(struct backend *backend, struct backend_call *call);

/** Set the caller's name and consent on the sync's transaction. */
void replica_sync_set_up(struct replica *replica);

/**
 * List the differences once the sync's target snapshot is built. Return whether the job should
 * continue.
 */
bool replica_sync_approve(struct replica *replica);

/** Reply to the sync-from call when its job has ended. */
void replica_sync_ended(struct replica *replica, enum job_end end, const struct error *error);

/** Fail the pending sync-from call if its job cannot start. */
void replica_sync_advance(struct replica *replica);

/* state.c */

/** Publish the members' sync states: as conditions, as operational state, and to agent/group. */
void replica_state_show(struct replica *replica);

/** The backend's operational(). Any thread. */
enum outcome replica_state_operational(struct backend *backend, const struct state_request *request,
                                       struct error *err);

/* metrics.c */

/** The backend's sources of metrics, terminated by NULL. */
extern const struct metric_source *const replica_metrics[];

/* operations.c */

/** The backend's operations. */
extern const struct backend_operation replica_operations[];

/** Reply to the waiting operation if it has taken effect or timed out. */
void replica_operations_advance(struct replica *replica);

#endif
