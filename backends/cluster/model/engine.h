/*
 * The interface between the cluster backend and an engine (pacemaker or Heartbeat). Each engine has
 * a folder beside this one, and a struct cluster_engine that is listed in watch.c.
 *
 * An engine watches this node's cluster and reports its state with the types of state.h. The
 * backend provides all that the engine needs through struct cluster_host. Everything runs on the
 * core thread, unless stated otherwise.
 */
#ifndef NORIA_CLUSTER_MODEL_ENGINE_H
#define NORIA_CLUSTER_MODEL_ENGINE_H

#include <uv.h>

#include "agent/datastore/snapshot.h"
#include "backends/cluster/model/gaps.h"
#include "backends/cluster/model/peers.h"
#include "backends/cluster/model/state.h"
#include "base/outcome.h"

/**
 * The orders that an operator can give. Those before CLUSTER_STOP apply to nodes, and the rest
 * apply to resources.
 */
enum cluster_verb {
    CLUSTER_SETTLE = 0, /**< Change nothing, and only wait for the cluster to settle. */
    CLUSTER_STANDBY,
    CLUSTER_MAINTENANCE,
    CLUSTER_ONLINE,  /**< End both standby and maintenance. */
    CLUSTER_FENCE,   /**< Switch a node off. */
    CLUSTER_RESTART, /**< Fence a node, and switch it on again. */
    CLUSTER_STOP,
    CLUSTER_START, /**< Cancel a stop order. */
    CLUSTER_MOVE,
    CLUSTER_BAN,
    CLUSTER_CLEAR, /**< Cancel move and ban orders. */
    CLUSTER_CLEANUP,
};

/** The size of the buffer for an order's warning. */
#define CLUSTER_WARNING_SIZE 768

/** An order for an engine to carry out. The strings are borrowed for the duration of the call. */
struct cluster_command {
    enum cluster_verb verb;
    /** The name of a node, of a resource, or of a resource's group, clone or bundle. */
    const char *target;
    const char *node; /**< The node that a move or a ban refers to. */
    uint32_t wait;    /**< The seconds to wait for all effects of the order. */
    /**
     * For a verb that cancels orders: cancel only this kind of order, because it has expired. 0
     * cancels all kinds.
     */
    enum cluster_verb ends;
    /**
     * When the new order expires, or when the order to cancel has expired, in nanoseconds since
     * 1970. 0 if there is no such time.
     */
    int64_t until;
    /**
     * If true, this timed order does not replace a longer-lasting order of its kind, because
     * somebody else gave that order.
     */
    bool yields;
    /**
     * The expired order was given under an earlier version of Noria, which did not write the expiry
     * time into the CIB.
     */
    bool unmarked;
    /**
     * A buffer in which the engine describes other orders that it found on the target. May be NULL.
     * It stays valid until done() is called.
     */
    char *warning;
    /**
     * Called once from the event loop, after the engine has accepted the order and either the
     * cluster has settled or the wait has timed out. By then, the published cluster state is newer
     * than the order.
     * @param settled Whether the cluster has finished all resulting actions.
     * @param err The callback may take over the error, or leave it.
     */
    void (*done)(void *arg, enum outcome outcome, bool settled, struct error *err);
    void *arg;
};

/**
 * An action that the cluster is predicted to take. If resource is NULL, the action applies to the
 * node in 'from', or to the whole cluster.
 */
struct cluster_move {
    const char *resource, *action;
    const char *from, *to; /**< Node names. Either may be NULL. */
};

/**
 * A preview request, which asks what a change of the configuration would cause. Everything in it
 * stays valid until done() is called.
 */
struct cluster_question {
    const struct change_set *changes;
    const char *without; /**< Also assume that this node has left the cluster. May be NULL. */
    /** The new nodes that the change starts, as a NULL-terminated array. */
    const char *const *joining;
    bool restores; /**< The change restores an old revision or a backup. */
    struct cluster_peers peers;
    /**
     * Called before done() for each new resource whose resource agent is not installed on this
     * node. It may be called more than once for a resource.
     */
    void (*lacks_agent)(void *arg, const char *resource, const char *agent);
    /**
     * Called once with the predicted actions. The arguments are borrowed for the call, but the
     * callback may take over the error.
     */
    void (*done)(void *arg, enum outcome outcome, const struct cluster_move *moves, size_t count,
                 struct error *err);
    void *arg;
};

/**
 * A request to check whether the cluster, in its current state, would accept a change that is about
 * to be made.
 */
