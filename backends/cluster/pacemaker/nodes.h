/*
 * The nodes of the cluster: corosync's files, and the start of corosync and pacemaker.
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

/** A change of nodes. */
struct nodes_change {
    uv_loop_t *loop;
    const struct schema *schema;
    const struct change_set *changes;
    bool back;        /**< Take it back. */
    bool running;     /**< corosync runs here. */
    bool interrupted; /**< As in struct cluster_review. */
    struct cluster_peers peers;
    struct program **manager; /**< Where a pacemakerd that the agent starts itself is kept. */
    struct nodes_undo *undo;  /**< Where the state before the first nodes is kept. */
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

/** Check that the nodes are fit for this node, and that the file is the agent's. */
enum outcome nodes_check(const struct schema *schema, const struct change_set *changes,
                         struct error *err);

/**
 * Refuse what a corosync that runs here cannot take from this node alone.
 * @param members What corosync says of the nodes, or NULL.
 */
enum outcome nodes_review(const struct schema *schema, const struct change_set *changes,
                          const struct cluster_state *members, struct cluster_peers peers,
                          struct error *err);

/** Whether the members have quorum after a change. @param without One that leaves, or NULL. */
enum cluster_truth nodes_foresee_quorum(const struct schema *schema,
                                        const struct change_set *changes,
                                        const struct cluster_state *members, const char *without);

/** Refuse a trial that one node could not take back once corosync runs. */
enum outcome nodes_review_unconfirmed(const struct schema *schema, const struct change_set *changes,
                                      struct error *err);

/**
 * Check a revert, or the end of a trial, while corosync runs here.
 * @return FAILED, as rollback-failed, if the files must stay as they are.
 */
enum outcome nodes_review_rollback(const struct nodes_change *change,
                                   const struct cluster_state *members, struct error *err);

/** Whether corosync's key file holds another key than a configuration. */
bool nodes_lack_key(const struct schema *schema, const struct snapshot *snapshot);

/** Write the files, and have corosync read them. Everything is copied but the change set. */
void nodes_configure(const struct nodes_change *change);

#endif
