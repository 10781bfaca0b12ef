/*
 * The protocol by which the members of a device group keep one configuration. One commit across the
 * members is a "round":
 *
 *     origin    prepare - PROPOSE ------------ apply ------- journal - STATUS ------------ reply
 *     member              prepare - VOTE ----- apply - VOTE            journal - STATUS
 *
 * The write to the origin's journal decides the commit. Any failure before that ends the round for
 * all. A member that misses the decision rolls back its part and catches up, so nobody waits in
 * doubt. Members learn from their STATUS messages that they differ. One of them then PULLs a
 * PACKAGE and reconciles it with its own entries (reconcile.h), and the others catch up with that
 * member.
 *
 * This is pure logic, so a simulation can run the same code. Events come in through the functions
 * below, and actions go out through the callbacks of the host (the agent or the simulation). Use it
 * from one thread. No callback may call into the protocol before it returns.
 */
#ifndef NORIA_REPLICA_PROTOCOL_H
#define NORIA_REPLICA_PROTOCOL_H

#include "agent/replica/protocol/reconcile.h"
#include "base/outcome.h"

/** The most members of a group. */
#define PROTOCOL_MEMBERS_MAX 8

/** How often protocol_tick() is to be called while protocol_is_busy(), in milliseconds. */
#define PROTOCOL_TICK_MS 100

struct protocol;

/** A member of the group, which may be this node. */
struct protocol_member {
    uint32_t id;
    bool present;
    char name[65];
};

/** What a round is for. */
enum round_kind {
    ROUND_COMMIT, /**< A commit; it confirms the unconfirmed commit, if there is one. */
    /** A commit that must be confirmed later, or that extends an unconfirmed one. */
    ROUND_CONFIRMED_COMMIT,
    ROUND_LOCK,    /**< No change: the origin locks running. */
    ROUND_CATCH_UP /**< Only for jobs: apply changes that other members already have. */
};

/** What a client of this member asks for. */
struct protocol_request {
    enum round_kind kind;
    bool alone;     /**< Commit even with fewer than half of the members. */
    bool needs_all; /**< Require all members, not just half. */
    /** The ids of members to leave out. Unused slots are 0. */
    uint32_t without[PROTOCOL_MEMBERS_MAX];
};

/**
 * A job: a transaction that the host must run for other members. The strings are valid until it
 * ends.
 */
struct protocol_job {
    enum round_kind kind;
    const char *member; /**< The member that the changes come from. */
    /** Pairs of an entry's name and its new text, encoded as wire.h strings. */
    const char *changes;
    /** The terms that the origin's host passed to protocol_prepared(), or NULL. */
    const char *terms;
    const char *decider; /**< For a merge: the user who made the last decision. Otherwise NULL. */
    bool merges;         /**< A catch-up in which this member has commits of its own. */
    bool replaces;       /**< A catch-up started by protocol_sync(). */
    bool founds;         /**< The job is a sync from a member that has lost all its commits. */
    const char *orders;  /**< For a sync: the other member's orders, or NULL if it sends none. */
    /** Only validate the changes for all members and prepare them. Change nothing. */
    bool only_check;
};

/** How a transaction has ended. */
enum job_end {
    JOB_STORED,
    JOB_STALE,  /**< Nothing was done, and the transaction may be retried at once. */
    JOB_FAILED, /**< The transaction was refused, or an engine, the disk or the rollback failed. */
};

/** The result of a client's request. */
struct protocol_answer {
    bool again; /**< Nothing was done: rebuild the change and submit it again. */
    /** Its outcome is DONE if the commit succeeded. The host may take the error over. */
    struct error *error;
    const char *holders; /**< The names of the members that have the commit, separated by spaces. */
    const char *lacking; /**< The names of the members that lack the commit. */
};

/**
 * The callbacks that the protocol needs from its host. One transaction runs at a time: the client's
 * or a job.
 */
