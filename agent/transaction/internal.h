/*
 * The inside of transactions, for the files that make them up.
 *
 *     waiting ──► running ──► applied ──► being stored ──► published
 *     (queue)     (steps)     (store.c: the journal writes all that wait at once)
 *
 * While some are being stored, the next one runs on top of what they applied: the newest snapshot,
 * which readers do not see yet. If the journal fails, all that was applied and is not stored is
 * taken back, newest first. Core thread, but where it is said.
 */
#ifndef NORIA_TRANSACTION_INTERNAL_H
#define NORIA_TRANSACTION_INTERNAL_H

#include "agent/datastore/journal.h"
#include "agent/datastore/references.h"
#include "agent/datastore/unique.h"
#include "agent/transaction/gate.h"
#include "agent/transaction/renames.h"

/** One backend's part in a transaction. */
struct transaction_part {
    struct backend_step step;
    struct change_set changes;
    uint32_t common; /**< The bits of its changes' rules (sharing.h). */
    bool prepared, applied;
};

/** What a transaction is at. */
enum transaction_phase { PREPARING, APPLYING, STORING, REVERTING };

/** A transaction, from its submission to its end. */
struct transaction {
    struct transactions *queue;
    struct transaction_request *request;
    struct transaction *next;       /**< In the list that it is in. */
    struct snapshot *after;         /**< The target with its revision. One reference. */
    struct change_set changes;      /**< Of running. Owned. */
    struct snapshot *effective;     /**< What the engines get of after. One reference. */
    struct snapshot *replaced;      /**< The former effective snapshot. One reference. */
    struct change_set effects;      /**< From replaced to effective. Owned. */
    struct change_set joined;       /**< The effects by renames_join(). Owned. */
    bool applies;                   /**< Its first apply has begun. */
    struct transaction_part *parts; /**< As in agent->backends; those without changes are passed
                                         over. Owned. */
    size_t at;                      /**< The part whose step runs. */
    bool indexed;                   /**< The indexes have the change. */
    bool begun;                     /**< The hooks know of it. */
    bool alone;                     /**< Nothing else is stored with it or runs on top of it. */
    bool journaled;
    bool stale; /**< To be made anew: what it was made on top of is no more. */
    enum transaction_phase phase;
    enum outcome outcome;
    struct error error;
    struct error unmet; /**< Where engines could not follow a rollback. */
};

/** Transactions in order. */
struct transaction_list {
    struct transaction *first, *last;
};

/** The rules between the entries of a snapshot. */
struct entry_indexes {
    struct unique_index unique;
    struct reference_index references;
    bool built;
};

/** All transactions. */
struct transactions {
    struct agent *agent;
    struct transactions_follower *followers;
    struct rename_follower *rename_followers;
    uv_sem_t turn; /**< Who makes a target has it until that is applied, or is not. */
    struct entry_indexes indexes, effective_indexes;
    struct sharing sharing;
    char member[65]; /**< The node's name at the start. */
    struct effective_view view;
    struct snapshot *newest_effective; /**< What the engines get of newest. One reference. */
    bool (*take)(void *arg, struct transaction_request *request); /**< transactions_intercept() */
    void *take_arg;
    char *(*whole)(void *arg); /**< transactions_fold_with() */
    void *whole_arg;
    struct transaction_list waiting;
    struct transaction *running;     /**< The one whose steps run, or NULL. */
    struct transaction_list applied; /**< They wait for the journal. */
    struct transaction_list writing; /**< The journal has them in hand. */
    struct transaction_list undoing; /**< The journal failed; the last one is reverted next. */
    bool failed;                     /**< There is something to be undone. */
    uv_mutex_t newest_lock;          /**< Guards the two pointers that follow. */
    char *notes;                     /**< See transactions_notes(). Owned; or NULL. */
    struct snapshot *newest;         /**< Running, stored or not. One reference. */
    uv_work_t store_work;
    bool flushing;  /**< store_work writes what the journal has deferred, or reserves room. */
    bool reserving; /**< The running transaction waits for room in the journal. */
    size_t attachment_size; /**< Of that transaction. */
    struct {
        uv_timer_t timer;
        unsigned ticks;
        int error; /**< The fault that the alarm tells: state_folder_fault(). */
        const char *name;
    } watch;                /**< storage_watch.c */
    bool may_fold, rotated; /**< To and from the helper that stores. */
    bool folding;
    uv_work_t fold_work;
    struct journal_fold_job fold;
};

/** Append to a list. */
void transaction_list_add(struct transaction_list *list, struct transaction *transaction);

/** Take the first of a list; NULL if it is empty. */
struct transaction *transaction_list_take(struct transaction_list *list);

/* transaction.c */

/** Begin the next transaction if it may run now. */
void transaction_start_next(struct transactions *queue);

/** Revert what a transaction applied, release its plans and end it. It is in no list. */
void transaction_undo(struct transaction *transaction);

/** End a transaction: release, publish or take out of the indexes, and tell who asked. Frees it. */
void transaction_finish(struct transaction *transaction);

/** Take another snapshot for the newest. */
void transactions_set_newest(struct transactions *queue, struct snapshot *newest,
                             struct snapshot *effective);

/** The done() of each step. */
void transaction_step_ended(struct backend_step *step, enum outcome outcome);

/** Whether a transaction has something for the journal. Any thread. */
static inline bool transaction_writes(const struct transaction *transaction)
{
    return transaction->changes.count || transaction->changes.attachment;
}

/* set_up.c */

/** Index all entries of a snapshot. @return REFUSED if they break a rule. */
enum outcome indexes_build(struct entry_indexes *indexes, const struct schema *schema,
                           const struct snapshot *snapshot, struct error *err);

/** Take a change into indexes. @return REFUSED if it breaks a rule; they are unchanged then. */
enum outcome indexes_change(struct entry_indexes *indexes, const struct schema *schema,
                            const struct change_set *changes, struct error *err);

/** Free what indexes own. */
void indexes_free(struct entry_indexes *indexes);

/** Find what a transaction changes, index it, and give each backend its part. */
enum outcome transaction_set_up(struct transaction *transaction, struct error *err);

/** Take a transaction's changes out of the indexes again. */
void transaction_unindex(struct transaction *transaction);

/** Give numbers to the entries that a transaction creates. */
void transaction_number(struct transaction *transaction);

/* store.c */

/** Whether anything waits for the journal or is in its hands. */
bool store_is_busy(const struct transactions *queue);

/** Whether what is stored now lets nothing run on top of it. */
bool store_wants_quiet(const struct transactions *queue);

/** Hand over an applied transaction, the newest; it is stored with all that wait by then. */
void store_add(struct transaction *transaction);

/** Go on taking back what could not be stored: the running transaction or one undone has ended. */
void store_undo_next(struct transactions *queue);

/** Refuse a change before the engines get it, if the state folder is known to take no writes. */
enum outcome store_admit(const struct transaction *transaction, struct error *err);

/** Write what the journal has deferred, unless the journal is busy. */
void store_deferred(struct transactions *queue);

/* fold.c */

/** Begin a new journal after a revision, if the present one has grown long. Helper thread. */
void fold_prepare(struct transactions *queue, uint64_t revision);

/** Fold the journal in the background after fold_prepare(). Nothing may be in the store's hands. */
void fold_if_long(struct transactions *queue);

#endif
