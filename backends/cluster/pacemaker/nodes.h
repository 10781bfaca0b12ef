/*
 * Configures the cluster's nodes: writes corosync's files, and starts corosync and pacemaker.
 *
 * Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_NODES_H
#define NORIA_CLUSTER_PACEMAKER_NODES_H

#include <uv.h>

#include "agent/datastore/snapshot.h"
#include "backends/cluster/model/peers.h"
#include "backends/cluster/model/state.h"

struct nodes_undo;
struct program;

/** A request to apply a change of the configuration to corosync's files. */
struct nodes_change {
    uv_loop_t *loop;
    const struct schema *schema;
    const struct change_set *changes;
    bool back;    /**< Roll the change back. */
    bool running; /**< corosync is running on this node, and not merely its sample. */
    bool sample;  /**< corosync's sample cluster is running, and has to be stopped first. */
    /**
     * The change rolls back a commit that was interrupted in an earlier run of the agent (see
     * struct cluster_review).
     */
    bool interrupted;
    struct cluster_peers peers;
    /** Where to store the handle of a pacemakerd that the agent starts itself. */
    struct program **manager;
    /** Where to save the previous files, when nodes are configured for the first time. */
    struct nodes_undo *undo;
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

/** Return whether corosync.conf is somebody else's, and has only a node on the loopback interface.
 */
bool nodes_file_is_sample(void);

/**
 * Check that this host is one of the configured nodes, and that the agent may overwrite
 * corosync.conf.
 */
enum outcome nodes_check(const struct schema *schema, const struct change_set *changes,
                         struct error *err);

/**
 * Reject a change that the running corosync cannot safely apply on this node alone.
 * @param members corosync's view of the nodes, or NULL.
 */
enum outcome nodes_review(const struct schema *schema, const struct change_set *changes,
                          const struct cluster_state *members, struct cluster_peers peers,
                          struct error *err);

/**
 * Predict whether the current members have quorum after a change.
 * @param without A member that is assumed to leave as well, or NULL.
 */
enum cluster_truth nodes_foresee_quorum(const struct schema *schema,
                                        const struct change_set *changes,
                                        const struct cluster_state *members, const char *without);

/**
 * Reject a confirmed commit whose change all nodes must make together. A single node could not roll
 * such a change back once corosync is running.
 */
enum outcome nodes_review_unconfirmed(const struct schema *schema, const struct change_set *changes,
                                      struct error *err);

/**
 * Check whether corosync's files can be rolled back while corosync runs on this node. Use it both
 * when a commit has failed and when a confirmed commit is not confirmed.
 * @return FAILED, with the error tag rollback-failed, if the files must stay as they are.
 */
enum outcome nodes_review_rollback(const struct nodes_change *change,
                                   const struct cluster_state *members, struct error *err);

/** Return whether the key in corosync's key file differs from the key in a configuration. */
bool nodes_lack_key(const struct schema *schema, const struct snapshot *snapshot);

/**
 * Write corosync's files, and make corosync load them. `*change` is copied, but `change->changes`
 * is not, and must stay valid until done() is called.
 */
void nodes_configure(const struct nodes_change *change);

#endif
