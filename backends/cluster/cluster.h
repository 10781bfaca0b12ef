/*
 * Internal declarations that the files of the cluster backend share. An engine is pacemaker or
 * Heartbeat.
 *
 *     engines --states--> watch.c --the active engine's state--> backend.c --> readers (state.c)
 *                                                                    +-------> events (notices.c)
 *                                                                    +-------> alarms (observe.c)
 *
 * Core thread, except for the cluster's state, which has a lock.
 */
#ifndef NORIA_CLUSTER_CLUSTER_H
#define NORIA_CLUSTER_CLUSTER_H

#include "agent/core/backend.h"
#include "backends/cluster/founding.h"
#include "backends/cluster/maintenance.h"
#include "backends/cluster/model/engine.h"
#include "backends/cluster/model/pace.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/orders.h"
#include "backends/cluster/restoring.h"
#include "backends/cluster/undo.h"
#include "backends/cluster/waiting.h"

/** The number of cluster engines: pacemaker and Heartbeat. */
#define CLUSTER_ENGINES 2

/** A cluster engine (pacemaker or Heartbeat), with the last state that it has reported. */
struct cluster_seat {
    struct cluster *cluster;
    struct cluster_host host;
    const struct cluster_engine *engine;
    /** The engine's private data, or NULL if the agent is not monitoring this engine. */
    void *watcher;
    struct cluster_state *state;
};

/** The state of drift detection, which compares the cluster with the configuration. */
struct cluster_drift {
    uv_timer_t due; /**< The timer for the next comparison. */
    struct pace pace;
    /**
     * The number of commits in progress. During a commit, the cluster may have changes that the
     * running configuration does not show yet.
     */
    unsigned commits;
    bool ready; /**< pacemaker or Heartbeat is in a state in which its configuration can be read. */
    bool busy;  /**< A comparison is in progress. */
    bool outdated; /**< A commit has begun since the comparison started. */
    bool again;    /**< The cluster has changed since the comparison started. */
    bool differs;
    /**
     * The shortcomings of resources, such as a missing monitor operation, that the current
     * comparison finds.
     */
    struct cluster_gaps gaps;
};

/** The backend's data. */
struct cluster {
    struct backend *backend;
    struct cluster_seat seats[CLUSTER_ENGINES];
    /**
     * The engine that runs on this node, pacemaker or Heartbeat. If neither runs, it is the first
     * in `seats`.
     */
    const struct cluster_engine *engine;
    /** The private data of `engine`, or NULL if the agent is not monitoring the cluster. */
    void *watcher;
    /**
     * The name of the other engine, if pacemaker and Heartbeat both run on this node, and otherwise
     * NULL.
     */
    const char *rival;
    unsigned closing; /**< The number of engines and timers that have not finished closing. */
    bool ending;
    bool configured; /**< The configuration has nodes or resources. */
    bool had_quorum; /**< The cluster has had quorum since the engine started. */
    bool is_new;     /**< The agent has started a new cluster, which has had no quorum yet. */
    bool followed;   /**< Another member of the device group applied the last change first. */
    /**
     * The configuration of a commit that is applied but not yet published as running, or NULL.
     * Owned.
     */
    struct snapshot *applied;
    json_t *notes; /**< The last value of cluster_host.tell(), or NULL. Owned. */
    struct cluster_orders orders;
    struct cluster_maintenance maintenance;
    struct cluster_drift drift;
    struct cluster_undo undo;
    struct cluster_founding founding;
    struct cluster_restoring restoring;
    struct cluster_waiting waiting;
    struct transactions_follower follower; /**< Hears of the commits that change volumes. */
    /** Used by the transaction that is being prepared, to wait for a fresh cluster state. */
    struct cluster_waiter preparing;
    uv_timer_t due;          /**< The timer for the next periodic cluster_observe(). */
    uv_timer_t *servers_due; /**< The timer that polls for virtual_servers.h. Owned. */
    uv_mutex_t lock;         /**< Guards the pointer `state`. */
    struct cluster_state *state;
    uint32_t last_number;          /**< The highest number assigned to a resource so far. */
    struct cluster_state *managed; /**< The last state in which the resource manager was running. */
};

/** Start or stop monitoring the cluster, according to the configuration's leaf "watch". */
void cluster_watch(struct cluster *cluster, const struct snapshot *running);

/**
 * Make `state` the current cluster state, and emit the events for its changes. The function takes
 * over the reference. NULL means that the agent is not monitoring the cluster.
 */
void cluster_set_state(struct cluster *cluster, struct cluster_state *state);

/**
 * Return a new reference to the current cluster state, or NULL if the agent is not monitoring the
 * cluster. Any thread.
 */
struct cluster_state *cluster_take_state(struct cluster *cluster);

/**
 * Free the backend's data if the backend is stopping and everything has been closed. Otherwise do
 * nothing.
 */
void cluster_free(struct cluster *cluster);

