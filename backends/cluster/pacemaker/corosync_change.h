/*
 * Decides which changes of corosync.conf can be made on a single node while corosync runs. Each
 * node reads its own file and applies it at once. If the nodes then disagree, the cluster splits,
 * and each part runs all resources. Pure functions. Any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_COROSYNC_CHANGE_H
#define NORIA_CLUSTER_PACEMAKER_COROSYNC_CHANGE_H

#include "backends/cluster/model/peers.h"
#include "backends/cluster/model/state.h"
#include "base/outcome.h"

/** A change of corosync.conf. All pointers are borrowed. */
struct corosync_change {
    const char *present; /**< The text of the file that corosync has loaded, whoever wrote it. */
    const char *wanted;  /**< The text of the new file. */
    bool other_key;      /**< The key file at corosync's default path changes. */
    const struct cluster_state *members; /**< corosync's view of the nodes, or NULL. */
    const char *stop;                    /**< The command that stops the cluster on a node. */
    /**
     * The other nodes' part in the commit. If `peers.together` is set, all nodes apply it at once,
     * so the key and the cipher may change.
     */
    struct cluster_peers peers;
    bool adopts; /**< The current file was not written by Noria. */
};

/**
 * Check that a running corosync can safely apply the change.
 * @return REFUSED if it cannot. The error then lists the steps for making the change safely.
 */
enum outcome corosync_change_check(const struct corosync_change *change, struct error *err);

/**
 * Predict whether the current members have quorum after the change. change->members must not be
 * NULL.
 * @param without A member that is assumed to leave as well, or NULL.
 */
enum cluster_truth corosync_change_quorum(const struct corosync_change *change,
                                          const char *without);

/** Return whether the text of a corosync.conf has one node, and that on the loopback interface. */
bool corosync_conf_is_loopback(const char *text);

#endif
