/*
 * Taking back what an earlier agent has left in the cluster: a commit that it did not store, or a
 * trial that this start has taken back. Nothing else is changed at a start, as all nodes share the
 * cluster. Core thread.
 */
#ifndef NORIA_CLUSTER_UNDO_H
#define NORIA_CLUSTER_UNDO_H

#include "agent/core/backend.h"
#include "agent/transaction/transaction.h"
#include "backends/cluster/unconfirmed.h"

struct cluster;

/** What may have to be taken back. */
struct cluster_undo {
    struct cluster_unconfirmed left; /**< By an earlier agent. */
    struct cluster_unconfirmed
        current; /**< By this one, until the commits are stored and confirmed. */
    struct transactions_follower follower;
    uv_timer_t due;           /**< Of the next attempt. The backend closes it. */
    uint64_t since;           /**< When the agent began to wait for the cluster, by uv_now(). */
    bool needs_manager;       /**< What is left is in the resource manager. */
    bool failed;              /**< The last attempt has. */
    bool busy;                /**< An attempt is on its way, with what follows. */
    struct backend_step step; /**< As that of a trial's end. */
    struct change_set changes;
    struct snapshot *before, *after;
};

/** Read what is left, and begin to take it back. Call it when the engines are open. */
void cluster_undo_open(struct cluster *cluster);

/**
 * Note a commit before the cluster gets it. A failure is logged, and stops nothing.
 * @param base As the engine gives it, or NULL.
 * @param matters The cluster changes; else the commit is only kept for later ones of its trial.
 */
void cluster_undo_note(struct cluster *cluster, const struct backend_step *step, const char *base,
                       bool matters);

/** Whether something is being taken back, or is about to be. */
bool cluster_undo_is_due(const struct cluster *cluster);

/** Run the loop until an attempt has ended, and free all. What is left stays in the file. */
void cluster_undo_close(struct cluster *cluster);

#endif
