/*
 * Rebuilds the cluster after a backup has been restored on a new machine.
 *
 * Each machine restores its own backup, so no commit reaches all nodes. The restored agent writes
 * its node's files and starts the cluster. When all nodes are online, it writes the resources,
 * unless the cluster already has some, which are then newer than the backup. A member that receives
 * its group's first nodes while catching up also performs that last step. If the agent restarts, it
 * resumes where it stopped. Core thread.
 */
#ifndef NORIA_CLUSTER_RESTORING_H
#define NORIA_CLUSTER_RESTORING_H

#include "backends/cluster/shared_storage.h"

struct cluster;

/** The steps of the rebuild. These values are stored in a file. */
enum cluster_restoring_step { RESTORE_NOTHING, RESTORE_NODE, RESTORE_RESOURCES };

/** The progress of the rebuild. It is all zero if nothing is left to do. */
struct cluster_restoring {
    enum cluster_restoring_step next;
    unsigned failures;
    bool catches_up; /**< Another member may have written the resources. */
    bool busy;       /**< The engine is carrying out the next step. */
    /** While busy, the changes from an empty configuration to running. */
    struct cluster_changes changes;
};

/**
 * Resume the rebuild that an earlier run of the agent left unfinished, or start one if a backup has
 * just been restored.
 */
void cluster_restoring_open(struct cluster *cluster, const struct snapshot *running);

/**
 * Set the next step of the rebuild, and store it so that it survives a restart. A failure to store
 * it is logged.
 */
void cluster_restoring_plan(struct cluster *cluster, enum cluster_restoring_step next);

/**
 * Start the next step of the rebuild if it is due. Call it after the cluster has been compared with
 * the configuration, while no commit is in progress.
 */
void cluster_restoring_follow(struct cluster *cluster);

/** Run the event loop until the current step has finished. No further step is started. */
void cluster_restoring_close(struct cluster *cluster);

#endif
