/*
 * Handles a "founding" commit, which starts a new pacemaker cluster and also configures its
 * resources.
 *
 * The CIB is written only when all nodes are online. With a fencing device and quorum, pacemaker
 * would otherwise fence a node that has not started yet. In a device group, the member that applies
 * the commit last therefore writes the CIB. If a member misses the commit and replays it later, it
 * does not write the resources here, but leaves that to restoring.h. Core thread.
 */
#ifndef NORIA_CLUSTER_FOUNDING_H
#define NORIA_CLUSTER_FOUNDING_H

#include "agent/core/backend.h"
#include "agent/transaction/transaction.h"

struct cluster;

/**
 * Tracks whether an agent has exited during the commit that configures the cluster's first nodes.
 * The operator must then repeat that commit.
 */
struct cluster_founding {
    struct transactions_follower follower;
    bool noted; /**< The marker file of an unfinished first commit exists in the state folder. */
    bool unfinished; /**< The marker file was left by an earlier run of the agent. */
};

/**
 * Check whether an earlier run of the agent has left the marker file of an unfinished first commit
 * of the cluster, and subscribe to commits.
 */
void cluster_founding_open(struct cluster *cluster, const struct snapshot *running);

/**
 * If `step` configures the cluster's first nodes, create a marker file that records that this
 * commit is unfinished. A failure is logged.
 */
void cluster_founding_note(const struct backend_step *step);

/**
 * Unsubscribe from commits. The marker file of an unfinished first commit, if there is one, stays
 * on disk.
 */
void cluster_founding_close(struct cluster *cluster);

/**
 * Return the name of a configured node that is not online yet, or NULL if all are. The name is
 * borrowed from the configuration.
 */
const char *cluster_find_absent(const struct cluster *cluster,
                                const struct snapshot *configuration);

/**
 * Determine whether `step` both starts a new pacemaker cluster and configures its resources, and
 * record the result in the `peers` field of step->plan.
 * @return REFUSED if the step does both, but cannot start all nodes or is a confirmed commit that
 *     could be rolled back. A restore from backup is not rejected for unreachable nodes: it starts
 *     only this node, and the resources are written later (restoring.h).
 */
enum outcome cluster_founding_plan(struct backend_step *step);

/**
 * Apply or revert a step that starts a new pacemaker cluster and configures its resources. Call it
 * on the member that writes the CIB.
 * @param done Like the callback of the engine's configure(). Its first argument is the step.
 */
void cluster_founding_run(struct backend_step *step, bool back,
                          void (*done)(void *step, enum outcome outcome, struct error *err));

#endif
