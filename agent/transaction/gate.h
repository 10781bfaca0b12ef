/*
 * The gate: how a device group holds a transaction between its phases, until the other members are
 * as far (agent/replica).
 *
 *     prepare ── prepared() ── transaction_apply() ── apply ── applied() ── transaction_store()
 *                    └───────────── transaction_abandon() ────────┘
 *
 * Nothing else runs or is stored meanwhile. Core thread.
 */
#ifndef NORIA_TRANSACTION_GATE_H
#define NORIA_TRANSACTION_GATE_H

#include "agent/transaction/effective.h"
#include "agent/transaction/transaction.h"

struct transaction;

/** Whether a transaction changes the node's membership, and so what its engines get. */
enum membership_change { MEMBERSHIP_STAYS, MEMBERSHIP_BEGINS, MEMBERSHIP_ENDS };

/** The gate of one request. Its owner keeps it until the request has finished. */
struct transaction_gate {
    /**
     * All backends have prepared.
     * @param changes Of running; valid until the transaction ends.
     * @param common The bits of the engines that change and whose state nodes share (sharing.h).
     */
    void (*prepared)(struct transaction_gate *gate, struct transaction *transaction,
                     const struct change_set *changes, uint32_t common);
    /** All have applied. */
    void (*applied)(struct transaction_gate *gate);
    /** The journal has room for the commit. Only after transaction_reserve(). */
    void (*reserved)(struct transaction_gate *gate);
    bool late; /**< A catch-up or a merge, which may destroy nothing. */
    enum membership_change membership;
};

/**
 * After prepared(): make sure that the commit can be stored. reserved() follows, or the request
 * finishes with the disk's error.
 * @param attachment The size of the text that transaction_store() will get.
 */
void transaction_reserve(struct transaction *transaction, size_t attachment);

/** Go on after prepared(). The masks have the engines that other members change before, after. */
void transaction_apply(struct transaction *transaction, uint32_t before, uint32_t after);

/** Go on after applied(). @param attachment For the journal, or NULL. Borrowed until the end. */
void transaction_store(struct transaction *transaction, const char *attachment);

/** Take back what was applied, and end as stale. */
void transaction_abandon(struct transaction *transaction);

/**
 * Have requests offered before they are queued.
 * @param take Whether it takes the request, to pass it to transactions_enqueue() later. NULL: none.
 */
void transactions_intercept(struct transactions *queue,
                            bool (*take)(void *arg, struct transaction_request *request),
                            void *arg);

/** transactions_submit() that is not intercepted. */
void transactions_enqueue(struct transactions *queue, struct transaction_request *request);

/** This node's view of running. Its member and its rules are constant, and for any thread. */
const struct effective_view *transactions_view(const struct transactions *queue);

/**
 * Make the agent's effective configuration of its running one, before the backends start.
 * @param grouped Whether the node is in a device group.
 * @param member Its name there; NULL: the host name. Copied.
 */
enum outcome transactions_begin(struct transactions *queue, bool grouped, const char *member,
                                struct error *err);

/** Have folds keep what the journal's attachments come to. @param whole Returns text to be freed.
 */
void transactions_fold_with(struct transactions *queue, char *(*whole)(void *arg), void *arg);

#endif
