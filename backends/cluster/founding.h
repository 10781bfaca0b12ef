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

/** Whether an agent has ended during a commit of the first nodes, which a person has to repeat. */
struct cluster_founding {
    struct transactions_follower follower;
    bool noted;      /**< The state folder has the note of such a commit. */
    bool unfinished; /**< The note is that of an earlier agent. */
};

/** Read the note of an earlier agent, and begin to follow commits. */
void cluster_founding_open(struct cluster *cluster, const struct snapshot *running);

/** Store the note if a step that is being applied has the first nodes. A failure is logged. */
void cluster_founding_note(const struct backend_step *step);

/** Follow commits no more. The note stays. */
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