struct protocol_host {
    /**
     * Send a message to all present members, including this one. Return false if there is no ring.
     */
    bool (*send)(void *arg, const char *data, size_t size);
    /** Return the time of a monotonic clock, in milliseconds. */
    uint64_t (*now)(void *arg);
    /**
     * Start a job, or the client's transaction if job is NULL. Call protocol_prepared() when it is
     * prepared.
     */
    void (*begin)(void *arg, const struct protocol_job *job);
    /**
     * Apply the transaction, then call protocol_applied(). before and after are masks of the
     * engines that other members change before and after this member.
     */
    void (*apply)(void *arg, uint32_t before, uint32_t after);
    /**
     * Write the delta of the transaction's commit with delta_of_commit(). It covers all changes
     * since the last commit that is final, so also those of an unconfirmed commit.
     */
    void (*describe)(void *arg, struct text *out, enum delta_kind kind, struct commit_id id);
    /**
     * Store the transaction, then call protocol_ended().
     * @param deltas The log deltas to store with it, or NULL. Borrowed.
     */
    void (*store)(void *arg, const char *deltas);
    /**
     * Roll back the transaction, which is waiting after prepare or apply. Then call
     * protocol_ended().
     */
    void (*abandon)(void *arg);
    /** Deliver the result of the client's request. The answer is valid only during the call. */
    void (*answer)(void *arg, const struct protocol_answer *answer);
    /**
     * Roll back the unconfirmed commit, then report with protocol_set_local() that there is none.
     */
    void (*take_back)(void *arg);
    struct entry_store store_of_entries;
    void *arg;
    /**
     * Return this member's orders for another member's sync, as a string to be freed. May be NULL.
     */
    char *(*orders)(void *arg);
};

/** The state of this member that the host must supply to the protocol. */
struct protocol_local {
    bool locked;      /**< A session has locked running. */
    bool unconfirmed; /**< A commit waits for its confirmation. */
    uint64_t digest;  /**< A hash of the shared entries. */
    /**
     * The unconfirmed commit has no persist token, so it ends with its session. This is not sent to
     * other members.
     */
    bool needs_session;
};

/**
 * Create the protocol's state, with no members yet.
 * @param log Borrowed. The protocol updates it after each stored transaction.
 * @param author A random non-zero number, which makes this member's commit ids unique.
 * @return NULL if out of memory.
 */
struct protocol *protocol_new(const struct protocol_host *host, struct version_log *log,
                              uint64_t author);

/** Free the protocol's state, which may be NULL. */
void protocol_free(struct protocol *protocol);

/** Return a new, unique commit id. */
struct commit_id protocol_next_id(struct protocol *protocol);

/**
 * Set the list of members. Call it when the members or their presence change, and after the host
 * has changed the log.
 * @param self This member's id.
 */
void protocol_set_members(struct protocol *protocol, uint32_t self,
                          const struct protocol_member *members, size_t count);

/** Report this member's current local state. It has no effect if nothing has changed. */
void protocol_set_local(struct protocol *protocol, const struct protocol_local *local);

/** Handle a message from a member. A message that cannot be parsed is dropped. */
void protocol_receive(struct protocol *protocol, uint32_t sender, const void *data, size_t size);

/** Handle timeouts and retries that have become due. */
void protocol_tick(struct protocol *protocol);

/** Whether a timeout or retry is pending, so that protocol_tick() must be called. */
bool protocol_is_busy(const struct protocol *protocol);

/**
 * Submit a client's request for a round. Submit the next one only after host.answer() has been
 * called.
 */
void protocol_request(struct protocol *protocol, const struct protocol_request *request);

/**
 * Report that the transaction is prepared.
 * @param common A bit for each engine that the transaction changes and whose state nodes share.
 * @param changes, terms For the client's transaction: what the other members' jobs get. NULL for a
 *     job.
 */
void protocol_prepared(struct protocol *protocol, uint32_t common, const char *changes,
                       const char *terms);

/** Report that the engines have applied the transaction. */
void protocol_applied(struct protocol *protocol);

/**
 * Report that the transaction has ended, at any stage.
 * @param error The function takes over its contents.
 * @param local This member's current local state.
 */
