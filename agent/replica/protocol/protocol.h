/*
 * The protocol by which the members of a device group keep one configuration. One commit across the
 * members is a "round", and the member that starts it is the "origin":
 *
 *     origin    prepare - PROPOSE ------------ apply ------- journal - STATUS ------------ reply
 *     member              prepare - VOTE ----- apply - VOTE            journal - STATUS
 *
 * The write to the origin's journal decides the commit. Any failure before that ends the round for
 * all members. A member that misses the decision rolls back and catches up later, so nobody waits
 * in doubt. Members learn from the STATUS messages that they are out of sync. One member then sends
 * a PULL, receives the missing commits in a PACKAGE, and reconciles them with its own configuration
 * (reconcile.h). The others catch up with that member.
 *
 * This is pure logic, so a simulation can run the same code. Events come in through the functions
 * below, and actions go out through the callbacks of the host (the agent or the simulation). Use it
 * from one thread. A callback must not call into the protocol before it returns.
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

/** The purpose of a round, which is one transaction across the group. */
enum round_kind {
    ROUND_COMMIT, /**< An ordinary commit. It also confirms a pending confirmed commit. */
    /** A commit that must be confirmed later, or that extends an unconfirmed one. */
    ROUND_CONFIRMED_COMMIT,
    ROUND_LOCK, /**< A client locks running; nothing is changed. */
    /** Apply changes that other members already have. Only struct protocol_job uses this kind. */
    ROUND_CATCH_UP
};

/** A commit or lock that a client of this member requests. */
struct protocol_request {
    enum round_kind kind;
    bool alone;     /**< Commit even with fewer than half of the members. */
    bool needs_all; /**< Require all members, not just half. */
    /** The ids of members to leave out. Unused slots are 0. */
    uint32_t without[PROTOCOL_MEMBERS_MAX];
};

/**
 * A job: a local transaction that applies or checks changes from other members. The protocol asks
 * its host (the agent) to run it. The strings are valid until the job ends.
 */
struct protocol_job {
    enum round_kind kind;
    const char *member; /**< The member that the changes come from. */
    /** Pairs of a configuration entry's name and its new XML, encoded as wire.h strings. */
    const char *changes;
    /**
     * The commit's parameters, opaque to the protocol, as the proposing member passed them to
     * protocol_prepared(). May be NULL.
     */
    const char *terms;
    /** For a catch-up or a merge: the user and the comment for the history. Each may be NULL. */
    const char *user, *comment;
    bool merges;   /**< The job merges the changes with commits that only this member has. */
    bool replaces; /**< The job replaces the shared configuration (protocol_sync()). */
    /**
     * The job copies the configuration of a member that has lost its commit log, and so begins a
     * new log.
     */
    bool founds;
    /** If `replaces` is set: the other member's operator orders (such as drains), or NULL. */
    const char *orders;
    /** A dry run: validate the changes for all members and prepare them, but apply nothing. */
    bool only_check;
    /**
     * For a dry run: the changes that give the other side's configuration, and those that give the
     * common base. NULL in any other job.
     */
    const char *to_other, *to_common;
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
    /**
     * error->outcome is DONE if the commit succeeded. The callback may take ownership of the
     * error's contents.
     */
    struct error *error;
    const char *holders; /**< The names of the members that have the commit, separated by spaces. */
    const char *lacking; /**< The names of the members that lack the commit. */
};

/**
 * The callbacks through which the replication protocol acts on its host, which is the agent or a
 * simulation. One transaction runs at a time: either a local client's, or a job that applies
 * changes from other members.
 */
struct protocol_host {
    /**
     * Send a message to all present members, including this one. Return false if the group's
     * messaging is down.
     */
    bool (*send)(void *arg, const char *data, size_t size);
    /** Return the time of a monotonic clock, in milliseconds. */
    uint64_t (*now)(void *arg);
    /**
     * Start a transaction for the changes in `job`, or for the local client's request if `job` is
     * NULL. Call protocol_prepared() when it is prepared.
     */
    void (*begin)(void *arg, const struct protocol_job *job);
    /**
     * Apply the transaction, then call protocol_applied(). `before` is the bit mask of the engines
     * that other members change before this member, and `after` of those that they change after it.
     */
    void (*apply)(void *arg, uint32_t before, uint32_t after);
    /**
     * Write the commit log's record of the transaction to `out`, using delta_of_commit(). The
     * record covers all changes since the last final commit, so it includes those of an unconfirmed
     * commit.
     */
    void (*describe)(void *arg, struct text *out, enum delta_kind kind, struct commit_id id);
    /**
     * Write the transaction to the journal, then call protocol_ended().
     * @param deltas The changes to the commit log to store with it, or NULL. Borrowed.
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
     * Serialise this member's operator orders (such as drains) for a member that copies its
     * configuration. Return a string to be freed. May be NULL.
     */
    char *(*orders)(void *arg);
};

