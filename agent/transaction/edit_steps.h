/*
 * Several edits of running in one commit, each made on the result of the one before (RFC 8072).
 *
 * Any thread but the core's, as operations.h.
 */
#ifndef NORIA_TRANSACTION_EDIT_STEPS_H
#define NORIA_TRANSACTION_EDIT_STEPS_H

#include "agent/transaction/operations.h"

/** One edit. */
struct edit_step {
    struct lyd_node *edit; /**< As of datastore_edit(). The caller's. */
    enum default_operation operation;
    const struct lyd_node *target; /**< A node of the edit that has a schema, or NULL. */
    bool must_exist;               /**< Without the target, the edit is refused: data-missing. */
    bool existed;                  /**< Result: the target was there before this edit. */
};

/** The edits of one commit. */
struct edit_steps {
    struct edit_step *all;
    size_t count;
    /**
     * A last check of the asker, while no other wire can commit. May be NULL.
     * @param base Running, before the first edit.
     */
    enum outcome (*check)(void *arg, const struct snapshot *base, struct error *err);
    void *arg;
    size_t made;       /**< Result: how many edits were made; the next one, if any, was refused. */
    uint64_t revision; /**< Result of DONE: running holds the edits, and nothing newer, in this. */
};

/** Make all edits, or none. The result is validated, applied and durable on return. */
enum outcome datastore_edit_steps(struct agent *agent, const struct origin *origin,
                                  struct edit_steps *steps, struct error *err);

#endif
