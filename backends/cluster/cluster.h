/*
 * The inside of the cluster backend, for its files.
 *
 *     engines ──states──► watch.c ──the one in charge──► backend.c ──► readers (state.c)
 *                                                               ├──────► events (notices.c)
 *                                                               └──────► judge (observe.c)
 *
 * Core thread, but for the state, which has a lock.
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

/** How many engines there are. */
#define CLUSTER_ENGINES 2

/** An engine, and its last state. */
struct cluster_seat {
    struct cluster *cluster;
    struct cluster_host host;
    const struct cluster_engine *engine;
    void *watcher; /**< The engine's own; NULL: it does not watch. */
    struct cluster_state *state;
};

/** Whether the cluster holds what is configured. */
struct cluster_drift {
    uv_timer_t due;   /**< Of the next look. */
    unsigned commits; /**< That are on their way: the cluster is ahead of the configuration. */
    bool ready;       /**< The engine can report its configuration. */
    bool busy;        /**< A look is on its way. */
    bool outdated;    /**< A commit has begun since. */
    bool again;       /**< The cluster has changed since. */
    bool differs;
    struct cluster_gaps gaps; /**< Of the look that is on its way. */
};

/** The backend's data. */
struct cluster {
    struct backend *backend;
    struct cluster_seat seats[CLUSTER_ENGINES];
    const struct cluster_engine *engine; /**< The running engine, or else the first. */
    void *watcher;                       /**< That engine's own; NULL: nothing is watched. */
    const char *rival; /**< Name of another engine that runs here, too; or NULL. */
    unsigned closing;  /**< Engines that are still to say that they are closed. */
    bool ending;
    bool configured; /**< The configuration has nodes or resources. */
    bool had_quorum; /**< Since the engine has started. */
    bool is_new;     /**< The agent has started a new cluster, which has had no quorum yet. */
    bool followed;   /**< Another member of the device group applied the last change first. */
    /** The configuration of a commit that is applied, and not yet running; or NULL. Owned. */
    struct snapshot *applied;
    struct cluster_orders orders;
    struct cluster_maintenance maintenance;
    struct cluster_drift drift;
    struct cluster_undo undo;
    struct cluster_founding founding;
    struct cluster_restoring restoring;
    struct cluster_waiting waiting;
    struct cluster_waiter preparing; /**< Of the transaction that is being prepared. */
    uv_timer_t due;                  /**< Of the next observation without an event. */
    uv_mutex_t lock;                 /**< Guards the pointer that follows. */
    struct cluster_state *state;
    uint32_t last_number;          /**< The highest that a resource was given. */
    struct cluster_state *managed; /**< The resource manager's last state. */
};

/** Watch or not, as the configuration says. */
void cluster_watch(struct cluster *cluster, const struct snapshot *running);

/** Make a state the present state, and send its events. Takes it; NULL: nothing is watched. */
void cluster_set_state(struct cluster *cluster, struct cluster_state *state);

/** The present state. Any thread. @return With one reference more, or NULL: nothing is watched. */
struct cluster_state *cluster_take_state(struct cluster *cluster);

/** Free the backend's data, if it ends and all is closed. */
void cluster_free(struct cluster *cluster);

/* The engines, which are all watched together. watch.c */
void cluster_engines_init(struct cluster *cluster);
bool cluster_engines_open(struct cluster *cluster); /**< @return false for want of memory. */
void cluster_engines_close(struct cluster *cluster);
enum outcome cluster_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err);

/** The engine that a configuration is for. watch.c */
const struct cluster_seat *cluster_engine_of(const struct cluster *cluster,
                                             const struct snapshot *snapshot);

/* The steps of a transaction: struct backend_ops. plan.c, commit.c */
void cluster_prepare(struct backend *backend, struct backend_step *step);
void cluster_apply(struct backend *backend, struct backend_step *step);
void cluster_revert(struct backend *backend, struct backend_step *step);
void cluster_release(struct backend *backend, void *plan);

/** cluster_prepare() without its wait for a fresh state. plan.c */
void cluster_plan(struct backend_step *step);

/** Whether a snapshot has nodes of a cluster. plan.c */
bool cluster_has_nodes(const struct cluster *cluster, const struct snapshot *snapshot);

/** Whether a rollback turns watching off, so that the cluster keeps the change. plan.c */
bool cluster_ends_watching(const struct backend_step *step);

/** Whether a rollback returns to the default engine, which has nothing to undo. plan.c */
bool cluster_leaves_engine(const struct backend_step *step);

/** Whether a change is for the resource manager, which has all lists but that of the nodes. */
bool cluster_is_for_manager(const struct change_set *changes);

/** Whether a change is of the nodes, or of the settings that go with them. */
bool cluster_is_for_nodes(const struct change_set *changes);

/* The last report of the engine in charge. waiting.c */
bool cluster_manager_runs(const struct cluster *cluster);
bool cluster_is_busy(const struct cluster *cluster); /**< A change has to wait. */

/** Find the other members' part in a step that is being prepared. peers.c */
struct cluster_peers cluster_peers_find(const struct backend_step *step);

/** The same for a plain commit of a configuration, if it were made now. */
struct cluster_peers cluster_peers_foresee(const struct backend *backend,
                                           const struct snapshot *after);

/**
 * An entry of the running datastore as one member's engines get it. peers.c
 * @param entry May be NULL.
 * @param[out] own With one reference; NULL if the entry is not for that member.
 */
enum outcome cluster_entry_of_member(const struct backend *backend, const struct snapshot *snapshot,
                                     const struct entry *entry, const char *member,
                                     struct entry **own, struct error *err);

/** Settle that part when the step is applied. @return FAILED: nothing may change. peers.c */
enum outcome cluster_peers_settle(struct backend_step *step, struct cluster_peers *peers);

/** Whether the cluster can take a change; may refuse. plan.c */
enum outcome cluster_check_change(const struct cluster *cluster, const struct cluster_changes *plan,
                                  struct error *err);

/** The rpc preview-changes. */
void cluster_preview(struct backend *backend, struct backend_call *call);

/** Send events for the differences of a new state from cluster->state and cluster->managed. */
void cluster_notify(struct cluster *cluster, const struct cluster_state *now);

/** Judge the present state against the configuration, and publish the conditions. observe.c */
void cluster_observe(struct cluster *cluster);

/* Telling where the cluster differs from the configuration. drift.c */
void cluster_drift_open(struct cluster *cluster); /**< Its timer is the owner's to close. */
void cluster_drift_follow(struct cluster *cluster, const struct cluster_state *state);
void cluster_drift_hold(struct cluster *cluster);   /**< A commit begins. */
void cluster_drift_resume(struct cluster *cluster); /**< It has ended. */

/** The backend's operational(). Any thread. */
enum outcome cluster_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err);

#endif