/** The local state of this member that the agent must report to the replication protocol. */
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
 */
struct protocol *protocol_new(const struct protocol_host *host, struct version_log *log,
                              uint64_t author);

/** Free the protocol's state, which may be NULL. */
void protocol_free(struct protocol *protocol);

/** Return a new, unique commit id. */
struct commit_id protocol_next_id(struct protocol *protocol);

/**
 * Set the list of members. Call it when the members or their presence change, and after the caller
 * itself has changed the commit log.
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
 * Submit a client's request for a group-wide commit or lock. Submit the next request only after
 * host.answer() has been called.
 */
void protocol_request(struct protocol *protocol, const struct protocol_request *request);

/**
 * Report that the transaction is prepared.
 * @param common A bit for each changed engine whose state is shared between nodes.
 * @param changes, terms For a local client's transaction: the values that the other members receive
 *     in the same fields of struct protocol_job. Otherwise NULL.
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
 * Replace this member's shared configuration with that of the member `source`, in a job that has
 * `replaces` set. The ids of the discarded commits stay in this member's version vector. So other
 * members that have those commits catch up with this member, and do not bring the commits back.
 * @return REFUSED if the source cannot send its configuration, or this member's configuration
 *     cannot be changed at present.
 */
enum outcome protocol_sync(struct protocol *protocol, uint32_t source, struct error *err);

/**
 * Return whether protocol_sync() is still waiting for the other member's configuration, so that its
 * transaction has not begun. The wait ends after a timeout.
 */
bool protocol_awaits_sync(const struct protocol *protocol);

/**
 * Cancel a protocol_sync() whose transaction has not begun.
 * @param[out] err Receives the reason if the sync has failed.
 */
void protocol_end_sync(struct protocol *protocol, struct error *err);

/**
 * If all present members have lost their commits, return the name of another member that this one
 * can sync from. Otherwise return NULL.
 */
const char *protocol_fresh_source(const struct protocol *protocol);

/** Return the name of a responsive member that has commits that the given member lacks, or NULL. */
const char *protocol_sync_source(const struct protocol *protocol, uint32_t member);

/**
 * Return the name of a member that has a lock or an unconfirmed commit, or NULL. *locked is set if
 * that member has a lock.
 */
const char *protocol_holder(const struct protocol *protocol, bool *locked);

/** Retry this member's catch-up at once, without waiting for the retry interval after a failure. */
void protocol_retry(struct protocol *protocol);

/**
 * Resolve merge conflicts, whichever member has found them.
 * @param winner The id of a member on the side whose versions are to be taken.
 * @param chosen Indexes into the list of protocol_conflicts(). If `count` is 0, the whole list is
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

/** The reason that protocol_sync_state() gives with MEMBER_HELD if the member's agent hangs. */
#define PROTOCOL_SILENT "Its agent does not answer."

/**
 * Return whether a member is in sync, and if not, in which state it is.
 * @param[out] reason For MEMBER_HELD, why the member cannot apply the group's commits. Otherwise
 *     NULL. It is borrowed until the protocol's next event.
 */
enum sync_state protocol_sync_state(const struct protocol *protocol, uint32_t member,
                                    const char **reason);

/**
 * The conflicts that wait for an operator's decision. All data is borrowed until the protocol's
 * next event.
 */
struct open_conflicts {
    /**
     * The conflicts, or NULL if there are none. A long list is truncated; `total` is the full
     * count.
     */
    const struct conflicts *conflicts;
    /** A version number that identifies this list of conflicts, or 0 if there is no list. */
    uint64_t edition;
    size_t total;
    const char *members[2]; /**< The name of one member of each side. */
    const char *cause;      /**< Why the merge is invalid, or NULL. */
};

/** Return the unresolved merge conflicts that any present member has found. */
struct open_conflicts protocol_conflicts(const struct protocol *protocol);

/**
 * Whether the list from protocol_conflicts() is about to be replaced, because the configuration on
 * one side of the merge has changed or is changing.
 */
bool protocol_conflicts_are_outdated(const struct protocol *protocol);

/** Whether a member takes part in the current commit, or will once the commit is proposed. */
bool protocol_takes_part(const struct protocol *protocol, uint32_t member);

/** Whether the group has abandoned the current commit, so that this member will roll it back. */
bool protocol_has_given_up(const struct protocol *protocol);

/** Return how many members would take part in a commit now, including this one. */
size_t protocol_side_size(const struct protocol *protocol);

#endif
