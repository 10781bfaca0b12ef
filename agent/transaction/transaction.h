/*
 * A transaction changes running from one snapshot to the next, in all backends or in none.
 *
 *     unique -> prepare in each backend -> apply in each -> journal -> running is the new snapshot
 *                     | refused, failed        | failed        | failed
 *                     v                        v               v
 *                  release all        revert those that applied, in reverse order; release all
 *
 * Transactions run on the core thread in the order of submission, and no step blocks that thread.
 * Only one at a time is prepared and applied. The next one runs while the journal stores earlier
 * ones, and all that are waiting for the journal are stored together.
 */
#ifndef NORIA_TRANSACTION_TRANSACTION_H
#define NORIA_TRANSACTION_TRANSACTION_H

#include "agent/core/agent.h"
#include "agent/core/origin.h"

struct transactions;
struct transaction_gate;
struct transaction_request;

/**
 * The error-app-tag of a rollback that has changed running although an engine could not be
 * restored.
 */
#define TRANSACTION_ENGINE_BEHIND "engine-not-restored"

/**
 * Callbacks that accompany a change of running (confirmed.h). They are called in the order below,
 * even if nothing changes, but not for a request with only_check.
 */
struct transaction_hooks {
    /**
     * Return whether the transaction must run alone, so that no other is stored with it or runs on
     * top of it. If it need not, store, unstore and stored are not called. Core thread.
     */
    bool (*alone)(const struct transaction_request *request);
    /** Called when the transaction's turn has come. It may refuse the transaction. Core thread. */
    enum outcome (*begin)(struct transaction_request *request, struct error *err);
    /**
     * Called after the engines have applied the change, and before the journal writes it. A failure
     * reverts the change. Helper thread.
     */
    enum outcome (*store)(struct transaction_request *request, struct error *err);
    /** Called if the journal write has failed, to undo the work of `store`. Helper thread. */
    void (*unstore)(struct transaction_request *request);
    /**
     * Called after the journal has stored the change. A failure becomes the request's outcome, but
     * the change stays. Helper thread.
     */
    enum outcome (*stored)(struct transaction_request *request, struct error *err);
    /**
     * Called when the transaction has ended and running is published, but only if `begin` returned
     * DONE. Core thread.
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
    bool only_check;  /**< Stop after prepare, to check whether the change is possible. */
    const char *user; /**< The requesting user, for the log. */
    const char *protocol;
    const struct transaction_hooks *hooks; /**< May be NULL. */
    void *hook;                            /**< Private data of the hooks. */
    const char *host;                      /**< The client's host, or NULL. */
    const char *comment;                   /**< The commit's comment, or NULL. */
    uint32_t session;                      /**< NETCONF session-id, or 0. */
    enum rollback_kind rollback;
    bool unconfirmed; /**< The commit needs a confirmation. The hook `begin` sets this. */
    bool recovery;    /**< The requester is exempt from access control. */
    bool stored; /**< Set before finished() if the change is in force, whatever the outcome is. */
    struct transaction_gate *gate; /**< Set in a device group (gate.h), and otherwise NULL. */

    /**
     * Called when the engines have applied the change, so that the next target may be built from
     * transactions_newest(). It is not called if the transaction ends earlier. May be NULL. Core
     * thread.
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
 * Return the newest snapshot: running plus the changes that are applied but not stored yet. It is
 * the configuration that the engines have or are about to have, and the base for new targets. Any
 * thread.
 * @return A new reference.
 */
struct snapshot *transactions_newest(struct transactions *transactions);

/**
 * Return the backends' notes on the last change of running, such as what a rollback has left in
 * place. Any thread.
 * @return Lines of text that the caller frees, or NULL if there are none.
 */
char *transactions_notes(struct transactions *transactions);

/**
 * Wait for the turn to build and submit a target snapshot. Taking turns keeps concurrent clients
 * from making each other's targets stale, and so from having to redo their work. Any thread except
 * the core thread.
 */
void transactions_take_turn(struct transactions *transactions);

/**
 * End the turn, once the target has been applied or has failed. Call it once for each
 * transactions_take_turn(). Any thread.
 */
void transactions_end_turn(struct transactions *transactions);

/** Submit a request. Core thread. */
void transactions_submit(struct transactions *transactions, struct transaction_request *request);

/** A subscriber that is notified of the end of each transaction, before the requester is. */
struct transactions_follower {
    /**
     * Called at the end of each transaction.
     * @param changes What has changed for the engines, or NULL if nothing has. The transaction owns
     *     it.
     */
    void (*ended)(void *arg, const struct change_set *changes);
    void *arg;
    /**
     * Pass the changes of running itself, with their commit note, instead of those of the effective
     * configuration.
     */
    bool of_running;
    struct transactions_follower *next; /**< Private to the queue. */
};

/**
 * Subscribe to the end of each transaction. Core thread.
 * @param follower Borrowed until transactions_unfollow().
 */
void transactions_follow(struct transactions *transactions, struct transactions_follower *follower);

/** Unsubscribe a follower. Do not call it from ended(). Core thread. */
void transactions_unfollow(struct transactions *transactions,
                           struct transactions_follower *follower);

/**
 * Return whether a transaction is in progress, so that the engines may have a configuration that
 * running does not show. Core thread.
 */
bool transactions_unsettled(const struct transactions *transactions);

/** Return whether no transaction is queued or running. Core thread. */
bool transactions_idle(const struct transactions *transactions);

/** Free the queue, which must be idle. It may be NULL. */
void transactions_free(struct transactions *transactions);

/**
 * Validate all entries of `target`, which may be a candidate's content. The result shares with
 * `base` the entries that turn out to be unchanged. Any thread.
 * @param[out] valid A new reference to the validated snapshot.
 */
enum outcome transaction_validate(const struct schema *schema, const struct snapshot *base,
                                  const struct snapshot *target, struct snapshot **valid,
                                  struct error *err);

#endif
