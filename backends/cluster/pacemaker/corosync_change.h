/*
 * Which changes of corosync.conf a corosync that runs can take from one node. Each node reads its
 * own file, and switches at once: nodes that then disagree split, and each part runs all resources.
 * Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_COROSYNC_CHANGE_H
#define NORIA_CLUSTER_PACEMAKER_COROSYNC_CHANGE_H

#include "backends/cluster/model/peers.h"
#include "backends/cluster/model/state.h"
#include "base/outcome.h"

/** A change. All is borrowed. */
struct corosync_change {
    const char *present;                 /**< The file that corosync has read; anybody's. */
    const char *wanted;                  /**< The file that is to take its place. */
    bool other_key;                      /**< The key in corosync's usual place changes. */
    const struct cluster_state *members; /**< corosync's view of the nodes; or NULL. */
    const char *stop;                    /**< The command that stops the cluster on a node. */
    struct cluster_peers peers;          /**< Nodes that are together can change key and cipher. */
    bool adopts;                         /**< Somebody else has written the present file. */
};

/** @return REFUSED with the steps that bring the change about. */
enum outcome corosync_change_check(const struct corosync_change *change, struct error *err);

/**
 * Whether the members, which must be known, have quorum after the change.
 * @param without A member that leaves, too; or NULL.
 */
enum cluster_truth corosync_change_quorum(const struct corosync_change *change,
                                          const char *without);

#endif
