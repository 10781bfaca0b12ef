/*
 * The protocol by which the members of a device group keep one configuration.
 *
 *     origin    prepare ─ PROPOSE ──────────── apply ─────── journal ─ STATUS ──────────── answer
 *     member              prepare ─ VOTE ───── apply ─ VOTE            journal ─ STATUS
 *
 * The origin's journal is the decision. Whatever goes wrong before it ends the round for all, and a
 * member that misses the decision takes its part back and catches up, so nobody waits in doubt.
 * Members that differ find that out by their STATUS; one PULLs a PACKAGE and reconciles it with its
 * own entries (reconcile.h), and the others then catch up with it.
 *
 * This is pure logic: events come in by the functions below, and actions go out by the host's, so
 * that a simulation runs the same code. One thread. No function of the host may call back at once.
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

/** A member of the group, this one too. */
struct protocol_member {
    uint32_t id;
    bool present;
    char name[65];
};

/** What a round is for. */
enum round_kind {
    ROUND_COMMIT,           /**< A commit; it confirms the unconfirmed commit, if there is one. */
    ROUND_CONFIRMED_COMMIT, /**< A commit that is to be confirmed, or that extends such a one. */
    ROUND_LOCK,             /**< No change: the origin locks running. */
    ROUND_CATCH_UP          /**< Only as a job: the changes of other members come late. */
};

/** What a client of this member asks for. */
struct protocol_request {
    enum round_kind kind;
    bool alone;                             /**< Less than half of the members will do. */
    bool needs_all;                         /**< Half of them will not. */
    uint32_t without[PROTOCOL_MEMBERS_MAX]; /**< Members that are passed over; 0: none. */
};

/** A transaction that the host is to run for other members. Strings are valid until it ends. */
struct protocol_job {
    enum round_kind kind;
    const char *member;  /**< Whose changes these are. */
    const char *changes; /**< Names, each with its new text, as wire.h has strings. */
    const char *terms;   /**< As the origin's host gave them to protocol_prepared(); or NULL. */
    const char *decider; /**< Of a merge: the user who has decided last; else NULL. */
    bool merges;         /**< A catch-up in which this member has commits of its own. */
    bool replaces;       /**< A catch-up by protocol_sync(). */
    bool founds;         /**< A sync from a member that has lost all commits. */
    const char *orders;  /**< Of a sync: the other member's, or NULL if it tells none. */
    bool only_check;     /**< Check it for all members, prepare it, and end it without a change. */
};

/** How a transaction has ended. */
enum job_end {
    JOB_STORED,
    JOB_STALE,  /**< It was not done, and may be tried again at once. */
    JOB_FAILED, /**< It was refused, an engine or the disk failed, or its undoing did. */
};

/** How a client is answered. */
struct protocol_answer {
    bool again;          /**< Nothing was done: make the change anew, and ask again. */
    struct error *error; /**< Its outcome is DONE if the commit holds. The host may take it. */
    const char *holders; /**< The names of the members that have it, with spaces between. */
    const char *lacking; /**< Those of the others. */
};

/** What the protocol needs. There is one transaction at a time, the client's or a job. */
struct protocol_host {
    /** Send to all present members, this one too. @return false if there is no ring. */
    bool (*send)(void *arg, const char *data, size_t size);
    /** Milliseconds of a steady clock. */
    uint64_t (*now)(void *arg);
    /** Run a job, or with NULL the client's transaction, until protocol_prepared(). */
    void (*begin)(void *arg, const struct protocol_job *job);
    /** Go on until protocol_applied(). The masks: engines that other members change before, after.
     */
    void (*apply)(void *arg, uint32_t before, uint32_t after);
    /**
     * Write the delta of the transaction's commit, by delta_of_commit(), with all changes since the
     * last commit that was not on trial.
     */
    void (*describe)(void *arg, struct text *out, enum delta_kind kind, struct commit_id id);
    /** Go on until protocol_ended(). @param deltas To be stored with it, or NULL. Borrowed. */
    void (*store)(void *arg, const char *deltas);
    /** Take back the transaction, which waits after prepare or apply; then protocol_ended(). */
    void (*abandon)(void *arg);
    /** The request has ended. Nothing of the answer is valid after the call. */
    void (*answer)(void *arg, const struct protocol_answer *answer);
    /** Take the unconfirmed commit back; then protocol_set_local() says that there is none. */
    void (*take_back)(void *arg);
    struct entry_store store_of_entries;
    void *arg;
    /** This member's orders, for the sync of another one. To be freed. The function may be NULL. */
    char *(*orders)(void *arg);
};

/** What only the host knows of this member. */
struct protocol_local {
    bool locked;        /**< A session has locked running. */
    bool unconfirmed;   /**< A commit waits for its confirmation. */
    uint64_t digest;    /**< Of the shared entries. */
    bool needs_session; /**< The unconfirmed commit has no token. Other members are not told. */
};

/**
 * Begin, without members.
 * @param log Borrowed; the protocol changes it when a transaction was stored.
 * @param author A random number, not 0.
 * @return NULL for want of memory.
 */
