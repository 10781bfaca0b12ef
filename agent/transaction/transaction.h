/*
 * A transaction changes the running configuration from one snapshot to the next, in all backends or
 * in none.
 *
 *     constraints -> prepare in each backend -> apply in each -> journal -> publish the snapshot
 *                          | refused, failed        | failed        | failed
 *                          v                        v               v
 *                     release all      revert those that applied, in reverse order; release all
 *
 * Transactions run on the core thread in the order of submission, and no step blocks that thread.
 * Only one transaction at a time is prepared and applied. The next one runs while the journal
 * stores earlier ones, and all that are waiting for the journal are stored together.
 */
#ifndef NORIA_TRANSACTION_TRANSACTION_H
#define NORIA_TRANSACTION_TRANSACTION_H

#include "agent/core/agent.h"
#include "agent/core/origin.h"

struct transactions;
struct transaction_gate;
struct transaction_request;

/**
 * The error-app-tag of a rollback that has changed the running configuration although a backend
 * could not restore its previous state.
 */
#define TRANSACTION_ENGINE_BEHIND "engine-not-restored"

/**
 * Callbacks that run at the stages of a transaction; confirmed commits use them (confirmed.h). They
 * are called in the order below, even if nothing changes, but not for a request with `only_check`.
 */
struct transaction_hooks {
    /**
     * Return whether the transaction must run alone: it then gets a journal write of its own, and
     * no other transaction starts until that write has ended. If the result is false, `store`,
     * `unstore` and `stored` are not called. Core thread.
     */
    bool (*alone)(const struct transaction_request *request);
    /**
     * Called when the transaction reaches the head of the queue. The callback may reject the
     * transaction. Core thread.
     */
    enum outcome (*begin)(struct transaction_request *request, struct error *err);
    /**
     * Called after the backends have applied the change, and before the journal writes it. A
     * failure reverts the change. It runs on the helper thread that writes the journal.
     */
    enum outcome (*store)(struct transaction_request *request, struct error *err);
    /**
     * Called if the journal write has failed, to undo the work of `store`. It runs on the helper
     * thread that writes the journal.
     */
    void (*unstore)(struct transaction_request *request);
    /**
     * Called after the journal has stored the change. A failure becomes the request's outcome, but
     * the change stays. It runs on the helper thread that writes the journal.
     */
    enum outcome (*stored)(struct transaction_request *request, struct error *err);
    /**
     * Called when the transaction has ended and readers see its result, but only if `begin`
     * returned DONE. Core thread.
     */
    void (*ended)(struct transaction_request *request, enum outcome outcome);
};

/** A request for a transaction. The caller must keep it until finished() is called. */
struct transaction_request {
    /** The newest snapshot at the time when `target` was built. Borrowed. */
    struct snapshot *base;
    /**
     * The new configuration, with validated entries. Borrowed: the transaction calls snapshot_own()
     * on it.
     */
    struct snapshot *target;
    /** Stop after the backends' prepare step, to check whether the change is possible. */
    bool only_check;
    /** For a refresh, the names of its entries (added_rows.h). It has no `base` and no `target`. */
    struct json_t *refreshes;
    const char *user; /**< The requesting user, for the log. */
    const char *protocol;
    const struct transaction_hooks *hooks; /**< May be NULL. */
    void *hook;                            /**< Private data of the hooks. */
    const char *host;                      /**< The client's host, or NULL. */
    const char *comment;                   /**< The commit's comment, or NULL. */
    uint32_t session;                      /**< NETCONF session-id, or 0. */
    enum rollback_kind rollback;
    bool unconfirmed; /**< The commit needs a confirmation. The hook `begin` sets this. */
    bool has_remark;  /**< It is stored even without changes. The hook `begin` sets this. */
    bool recovery;    /**< The requester is exempt from access control. */
    bool stored; /**< Set before finished() if the change is in force, whatever the outcome is. */
    struct transaction_gate *gate; /**< Set in a device group (gate.h), and otherwise NULL. */

