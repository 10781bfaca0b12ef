/*
 * Handles a commit that founds a pacemaker cluster: it starts the cluster and also configures its
 * resources.
 *
 * The CIB is written only when all nodes are online. With a fencing device and quorum, pacemaker
 * would otherwise fence a node that has not started yet. In a device group, the last member
 * therefore writes the CIB. That member may drop out of the commit, so a member that catches up
 * later leaves the resources to restoring.h. Core thread.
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

/** Check for a marker file left by an earlier run of the agent, and subscribe to commits. */
void cluster_founding_open(struct cluster *cluster, const struct snapshot *running);

/**
 * Create the marker file if the step that is being applied configures the cluster's first nodes. A
 * failure is logged.
 */
void cluster_founding_note(const struct backend_step *step);

/** Unsubscribe from commits. The marker file is kept. */
void cluster_founding_close(struct cluster *cluster);

/**
 * Return the name of a configured node that is not online yet, or NULL if all are. The name is
 * borrowed from the configuration.
 */
const char *cluster_find_absent(const struct cluster *cluster,
                                const struct snapshot *configuration);

/**
 * Determine whether a step founds a cluster, and record that in the `peers` of its plan.
 * @return REFUSED if it does, but cannot start all nodes, or is a confirmed commit that could be
 *     rolled back. A restore from backup is not refused for unreachable nodes: it starts only this
 *     node, and leaves the resources to restoring.h.
 */
enum outcome cluster_founding_plan(struct backend_step *step);

/**
 * Apply or revert a step that founds a cluster. Call it on the member that writes the CIB.
 * @param done Like the callback of the engine's configure(). Its first argument is the step.
 */
void cluster_founding_run(struct backend_step *step, bool back,
                          void (*done)(void *step, enum outcome outcome, struct error *err));

#endif
