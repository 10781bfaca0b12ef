/*
 * Internal declarations that the files of the cluster backend share.
 *
 *     engines --states--> watch.c --the active engine's state--> backend.c --> readers (state.c)
 *                                                                    +-------> events (notices.c)
 *                                                                    +-------> judge (observe.c)
 *
 * Core thread, except for the cluster's state, which has a lock.
 */
#ifndef NORIA_CLUSTER_CLUSTER_H
#define NORIA_CLUSTER_CLUSTER_H

#include "agent/core/backend.h"
#include "backends/cluster/founding.h"
#include "backends/cluster/maintenance.h"
#include "backends/cluster/model/engine.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/orders.h"
#include "backends/cluster/restoring.h"
#include "backends/cluster/undo.h"
#include "backends/cluster/waiting.h"

/** The number of cluster engines: pacemaker and Heartbeat. */
#define CLUSTER_ENGINES 2

/** A cluster engine, with the last state that it has reported. */
struct cluster_seat {
    struct cluster *cluster;
    struct cluster_host host;
    const struct cluster_engine *engine;
    void *watcher; /**< The engine's private data, or NULL if it is not being watched. */
    struct cluster_state *state;
};

/** The state of drift detection, which compares the cluster with the configuration. */
struct cluster_drift {
    uv_timer_t due; /**< The timer for the next comparison. */
    /** The number of commits in progress. During one, the cluster is ahead of the configuration. */
    unsigned commits;
    bool ready;    /**< The engine can report its configuration. */
    bool busy;     /**< A comparison is in progress. */
    bool outdated; /**< A commit has begun since the comparison started. */
    bool again;    /**< The cluster has changed since the comparison started. */
    bool differs;
    struct cluster_gaps gaps; /**< The gaps that the current comparison finds. */
};

/** The backend's data. */
struct cluster {
    struct backend *backend;
    struct cluster_seat seats[CLUSTER_ENGINES];
    const struct cluster_engine *engine; /**< The running engine, or else the first. */
    void *watcher;     /**< That engine's private data, or NULL if nothing is watched. */
    const char *rival; /**< The name of a second engine that also runs on this node, or NULL. */
    unsigned closing;  /**< The number of engines and timers that have not finished closing. */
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
    struct cluster_orders orders;
    struct cluster_maintenance maintenance;
    struct cluster_drift drift;
    struct cluster_undo undo;
    struct cluster_founding founding;
    struct cluster_restoring restoring;
    struct cluster_waiting waiting;
    struct cluster_waiter preparing; /**< The wait of the transaction that is being prepared. */
    uv_timer_t due;                  /**< The timer for the next periodic observation. */
    uv_mutex_t lock;                 /**< Guards the pointer `state`. */
    struct cluster_state *state;
    uint32_t last_number;          /**< The highest number assigned to a resource so far. */
    struct cluster_state *managed; /**< The last state in which the resource manager was running. */
};

/** Start or stop watching the cluster, as the configuration's leaf "watch" says. */
void cluster_watch(struct cluster *cluster, const struct snapshot *running);

/**
 * Make a state the current one, and emit the events for its changes. The function takes over the
 * reference. NULL means that nothing is watched.
 */
void cluster_set_state(struct cluster *cluster, struct cluster_state *state);

/** Return a new reference to the current state, or NULL if nothing is watched. Any thread. */
struct cluster_state *cluster_take_state(struct cluster *cluster);

/**
 * Free the backend's data if the backend is stopping and everything has been closed. Otherwise do
 * nothing.
 */
void cluster_free(struct cluster *cluster);

/* Start and stop watching the engines, which are always watched together. Defined in watch.c. */
void cluster_engines_init(struct cluster *cluster);
bool cluster_engines_open(struct cluster *cluster); /**< @return false if out of memory. */
void cluster_engines_close(struct cluster *cluster);
enum outcome cluster_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

/** Return the engine that a configuration selects. Defined in watch.c. */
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
 * Return whether a step is a rollback that turns watching off, in which case the cluster keeps the
 * change. Defined in plan.c.
 */
bool cluster_ends_watching(const struct backend_step *step);

/**
 * Return whether a step is a rollback to the default engine, which then has nothing to undo.
 * Defined in plan.c.
 */
bool cluster_leaves_engine(const struct backend_step *step);

/**
 * Return whether a change concerns the resource manager, which holds all lists except that of the
 * nodes.
 */
bool cluster_is_for_manager(const struct change_set *changes);

/** Return whether a change concerns the cluster's nodes, or the settings that belong to them. */
bool cluster_is_for_nodes(const struct change_set *changes);

/* Queries on the last state that the active engine has reported. Defined in waiting.c. */
bool cluster_manager_runs(const struct cluster *cluster);
bool cluster_is_busy(const struct cluster *cluster); /**< If true, a change has to wait. */

/**
 * Determine what the other group members contribute to a step that is being prepared. Defined in
 * peers.c.
 */
struct cluster_peers cluster_peers_find(const struct backend_step *step);

/**
 * Like cluster_peers_find(), but for a plain commit of the configuration `after`, if it were made
 * now.
 */
struct cluster_peers cluster_peers_foresee(const struct backend *backend,
                                           const struct snapshot *after);

/**
 * Compute an entry of the running datastore as one member's engines see it. Defined in peers.c.
 * @param entry May be NULL.
 * @param[out] own A new reference to the result, or NULL if the entry does not apply to that
 *     member.
 */
enum outcome cluster_entry_of_member(const struct backend *backend, const struct snapshot *snapshot,
                                     const struct entry *entry, const char *member,
                                     struct entry **own, struct error *err);

/**
 * Finalise the other members' share of a step when the step is applied. Defined in peers.c.
 * @return FAILED if nothing may be changed.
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
 * Compare the current state with the configuration, and publish the resulting conditions. Defined
 * in observe.c.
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

/** The backend's operational(). Any thread. */
enum outcome cluster_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err);

#endif