    /**
     * Called when the backends have applied the change. From then on, the next request may be built
     * on transactions_newest(). The callback is not called if the transaction ends earlier. May be
     * NULL. Core thread.
     */
    void (*applied)(struct transaction_request *request);

    /**
     * Called with the outcome. It must not submit a transaction. Core thread.
     * @param stale `base` is no longer the newest snapshot. Nothing was done, and the caller must
     *     build `target` again.
     */
    void (*finished)(struct transaction_request *request, enum outcome outcome, bool stale,
                     struct error *err);
    void *arg;
};

/** Create the transaction queue. `running` is the result of journal_load(). Core thread. */
enum outcome transactions_new(struct agent *agent, const struct snapshot *running,
                              struct transactions **transactions, struct error *err);

/**
 * Return the newest snapshot: the running configuration plus the changes that are applied but not
 * yet in the journal. It is the configuration that the backends have or are about to have, and the
 * base for new requests. Any thread.
 * @return A new reference.
 */
struct snapshot *transactions_newest(struct transactions *transactions);

/**
 * Return the backends' remarks on the last change of the running configuration, such as what a
 * rollback has left in place. Any thread.
 * @return Lines of text that the caller frees, or NULL if there are no remarks.
 */
char *transactions_notes(struct transactions *transactions);

/** Add a line to the result of transactions_notes(), until the next change. Any thread. */
void transactions_add_note(struct transactions *transactions, const char *line);

/**
 * Wait for the exclusive right to build and submit a new snapshot. Without this lock, concurrent
 * clients would make each other's snapshots stale, and would have to redo their work. Any thread
 * except the core thread.
 */
void transactions_take_turn(struct transactions *transactions);

/**
 * Release the lock from transactions_take_turn(), once the submitted snapshot has been applied or
 * has failed. Call it once for each transactions_take_turn(). Any thread.
 */
void transactions_end_turn(struct transactions *transactions);

/** Submit a request. Core thread. */
void transactions_submit(struct transactions *transactions, struct transaction_request *request);

/** A subscriber that is notified of the end of each transaction, before the requester is. */
struct transactions_follower {
    /**
     * Called at the end of each transaction.
     * @param changes What has changed for this node's backends, or NULL if nothing has. The
     *     transaction owns the change set. A refresh (added_rows.h) changes nothing of running.
     */
    void (*ended)(void *arg, const struct change_set *changes);
    void *arg;
    /**
     * If true, ended() gets the changes of the running configuration itself, with the commit's user
     * and comment. If false, it gets the changes with this node's per-member overrides applied.
     */
    bool of_running;
    struct transactions_follower *next; /**< Private to the queue. */
};

/**
 * Subscribe to the end of each transaction. Core thread.
 * @param follower Borrowed until transactions_unfollow().
 */
void transactions_follow(struct transactions *transactions, struct transactions_follower *follower);

/**
 * Cancel a subscription made with transactions_follow(). Do not call this function from ended().
 * Core thread.
 */
void transactions_unfollow(struct transactions *transactions,
                           struct transactions_follower *follower);

/**
 * Return whether a transaction is in progress, in which case the backends may already use a
 * configuration that the running datastore does not show. Core thread.
 */
bool transactions_unsettled(const struct transactions *transactions);

/** Return whether no transaction is queued or running. Core thread. */
bool transactions_idle(const struct transactions *transactions);

/** Free the queue, which must be idle. `transactions` may be NULL. */
void transactions_free(struct transactions *transactions);

/**
 * Validate all configuration entries of `target`, which may be a candidate's content. Entries that
 * turn out to be unchanged are shared with `base`, not copied. Any thread.
 * @param[out] valid A new reference to the validated snapshot.
 */
enum outcome transaction_validate(const struct schema *schema, const struct snapshot *base,
                                  const struct snapshot *target, struct snapshot **valid,
                                  struct error *err);

#endif