struct protocol *protocol_new(const struct protocol_host *host, struct version_log *log,
                              uint64_t author);

/** Free it; NULL is legal. */
void protocol_free(struct protocol *protocol);

/** An id that no commit has. */
struct commit_id protocol_next_id(struct protocol *protocol);

/**
 * The members, or those who are present, have changed; or the host has changed the log.
 * @param self This member's id.
 */
void protocol_set_members(struct protocol *protocol, uint32_t self,
                          const struct protocol_member *members, size_t count);

/** Say what holds now; nothing happens if it is not new. */
void protocol_set_local(struct protocol *protocol, const struct protocol_local *local);

/** A message has come. What cannot be read is dropped. */
void protocol_receive(struct protocol *protocol, uint32_t sender, const void *data, size_t size);

/** Time has passed. */
void protocol_tick(struct protocol *protocol);

/** Whether anything waits for time to pass. */
bool protocol_is_busy(const struct protocol *protocol);

/** A client wants a round; one at a time, until it is answered. */
void protocol_request(struct protocol *protocol, const struct protocol_request *request);

/**
 * The transaction is prepared.
 * @param common A bit for each engine that it changes and whose state nodes share.
 * @param changes, terms Of the client's transaction, for the other members' jobs; else NULL.
 */
void protocol_prepared(struct protocol *protocol, uint32_t common, const char *changes,
                       const char *terms);

/** The engines have the transaction. */
void protocol_applied(struct protocol *protocol);

/** The transaction has ended, at any stage. @param local As it is now. @param error Taken. */
void protocol_ended(struct protocol *protocol, enum job_end end, struct error *error,
                    const struct protocol_local *local);

/**
 * Replace the shared entries by those of another member, in a job that `replaces`. This member
 * keeps the ids of its own commits, so the members that have those commits catch up with it.
 * @return REFUSED if that member cannot send its entries, or this one cannot change now.
 */
enum outcome protocol_sync(struct protocol *protocol, uint32_t source, struct error *err);

/** Whether the job of a sync is still to begin. That ends after a time without the package. */
bool protocol_awaits_sync(const struct protocol *protocol);

/** End a sync whose job has not begun. @param[out] err Why it has failed, if it has. */
void protocol_end_sync(struct protocol *protocol, struct error *err);

/** If all present members have lost their commits: another one, for a sync. Else NULL. */
const char *protocol_fresh_source(const struct protocol *protocol);

/** Whether a member is known to run a version with reviews and syncs. */
bool protocol_can_sync(const struct protocol *protocol, const char *member);

/** The name of a member that answers and has commits that the given one lacks; or NULL. */
const char *protocol_sync_source(const struct protocol *protocol, uint32_t member);

/** The name of a member that has a lock, or else an unconfirmed commit; or NULL. */
const char *protocol_holder(const struct protocol *protocol, bool *locked);

/** Let a held member try its catch-up again at once. */
void protocol_retry(struct protocol *protocol);

/**
 * Decide conflicts, on whichever member has found them.
 * @param winner A member of the side whose versions are taken.
 * @param chosen Places in the list of protocol_conflicts(); none: all of that list.
 * @param user Who decides, for the history.
 * @return REFUSED if there is no conflict, or the winner is on neither side.
 */
enum outcome protocol_resolve(struct protocol *protocol, uint32_t winner, const size_t *chosen,
                              size_t count, const char *user, struct error *err);

/** How a member stands, as this one sees it. */
enum sync_state {
    MEMBER_AWAY,
    MEMBER_JOINING,
    MEMBER_BEHIND,
    MEMBER_HELD,
    MEMBER_CONFLICT,
    MEMBER_IN_SYNC
};

/** The reason of a member that is held because it hangs. */
#define PROTOCOL_SILENT "Its agent does not answer."

/** How a member stands. @param[out] reason Why it is held, or NULL. Borrowed until any event. */
enum sync_state protocol_sync_state(const struct protocol *protocol, uint32_t member,
                                    const char **reason);

/** Conflicts that wait for a person. Borrowed until the next event. */
struct open_conflicts {
    const struct conflicts *conflicts; /**< The first ones; NULL: there are none. */
    uint64_t edition;                  /**< Tells one list from the next; 0 without one. */
    size_t total;
    const char *members[2]; /**< The name of one member of each side. */
    const char *cause;      /**< Why the merge is invalid, or NULL. */
};

/** The conflicts that a present member has found. */
struct open_conflicts protocol_conflicts(const struct protocol *protocol);

/** Whether another list is about to replace those conflicts: a side has changed, or is changing. */
bool protocol_conflicts_are_outdated(const struct protocol *protocol);

/** Whether a member takes part in the commit under way, or is going to when it is proposed. */
bool protocol_takes_part(const struct protocol *protocol, uint32_t member);

/** Whether the commit under way has ended for the group, and will be taken back here. */
bool protocol_has_given_up(const struct protocol *protocol);

/** How many members would take part in a commit now, this one too. */
size_t protocol_side_size(const struct protocol *protocol);

#endif
