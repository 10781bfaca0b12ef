/*
 * The gate lets a device group pause a transaction between its phases, until the other members have
 * reached the same point (agent/replica).
 *
 *     prepare -- prepared() -- transaction_apply() -- apply -- applied() -- transaction_store()
 *                    +------------- transaction_abandon() --------+
 *
 * No other transaction runs or is stored during a pause. Core thread.
 */
#ifndef NORIA_TRANSACTION_GATE_H
#define NORIA_TRANSACTION_GATE_H

#include "agent/transaction/effective.h"
#include "agent/transaction/transaction.h"

struct transaction;

/**
 * The advice in the refusal of a late change that would destroy data. A member reports only the
 * refusal's text to the others, which search it for these words. Members of other releases depend
 * on them, so never change them.
 */
#define GATE_ACCEPT_COMMAND "'noria group accept'"

/**
 * Whether a transaction makes the node join or leave a device group. Either changes which part of
 * the configuration applies on this node.
 */
enum membership_change { MEMBERSHIP_STAYS, MEMBERSHIP_BEGINS, MEMBERSHIP_ENDS };

/**
 * The callbacks by which a device group pauses one transaction between its phases. The owner must
 * keep the struct until the transaction's request has finished.
 */
struct transaction_gate {
    /**
     * Called when all backends have prepared the change.
     * @param changes The changes of the running configuration, valid until the transaction ends.
     * @param common A bit for each changed backend whose state is shared between nodes (sharing.h).
     */
    void (*prepared)(struct transaction_gate *gate, struct transaction *transaction,
                     const struct change_set *changes, uint32_t common);
    /** Called when all backends have applied the change. */
    void (*applied)(struct transaction_gate *gate);
    /** Called after transaction_reserve(), when the journal has room for the commit. */
    void (*reserved)(struct transaction_gate *gate);
    /**
     * The change replays commits that this member has missed, or merges diverged configurations. It
     * must not destroy any data.
     */
    bool late;
    enum membership_change membership;
};

/**
 * Reserve disk space for the commit. Call it after prepared(). Either reserved() is called next, or
 * the request finishes with the disk's error.
 * @param attachment The size of the extra journal text that will be passed to transaction_store().
 */
void transaction_reserve(struct transaction *transaction, size_t attachment);

/**
 * Continue a paused transaction after prepared(), by applying it. `before` and `after` are bit
 * masks of backends, like `common` in prepared(). They name the backends that other group members
 * change before this member, and after it.
 */
void transaction_apply(struct transaction *transaction, uint32_t before, uint32_t after);

/**
 * Continue a transaction after applied(), by storing it.
 * @param attachment Extra text for the journal record, or NULL. It is borrowed until the
 *     transaction ends.
 */
void transaction_store(struct transaction *transaction, const char *attachment);

/**
 * Revert what the transaction has applied, and end it as stale, which tells the requester to build
 * the change again.
 */
void transaction_abandon(struct transaction *transaction);

/**
 * Install a callback that sees each request before it is queued.
 * @param take Returns true if it takes the request over, to pass it to transactions_enqueue()
 *     later. NULL removes the callback.
 */
void transactions_intercept(struct transactions *queue,
                            bool (*take)(void *arg, struct transaction_request *request),
                            void *arg);

/** Like transactions_submit(), but bypass the callback of transactions_intercept(). */
void transactions_enqueue(struct transactions *queue, struct transaction_request *request);

/**
 * Return the parameters, such as the member name, from which this node's effective configuration
 * (effective.h) is computed. The member name changes only by transactions_rename(), and the
 * sharing rules never do, so any
 * thread may read those two fields.
 */
const struct effective_view *transactions_view(const struct transactions *queue);

/**
 * Give this node another member name, unless that could change its effective configuration.
 * @return false if the node is in a device group, or has per-member overrides.
 */
bool transactions_rename(struct transactions *queue, const char *member);

/**
 * Compute the configuration that applies on this node: the running configuration with this node's
 * per-member overrides. Call it before the backends start.
 * @param grouped Whether the node is in a device group.
 * @param member The node's name in the group, or NULL for the host name. It is copied.
 */
enum outcome transactions_begin(struct transactions *queue, bool grouped, const char *member,
                                struct error *err);

/**
 * Install a callback that preserves the journal's attachments (the extra texts from
 * transaction_store()) when the journal is compacted.
 * @param whole Returns one string that replaces all attachments so far. The caller of `whole` frees
 *     the string.
 */
void transactions_fold_with(struct transactions *queue, char *(*whole)(void *arg), void *arg);

#endif
