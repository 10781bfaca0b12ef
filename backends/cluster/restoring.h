/*
 * Building the cluster after the restore of a backup on a new machine.
 *
 * Each machine has its own backup, so no commit reaches all nodes. The restored agent writes its
 * node's files and starts the cluster. When all nodes are online, it writes the resources, unless
 * the cluster has some: those are newer than the backup. A member that catches up with the first
 * nodes of its group takes that last step, too. A restarted agent goes on. Core thread.
 */
#ifndef NORIA_CLUSTER_RESTORING_H
#define NORIA_CLUSTER_RESTORING_H

#include "backends/cluster/shared_storage.h"

struct cluster;

/** The steps. Their values are stored. */
enum cluster_restoring_step { RESTORE_NOTHING, RESTORE_NODE, RESTORE_RESOURCES };

/** What is left to build. Zeroed: nothing. */
struct cluster_restoring {
    enum cluster_restoring_step next;
    unsigned failures;
    bool catches_up;                /**< Another member may have written the resources. */
    bool busy;                      /**< The engine is working on that. */
    struct cluster_changes changes; /**< Meanwhile: from an empty configuration to running. */
};

/** Go on where an earlier agent has stopped, or begin after the restore of a backup. */
void cluster_restoring_open(struct cluster *cluster, const struct snapshot *running);

/** Set the next step, and store it for a later agent. A failure to store is logged. */
void cluster_restoring_plan(struct cluster *cluster, enum cluster_restoring_step next);

/** Take the next step if it is due. Call it after a comparison, while no commit is on its way. */
void cluster_restoring_follow(struct cluster *cluster);

/** Run the loop until a step has ended, and begin no other. */
void cluster_restoring_close(struct cluster *cluster);

#endif
