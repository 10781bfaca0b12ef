/*
 * Internal declarations that the files of the transaction code share.
 *
 *     waiting --> running --> applied --> being stored --> published
 *     (queue)     (steps)     (store.c: the journal writes all waiting ones together)
 *
 * While some transactions are being stored, the next one runs on top of their result. That result
 * is the newest snapshot, which readers do not see yet. If the journal write fails, all
 * transactions that are applied but not stored are reverted, newest first. Core thread, unless
 * stated otherwise.
 */
#ifndef NORIA_TRANSACTION_INTERNAL_H
#define NORIA_TRANSACTION_INTERNAL_H

#include "agent/datastore/journal.h"
#include "agent/datastore/references.h"
#include "agent/datastore/unique.h"
#include "agent/transaction/gate.h"
#include "agent/transaction/renames.h"
#include "agent/transaction/running.h"

/** The changes and the progress of one backend in a transaction. */
struct transaction_part {
    struct backend_step step;
    struct change_set changes;
    /**
     * The OR of the `common` bits in the sharing rules of these changes (sharing.h). It is non-zero
     * if the backend's state is shared between nodes.
     */
    uint32_t common;
    bool prepared, applied;
};

/** The current phase of a transaction. */
enum transaction_phase { PREPARING, APPLYING, STORING, REVERTING };

/** A transaction, from its submission to its end. */
struct transaction {
    struct transactions *queue;
    struct transaction_request *request;
    struct transaction *next; /**< The next transaction in the same list. */
    struct snapshot *after; /**< A reference to the new running configuration, with its revision. */
    struct change_set changes; /**< The changes of the running configuration. Owned. */
    struct snapshot *intended; /**< A reference to `after` with this member's values applied. */
    struct snapshot *former_intended; /**< A reference to the snapshot that `intended` replaces. */
    struct change_set intents; /**< The changes from `former_intended` to `intended`. Owned. */
    /** A reference to `intended` with the added rows. The backends get this configuration. */
    struct snapshot *effective;
    struct snapshot *replaced; /**< A reference to the snapshot that `effective` replaces. */
    struct change_set effects; /**< The changes from `replaced` to `effective`. Owned. */
    /**
     * Like `effects`, but the deletion and creation that make up a rename are joined into one
     * change (renames_join()). Owned.
     */
    struct change_set joined;
    bool applies;          /**< The first backend's apply step has begun. */
    int64_t applies_since; /**< When that step began, from milliseconds_now(). */
    /**
     * One element for each backend, in the order of agent->backends. Backends without changes are
     * skipped when the transaction runs. Owned.
     */
    struct transaction_part *parts;
    size_t at;    /**< The index in `parts` of the backend that is working now. */
    bool indexed; /**< The constraint indexes (struct entry_indexes) include the change. */
    bool begun;   /**< The request's callbacks have been notified that the transaction has begun. */
    /**
     * This transaction gets a journal write of its own, and no other may start until that write has
     * ended.
     */
    bool alone;
    bool journaled;
    /** The change must be built again, because the snapshot that it was based on is obsolete. */
    bool stale;
    enum transaction_phase phase;
    enum outcome outcome;
    struct error error;
    struct error unmet; /**< What the engines could not restore in a rollback. */
};

/** A FIFO list of transactions. */
struct transaction_list {
    struct transaction *first, *last;
};

/**
 * The indexes that enforce constraints across configuration entries: uniqueness, and valid
 * references.
 */
struct entry_indexes {
    struct unique_index unique;
    struct reference_index references;
    bool built;
};

/** The transaction queue, with all transactions in progress. */
struct transactions {
    const struct running_watcher *watcher; /**< See running_set_watcher(). May be NULL. */
    struct agent *agent;
    struct transactions_follower *followers;
    struct rename_follower *rename_followers;
    /**
     * Serialises the clients' commits. A client holds it from when it starts to build its new
     * snapshot until that snapshot is applied or rejected.
     */
    uv_sem_t turn;
    struct entry_indexes indexes, intended_indexes;
    struct sharing sharing;
    char member[65]; /**< The node's name in the device group. */
    struct effective_view view;
    /** References to `newest` with this member's values, and also with the added rows. */
    struct snapshot *newest_intended, *newest_effective;
    const struct row_source *row_source; /**< See added_rows_begin(). May be NULL. */
    /** Set by transactions_intercept(). */
    bool (*take)(void *arg, struct transaction_request *request);
    void *take_arg;
    char *(*whole)(void *arg); /**< Set by transactions_fold_with(). */
    void *whole_arg;
    struct transaction_list waiting;
    struct transaction *running;     /**< The transaction whose steps are running, or NULL. */
    struct transaction_list applied; /**< Applied, and waiting for the journal. */
    struct transaction_list writing; /**< Being written to the journal. */
    struct transaction_list undoing; /**< To be reverted after a journal failure, last one first. */
    bool failed;            /**< A journal write has failed, and reverting is not finished. */
    uv_mutex_t newest_lock; /**< Guards `notes` and `newest`. */
    /** The backends' remarks on the last commit (transactions_notes()). Owned. May be NULL. */
    char *notes;
    /**
     * A reference to the running configuration with all applied changes, even those not yet in the
     * journal.
     */
    struct snapshot *newest;
    uv_work_t store_work;
    /** `store_work` is writing data that the journal had postponed, or reserving disk space. */
    bool flushing;
    bool reserving; /**< The running transaction waits for room in the journal. */
    /**
     * The size of the extra journal text (transaction_store()) of the transaction that waits for
     * disk space.
     */
    size_t attachment_size;
    struct {
        uv_timer_t timer;
        unsigned ticks;
        int error; /**< The fault that the alarm reports, from state_folder_fault(). */
        const char *name;
    } watch; /**< The state of storage_watch.c. */
    /**
     * `may_fold` allows the journal's writer thread to start a new journal for compaction. That
     * thread sets `rotated` if it has done so.
     */
    bool may_fold, rotated;
    bool folding;
    uv_work_t fold_work;
    struct journal_fold_job fold;
};

