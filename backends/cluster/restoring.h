/*
 * Rebuilds the cluster after a backup has been restored on a new machine.
 *
 * Each machine restores its own backup, so no single commit configures all nodes. First, the
 * restored agent writes its node's files and starts the cluster. Second, when all nodes are online,
 * it writes the resources. It skips this if the cluster already has resources, because those are
 * newer than the backup.
 *
 * The second step also runs on a member of a device group that has missed the commit that created
 * the cluster, and applies it late. If the agent restarts, it resumes where it stopped. Core
 * thread.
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
    /**
     * This member is applying a missed commit, so another member may have written the resources
     * already.
     */
    bool catches_up;
    bool busy; /**< The engine is carrying out the next step. */
    /** The whole running configuration, as changes from an empty one. Valid while `busy` is set. */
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
