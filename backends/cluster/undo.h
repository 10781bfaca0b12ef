/*
 * After a restart of the agent, rolls back the changes that its previous run applied to the cluster
 * but did not finish. These come from a commit that was never stored, or from an unconfirmed commit
 * that the restart has rolled back in the datastore. A restart changes nothing else in the cluster,
 * because all nodes share it. Core thread.
 */
#ifndef NORIA_CLUSTER_UNDO_H
#define NORIA_CLUSTER_UNDO_H

#include "agent/core/backend.h"
#include "agent/transaction/transaction.h"
#include "backends/cluster/unconfirmed.h"

struct cluster;

/** The changes that may have to be rolled back after a restart, and the state of that rollback. */
struct cluster_undo {
    struct cluster_unconfirmed left; /**< The changes that an earlier run of the agent has left. */
    struct cluster_unconfirmed
        current; /**< The changes of this run, until their commits are stored and confirmed. */
    struct transactions_follower follower;
    uv_timer_t due;     /**< The timer for the next attempt. The backend closes it. */
    uint64_t since;     /**< When the agent began to wait for the cluster, from uv_now(). */
    bool needs_manager; /**< The rollback has to change the resource manager's configuration. */
    bool failed;        /**< The last attempt has failed. */
    bool busy;          /**< An attempt is in progress, and uses the fields below. */
    /**
     * The backend call that does the rollback. It has the same flags as the rollback of an
     * unconfirmed commit.
     */
    struct backend_step step;
    struct change_set changes;
    struct snapshot *before, *after;
};

/**
 * Load the changes that an earlier run has left, and start rolling them back. Call it after the
 * engines are opened.
 */
void cluster_undo_open(struct cluster *cluster);

/**
 * Record a commit before it is applied to the cluster, so that it can be rolled back after a crash.
 * A failure is logged, and does not stop the commit.
 * @param base The engine's rollback data, from its base() callback, or NULL.
 * @param matters The commit changes the cluster. If false, the record stays in memory. It is
 *     written to the file only with a later commit that awaits the same confirmation.
 */
void cluster_undo_note(struct cluster *cluster, const struct backend_step *step, const char *base,
                       bool matters);

/** Return whether a rollback of leftover changes is in progress or about to start. */
bool cluster_undo_is_due(const struct cluster *cluster);

/**
 * Run the event loop until a rollback in progress has finished, and free everything. Changes that
 * are still to be rolled back stay in the state file, for the next start.
 */
void cluster_undo_close(struct cluster *cluster);

#endif