struct cluster_review {
    const struct change_set *changes;   /**< Valid until done() is called. */
    bool guarded;                       /**< Refuse risky changes that lack explicit consent. */
    bool unconfirmed, ends_unconfirmed; /**< As in struct backend_step. */
    bool restores;                      /**< The change restores an old revision or a backup. */
    /**
     * The change rolls back a commit that an earlier run of the agent has applied, perhaps only in
     * part. The rollback never starts a cluster.
     */
    bool interrupted;
    struct cluster_peers peers;
    /**
     * What the engine's base() returned to the earlier run of the agent, or NULL. It stays valid
     * until configure() has finished.
     */
    const char *base;
    /**
     * Called once, either immediately or from the event loop. The callback may take over the error,
     * or leave it.
     */
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

/** A request to compare the live cluster with the configuration. */
struct cluster_check {
    const struct snapshot *wanted; /**< Borrowed for the call. */
    /**
     * Called once, either immediately or from the event loop, unless the engine is closed first.
     * @param differences A readable list of what is missing or different, or "" if nothing is.
     * @param err The callback may take over the error, or leave it.
     */
    void (*done)(void *arg, enum outcome outcome, const char *differences, struct error *err);
    void *arg;
    struct cluster_gaps *gaps; /**< The engine may add to this list before it calls done(). */
};

/** What the backend provides to an engine. */
struct cluster_host {
    uv_loop_t *loop;
    const char *folder; /**< A folder for files that nobody else may read. */
    const struct schema *schema;
    /**
     * The engine calls this whenever the cluster's state has changed.
     * @param state The new state, whose reference passes to the callee. If state->engine is NULL,
     *     this engine does not run on this node.
     */
    void (*changed)(struct cluster_host *host, struct cluster_state *state);
    /** The engine calls this after close(), once all its libuv handles are closed. */
    void (*closed)(struct cluster_host *host);
    void *arg; /**< Private data of the backend. */
    /** The engine sets this to milliseconds_now() whenever the cluster really replies. */
    int64_t answered;
};

/** The properties and operations of a cluster engine. */
struct cluster_engine {
    const char *name; /**< The engine's name in the YANG type 'engine' of noria-cluster. */
    /** The engine keeps its resources in files, so it can be configured while it is stopped. */
    bool by_files;
    const char *key; /**< The path of the key file that the cluster's nodes share. */
    /**
     * Convert the engine's own configuration into Noria's configuration, like adopt in struct
     * backend_ops.
     */
    enum outcome (*adopt)(const struct schema *schema, struct lyd_node **tree, struct error *err);
    /**
     * Start watching the cluster. The host's changed() is called later, and again after each
     * change.
     * @return The engine's instance, or NULL if out of memory.
     */
    void *(*open)(struct cluster_host *host);
    /**
     * Query the cluster's state without waiting for an event. NULL if the engine polls by itself.
     */
    void (*ask)(void *engine);
    /** Carry out an order. */
    void (*command)(void *engine, const struct cluster_command *command);
    /**
     * Validate a change of the configuration without contacting the cluster. May reject the change.
     */
    enum outcome (*check)(const struct schema *schema, const struct change_set *changes,
                          struct error *err);
    /**
     * Validate a change against the live cluster, before it is passed to configure(). May reject
     * the change. This callback may be NULL.
     */
    void (*review)(void *engine, const struct cluster_review *review);
    /**
     * Return the data that a later run of the agent needs, besides the old and the new
     * configuration, to roll back the last reviewed change. This callback may be NULL.
     * @return A string that is valid until the next review, or NULL if nothing is needed.
     */
    const char *(*base)(void *engine);
    /**
     * Return whether a change has to wait briefly, for example because resources are moving. This
     * callback may be NULL.
     */
    bool (*is_busy)(void *engine);
    /**
     * Apply a change to the cluster, either completely or not at all.
     * @param changes Valid until done() is called.
     * @param back Roll the change back instead.
     * @param done Called once, either immediately or from the event loop. It may take over the
     *     error, or leave it.
     */
    void (*configure)(void *engine, const struct change_set *changes, bool back,
                      struct cluster_peers peers,
                      void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);
    /** Predict the effects of a change, without modifying the cluster. */
    void (*preview)(void *engine, const struct cluster_question *question);
    /**
     * Compare the cluster with the configuration, without modifying the cluster. Only one
     * comparison may run at a time.
     */
    void (*compare)(void *engine, const struct cluster_check *check);
    /**
     * Stop watching the cluster. Pending orders fail immediately. The host's closed() is called
     * once, later.
     */
    void (*close)(void *engine);
};

#endif