void protocol_ended(struct protocol *protocol, enum job_end end, struct error *error,
                    const struct protocol_local *local);

/**
 * Replace the shared entries with those of the member `source`, in a job that has `replaces` set.
 * This member keeps the ids of its own commits, so the members that have those commits catch up
 * with it.
 * @return REFUSED if the source cannot send its entries, or this member cannot change at present.
 */
enum outcome protocol_sync(struct protocol *protocol, uint32_t source, struct error *err);

/**
 * Return whether a sync is still waiting for the other member's configuration, so that its job has
 * not begun. The wait ends after a timeout.
 */
bool protocol_awaits_sync(const struct protocol *protocol);

/**
 * Cancel a sync whose job has not begun.
 * @param[out] err Receives the reason if the sync has failed.
 */
void protocol_end_sync(struct protocol *protocol, struct error *err);

/**
 * If all present members have lost their commits, return the name of another member that this one
 * can sync from. Otherwise return NULL.
 */
const char *protocol_fresh_source(const struct protocol *protocol);

/**
 * Return whether a member is known to run a version of Noria that supports merge reviews and syncs.
 */
bool protocol_can_sync(const struct protocol *protocol, const char *member);

/** Return the name of a responsive member that has commits that the given member lacks, or NULL. */
const char *protocol_sync_source(const struct protocol *protocol, uint32_t member);

/**
 * Return the name of a member that has a lock or an unconfirmed commit, or NULL. *locked is set if
 * that member has a lock.
 */
const char *protocol_holder(const struct protocol *protocol, bool *locked);

/** Make this member retry its catch-up at once if it is held. */
void protocol_retry(struct protocol *protocol);

/**
 * Resolve conflicts, whichever member has found them.
 * @param winner A member of the side whose versions are taken.
 * @param chosen Indexes into the list of protocol_conflicts(). If count is 0, the whole list is
 *     resolved.
 * @param user The user who decides, for the history.
 * @return REFUSED if there is no conflict, or the winner is on neither side.
 */
enum outcome protocol_resolve(struct protocol *protocol, uint32_t winner, const size_t *chosen,
                              size_t count, const char *user, struct error *err);

/** A member's sync state, as this member sees it. */
enum sync_state {
    MEMBER_AWAY,
    MEMBER_JOINING,
    MEMBER_BEHIND,
    MEMBER_HELD,
    MEMBER_CONFLICT,
    MEMBER_IN_SYNC
};

/** The reason that is given for a member that counts as held because it hangs. */
#define PROTOCOL_SILENT "Its agent does not answer."

/**
 * Return a member's sync state.
 * @param[out] reason Why the member is held, or NULL. It is borrowed until the protocol's next
 *     event.
 */
enum sync_state protocol_sync_state(const struct protocol *protocol, uint32_t member,
                                    const char **reason);

/**
 * The conflicts that wait for an operator's decision. All data is borrowed until the protocol's
 * next event.
 */
struct open_conflicts {
    const struct conflicts *conflicts; /**< The first conflicts, or NULL if there are none. */
    uint64_t edition; /**< Identifies this list of conflicts. 0 if there is none. */
    size_t total;
    const char *members[2]; /**< The name of one member of each side. */
    const char *cause;      /**< Why the merge is invalid, or NULL. */
};

/** The conflicts that a present member has found. */
struct open_conflicts protocol_conflicts(const struct protocol *protocol);

/**
 * Whether the list from protocol_conflicts() is about to be replaced, because a side has changed or
 * is changing.
 */
bool protocol_conflicts_are_outdated(const struct protocol *protocol);

/** Whether a member takes part in the current commit, or will once the commit is proposed. */
bool protocol_takes_part(const struct protocol *protocol, uint32_t member);

/** Whether the group has abandoned the current commit, so that this member will roll it back. */
bool protocol_has_given_up(const struct protocol *protocol);

/** Return how many members would take part in a commit now, including this one. */
size_t protocol_side_size(const struct protocol *protocol);

#endif
