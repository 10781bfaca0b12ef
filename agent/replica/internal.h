/*
 * The inside of the replica, for the files that make it up. Core thread, but where it is said.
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

/** A request of a client of this member, from its submission to its answer. */
struct waiting_request {
    struct waiting_request *next;
    struct transaction_request *request;
    /** The request's own, for which the replica's stand meanwhile. */
    void (*finished)(struct transaction_request *request, enum outcome outcome, bool stale,
                     struct error *err);
    struct protocol_request wish;
    uint64_t since; /**< By uv_hrtime(). */
};

/** The one transaction that the protocol runs, a client's or a job. */
struct run {
    struct transaction_gate gate; /**< First member: its address is the run's. */
    struct replica *replica;
    bool active;
    enum { NEXT_NOTHING, NEXT_BEGIN, NEXT_APPLY, NEXT_STORE, NEXT_ABANDON } next;
    uint32_t before, after; /**< For transaction_apply(). */
    const char *deltas;     /**< For transaction_store(). */
    struct transaction *transaction;
    const struct change_set *changes;    /**< The transaction's, once it is prepared. */
    struct transaction_request *request; /**< The client's, or the job's. */
    uint32_t common;                     /**< As the gate has got it. */
    enum round_kind kind;

    /* Of a job: */
    const struct protocol_job *job;
    struct wire_reader reader; /**< Has the strings of its terms. */
    struct commit_terms terms;
    struct confirmed_part part;
    struct transaction_request job_request;
    uv_work_t work; /**< Makes and validates the target, on a helper thread. */
    struct error error;
};

/** The transaction by which the node begins or ends its membership. */
struct membership_run {
    struct transaction_gate gate; /**< First member: its address is the run's. */
    struct replica *replica;
    bool active;
    struct transaction *transaction;
    struct transaction_request request;
    struct confirmed_part part;
    struct text deltas;
    char *orders;            /**< Of a join: the group's. Owned. */
    struct group_step *step; /**< Who waits, or NULL. */
};

/** What the dry run of a join has worked out, for the join that follows it. {0}: nothing. */
struct rehearsal {
    char *configuration; /**< The group's. Owned. */
    size_t size;
    char *orders; /**< The group's. Owned. */
    enum group_take take;
    struct snapshot *base, *target; /**< One reference each. */
    struct text deltas, lines;
    uint64_t until; /**< When it is dropped. */
};

/** What readers see. */
struct shown_state {
    uv_mutex_t lock; /**< Guards what follows. */
    bool grouped, writable;
    struct text conflicts; /**< As conflicts.c has written them. */
    char holders[PROTOCOL_MEMBERS_MAX * 66], lacking[PROTOCOL_MEMBERS_MAX * 66];
    size_t in_sync, conflict_count;
    uint64_t commits, commit_ns, refusals; /**< Of this member's clients. */
    uint64_t catch_ups, merges;            /**< Those that were stored. */
};

struct replica {
    struct agent *agent;
    const struct effective_view *view;
    struct version_log log;
    struct protocol *protocol;
    struct entry_source source;
    bool started;
    uv_idle_t soon;   /**< Carries out what the protocol has asked for. */
    uv_timer_t timer; /**< The protocol's time, and that of calls and of the membership. */
    struct transactions_follower follower;
    struct protocol_member members[PROTOCOL_MEMBERS_MAX];
    struct member_check *checks[PROTOCOL_MEMBERS_MAX]; /**< Of each member, or NULL. Owned. */
    size_t member_count;
    uint32_t self;
    struct snapshot *digested; /**< Of which the digest is. One reference, or NULL. */
    uint64_t digest;
    bool shared_unconfirmed;         /**< The unconfirmed commit is the group's. */
    bool take_back;                  /**< It is to be taken back. */
    struct waiting_request *waiting; /**< The first is the protocol's, if asked is set. Owned. */
    bool asked;
    struct run run;
    unsigned catch_ups; /**< How many have ended. */
    bool consent;       /**< A person has accepted the next one. */
    struct membership_run membership;
    struct rehearsal rehearsal;
    bool left; /**< The node has left its group, which may list it for a moment more. */
    uint64_t membership_retry; /**< When a founding or leaving that failed is tried again. */
    struct backend_call *call; /**< An operation that waits for its effect, or NULL. */
    uint64_t call_mark, call_deadline;
    uint32_t held_before[PROTOCOL_MEMBERS_MAX]; /**< Members that were held at that call; or 0. */
    struct backend_call *sync_call;             /**< The operation sync-from, or NULL. */
    const struct replica_orders *orders;        /**< Or NULL. */
    int64_t stale_until;    /**< See replica_may_be_stale(); by milliseconds_now(), or 0. */
    uint64_t shown_edition; /**< Of shown.conflicts. */
    size_t shown_merged;    /**< How many merged settings that text has. */
    struct shown_state shown;
};

/* backend.c */