/** Append to a list. */
void transaction_list_add(struct transaction_list *list, struct transaction *transaction);

/** Remove and return the first transaction of a list, or NULL if the list is empty. */
struct transaction *transaction_list_take(struct transaction_list *list);

/* The following functions are in transaction.c. */

/** Begin the next transaction if it may run now. */
void transaction_start_next(struct transactions *queue);

/**
 * Revert what a transaction has applied, release what the backends have prepared for it, and end
 * it. The transaction must not be in any list.
 */
void transaction_undo(struct transaction *transaction);

/**
 * End and free a transaction. Release what the backends have prepared for it, and notify the
 * requester. On success its changes are published, and on failure they are removed from the
 * constraint indexes.
 */
void transaction_finish(struct transaction *transaction);

/** Set the three snapshots on which the next transaction builds. */
void transactions_set_newest(struct transactions *queue, struct snapshot *newest,
                             struct snapshot *intended, struct snapshot *effective);

/** The done() callback of every backend step. */
void transaction_step_ended(struct backend_step *step, enum outcome outcome);

/** Return whether a transaction has anything to write to the journal. Any thread. */
static inline bool transaction_writes(const struct transaction *transaction)
{
    return transaction->changes.count || transaction->changes.attachment ||
           transaction->request->has_remark;
}

/* The following functions are in set_up.c. */

/** Index all entries of a snapshot. Return REFUSED if they violate a constraint. */
enum outcome indexes_build(struct entry_indexes *indexes, const struct schema *schema,
                           const struct snapshot *snapshot, struct error *err);

/**
 * Update the indexes for a change. If the change violates a constraint, return REFUSED and leave
 * the indexes unchanged.
 */
enum outcome indexes_change(struct entry_indexes *indexes, const struct schema *schema,
                            const struct change_set *changes, struct error *err);

/** Free what indexes own. */
void indexes_free(struct entry_indexes *indexes);

/**
 * Compute a transaction's changes, add them to the constraint indexes, and distribute them to the
 * backends.
 */
enum outcome transaction_set_up(struct transaction *transaction, struct error *err);

/** Remove a transaction's changes from the constraint indexes again. */
void transaction_unindex(struct transaction *transaction);

/** Assign a unique number to each configuration entry that a transaction creates. */
void transaction_number(struct transaction *transaction);

/** Compute the effects of a refresh, and distribute them to the backends. */
void transaction_set_up_refresh(struct transaction *transaction);

/* The following functions are in added_rows.c. */

/**
 * Return a reference to the next effective configuration.
 * @param changes Those of the intended configuration.
 * @param only_check The changed entries get no rows, since no engine will follow.
 */
[[nodiscard]] struct snapshot *added_rows_follow(const struct transactions *queue,
                                                 const struct change_set *changes, bool only_check);

/** Return a reference to the effective configuration after a refresh of the named entries. */
[[nodiscard]] struct snapshot *added_rows_renew(const struct transactions *queue,
                                                struct json_t *names);

/** Make the result of added_rows_renew() the configuration that all readers see. */
void added_rows_publish(struct transactions *queue, struct snapshot *effective);

/* The following functions are in store.c. */

/** Return whether any transaction is waiting for the journal or being written. */
bool store_is_busy(const struct transactions *queue);

/**
 * Return whether the next transaction must wait, because a transaction that is being stored has its
 * `alone` flag set.
 */
bool store_wants_quiet(const struct transactions *queue);

/**
 * Queue the newest applied transaction for the journal. It is written together with all others that
 * are waiting by then.
 */
void store_add(struct transaction *transaction);

/**
 * Continue reverting the transactions that could not be stored. Call it when the running
 * transaction, or one that was being reverted, has ended.
 */
void store_undo_next(struct transactions *queue);

/** Reject a change before the backends apply it, if the state folder is known to be unwritable. */
enum outcome store_admit(const struct transaction *transaction, struct error *err);

/** Write the data whose writing the journal has postponed, unless the journal is busy. */
void store_deferred(struct transactions *queue);

/* The following functions are in fold.c. */

/**
 * If the journal has grown long, start a new journal after the given revision, so that the old one
 * can be compacted. Call it on the helper thread that writes the journal.
 */
void fold_prepare(struct transactions *queue, uint64_t revision);

/**
 * Compact the old journal in the background, if fold_prepare() has started a new one. Do not call
 * it while a transaction is being stored.
 */
void fold_if_long(struct transactions *queue);

#endif