/*
 * Start and stop monitoring pacemaker and Heartbeat. Both are always monitored together. Defined in
 * watch.c.
 */
void cluster_engines_init(struct cluster *cluster);
bool cluster_engines_open(struct cluster *cluster); /**< @return false if out of descriptors. */
void cluster_engines_close(struct cluster *cluster);
enum outcome cluster_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

/**
 * Return the cluster engine (pacemaker or Heartbeat) that a configuration selects. Defined in
 * watch.c.
 */
const struct cluster_seat *cluster_engine_of(const struct cluster *cluster,
                                             const struct snapshot *snapshot);

/* The transaction steps of struct backend_ops. Defined in plan.c and commit.c. */
void cluster_prepare(struct backend *backend, struct backend_step *step);
void cluster_apply(struct backend *backend, struct backend_step *step);
void cluster_revert(struct backend *backend, struct backend_step *step);
void cluster_release(struct backend *backend, void *plan);

/**
 * Like cluster_prepare(), but without first waiting for a fresh cluster state. Defined in plan.c.
 */
void cluster_plan(struct backend_step *step);

/** Return whether a snapshot configures any cluster nodes. Defined in plan.c. */
bool cluster_has_nodes(const struct cluster *cluster, const struct snapshot *snapshot);

/**
 * Return whether `step` rolls back an unconfirmed commit and thereby turns monitoring of the
 * cluster off. The agent then cannot undo that commit in the cluster, which keeps its changes.
 * Defined in plan.c.
 */
bool cluster_ends_watching(const struct backend_step *step);

/**
 * Return whether `step` rolls back an unconfirmed commit that had set up Heartbeat. The
 * configuration then selects the default engine, pacemaker, which has nothing to undo. Defined in
 * plan.c.
 */
bool cluster_leaves_engine(const struct backend_step *step);

/**
 * Return whether a change concerns the resource manager's configuration, which consists of all the
 * cluster's YANG lists except the list of nodes.
 */
bool cluster_is_for_manager(const struct change_set *changes);

/**
 * Return whether a change concerns the list of cluster nodes, or the cluster's settings outside any
 * list.
 */
bool cluster_is_for_nodes(const struct change_set *changes);

/*
 * Queries on the last state that the running engine (pacemaker or Heartbeat) has reported. Defined
 * in waiting.c.
 */
bool cluster_manager_runs(const struct cluster *cluster);
/** If true, a configuration change must wait. */
bool cluster_is_busy(const struct cluster *cluster);
/** Return whether corosync or Heartbeat has a process. The state may not show it yet. */
bool cluster_daemon_lives(void);

/**
 * Determine how the work of a change that is being prepared is divided between this node and the
 * other members of the device group. Defined in peers.c.
 */
struct cluster_peers cluster_peers_find(const struct backend_step *step);

/**
 * Predict what cluster_peers_find() would return if the configuration `after` were committed now,
 * by a commit that needs no confirmation.
 */
struct cluster_peers cluster_peers_foresee(const struct backend *backend,
                                           const struct snapshot *after);

/**
 * Compute a configuration entry as it applies on one group member, with that member's overrides.
 * Defined in peers.c.
 * @param entry May be NULL.
 * @param[out] own A new reference to the result, or NULL if the entry does not apply to that
 *     member.
 */
enum outcome cluster_entry_of_member(const struct backend *backend, const struct snapshot *snapshot,
                                     const struct entry *entry, const char *member,
                                     struct entry **own, struct error *err);

/**
 * Just before a change is applied, check again how its work is divided between the group's members,
 * and update `peers`. Defined in peers.c.
 * @return FAILED if the change must not be applied, for example because a member has dropped out.
 */
enum outcome cluster_peers_settle(struct backend_step *step, struct cluster_peers *peers);

/**
 * Check that the cluster can accept a change, and refuse the change otherwise. Defined in plan.c.
 */
enum outcome cluster_check_change(const struct cluster *cluster, const struct cluster_changes *plan,
                                  struct error *err);

/** Handle the rpc preview-changes. */
void cluster_preview(struct backend *backend, struct backend_call *call);

/**
 * Emit events for the differences between a new state and the previous ones, cluster->state and
 * cluster->managed.
 */
void cluster_notify(struct cluster *cluster, const struct cluster_state *now);

/**
 * Compare the current cluster state with the configuration, and publish the resulting status
 * conditions and alarms. Defined in observe.c.
 */
void cluster_observe(struct cluster *cluster);

/*
 * Drift detection, which reports where the cluster differs from the configuration. Defined in
 * drift.c.
 */
void cluster_drift_open(struct cluster *cluster); /**< The caller must close the timer. */
void cluster_drift_follow(struct cluster *cluster, const struct cluster_state *state);
void cluster_drift_hold(struct cluster *cluster);   /**< Call it when a commit begins. */
void cluster_drift_resume(struct cluster *cluster); /**< Call it when the commit ends. */

/** The backend's `operational` callback, which supplies the state data. Any thread. */
enum outcome cluster_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err);

#endif