/** Have pending work done, and the state shown, in the loop's next turn. */
void replica_wake(struct replica *replica);

/** Look at the group's members anew. */
void replica_follow_members(struct replica *replica);

/** What only the host knows of this member, as it is now. */
struct protocol_local replica_local(struct replica *replica);

/** Running without an unconfirmed commit. @param replica A struct replica. @return Borrowed. */
const struct snapshot *replica_committed(void *replica);

/** The id of a member by its name; 0 if there is none. */
uint32_t replica_member(const struct replica *replica, const char *name);

/** Whether the node is a member, even one that has lost the group's commits. */
bool replica_has_group(const struct replica *replica);

/** Whether the configuration says that commits need all members. */
bool replica_needs_all(const struct replica *replica);

/* requests.c */

/** Take a request that concerns the group; for transactions_intercept(). */
bool replica_requests_take(void *replica, struct transaction_request *request);

/** Give the protocol the next request, if it has none. */
void replica_requests_advance(struct replica *replica);

/** The protocol's answer(). */
void replica_requests_answer(void *replica, const struct protocol_answer *answer);

/* check.c */

/** Refuse a client's change that is not valid on another member, or that no member would get. */
enum outcome replica_check_members(struct replica *replica,
                                   const struct transaction_request *request, struct error *err);

/** Refuse a merge that is not valid on another member. */
enum outcome replica_check_values(struct replica *replica,
                                  const struct transaction_request *request, struct error *err);

/* conflicts.c */

/** Write the conflicts for the readers of the state. */
void replica_conflicts_write(const struct open_conflicts *open, struct text *out);

/** Add what replica_conflicts_write() wrote to the container status. Any thread. */
enum outcome replica_conflicts_add(const struct text *written, struct lyd_node *status,
                                   struct error *err);

/** Decide the conflicts that a request of resolve-conflicts names. */
enum outcome replica_conflicts_resolve(struct replica *replica, const struct lyd_node *request,
                                       uint32_t winner, const char *user, struct error *err);

/* run.c */

/** Whether the transaction is a catch-up or a merge, and not only the check of one. */
bool replica_run_catches_up(const struct run *run);

/** Fill the functions of the host that run transactions. */
void replica_run_offer(struct protocol_host *host);

/** Do the step that the protocol has asked for, if there is one. */
void replica_run_advance(struct replica *replica);

/* membership.c */

/** Carry out a step of the group; for group_on_step(). */
void replica_membership_step(void *replica, struct group_step *step);

/** Found or end the replica, if the group's members ask for that. */
void replica_membership_advance(struct replica *replica);

/** Drop the rehearsal of a join, if there is one. */
void replica_forget_rehearsal(struct replica *replica);

/* differences.c */

/**
 * The configuration of a node that joins: the group's, with rows that keep what the node has.
 * @param group The node's snapshot with the group's shared entries in place of its own.
 * @param[out] target With one reference; to be validated.
 * @param[out] lines What differs, and what becomes of it.
 */
enum outcome replica_differences_keep(const struct effective_view *view, const struct snapshot *own,
                                      const struct snapshot *group, enum group_take take,
                                      struct snapshot **target, struct text *lines,
                                      struct error *err);

/**
 * Add a member value wherever a join would give a member another member's address.
 * @param[in,out] target Replaced then; NULL for want of memory.
 */
enum outcome replica_differences_own_address(const struct replica *replica, enum group_take take,
                                             struct snapshot **target, struct text *lines,
                                             struct error *err);

/** Describe how a sync changes a snapshot. @param member Whose entries the target has. */
enum outcome replica_differences_list(const struct effective_view *view, const struct snapshot *own,
                                      const struct snapshot *target, const char *member,
                                      struct text *lines, struct error *err);

/* sync.c */

/** The operation sync-from. */
void replica_sync_call(struct backend *backend, struct backend_call *call);

/** Give the sync's job the caller's name and consent. */
void replica_sync_set_up(struct replica *replica);

/** The job's target is made: list the differences. @return Whether the job is to go on. */
bool replica_sync_approve(struct replica *replica);

/** The job has ended: answer the call. */
void replica_sync_ended(struct replica *replica, enum job_end end, const struct error *error);

/** End a call whose job cannot begin. */
void replica_sync_advance(struct replica *replica);

/* state.c */

/** Show how the members stand: conditions, state, the group's view. */
void replica_state_show(struct replica *replica);

/** The backend's operational(). Any thread. */
enum outcome replica_state_operational(struct backend *backend, const struct state_request *request,
                                       struct error *err);

/* metrics.c */

/** The backend's sources of metrics, ended by NULL. */
extern const struct metric_source *const replica_metrics[];

/* operations.c */

/** The backend's operations. */
extern const struct backend_operation replica_operations[];

/** End the call that waits, if its effect has come or its time is over. */
void replica_operations_advance(struct replica *replica);

#endif
