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

#include <jansson.h>
#include <uv.h>

#include "agent/datastore/snapshot.h"
#include "backends/cluster/model/gaps.h"
#include "backends/cluster/model/peers.h"
#include "backends/cluster/model/state.h"
#include "base/outcome.h"

/**
 * The commands that an operator can give to the cluster. Those before CLUSTER_STOP apply to nodes,
 * and the rest apply to resources.
 */
enum cluster_verb {
    CLUSTER_SETTLE = 0, /**< Change nothing, and only wait for the cluster to settle. */
    CLUSTER_STANDBY,
    CLUSTER_MAINTENANCE,
    CLUSTER_ONLINE,  /**< End both standby and maintenance. */
    CLUSTER_FENCE,   /**< Switch a node off. */
    CLUSTER_RESTART, /**< Fence a node, and switch it on again. */
    CLUSTER_STOP,
    CLUSTER_START, /**< Cancel an earlier CLUSTER_STOP. */
    CLUSTER_MOVE,
    CLUSTER_BAN,
    CLUSTER_CLEAR, /**< Cancel an earlier CLUSTER_MOVE or CLUSTER_BAN. */
    CLUSTER_CLEANUP,
};

/** The size of the buffer cluster_command.warning. */
#define CLUSTER_WARNING_SIZE 768

/**
 * An operator's command, such as standby or move, for pacemaker or Heartbeat to carry out. The
 * strings are borrowed for the duration of the call.
 */
struct cluster_command {
    enum cluster_verb verb;
    /** The name of a node, of a resource, or of a resource's group, clone or bundle. */
    const char *target;
    const char *node; /**< The node that a move or a ban refers to. */
    uint32_t wait;    /**< The seconds to wait for all effects of the command. */
    /**
     * For a `verb` that cancels earlier commands, such as CLUSTER_ONLINE: cancel only commands of
     * this kind, typically because one has expired. 0 cancels all kinds.
     */
    enum cluster_verb ends;
    /**
     * The expiry time, in nanoseconds since 1970, or 0 if there is none. For a command that cancels
     * an expired command, this is the time at which that command expired.
     */
    int64_t until;
    /**
     * If true, this time-limited command does not replace a longer-lasting setting of the same kind
     * in the cluster, because somebody else made that setting.
     */
    bool yields;
    /**
     * The expired command that is being cancelled was given under an earlier version of Noria,
     * which did not write the expiry time into the CIB.
     */
    bool unmarked;
    /**
     * A buffer in which the engine describes other overrides, such as bans, that it found on the
     * target. May be NULL. It stays valid until done() is called.
     */
    char *warning;
    /**
     * Called once from the event loop, after the engine has accepted the command and either the
     * cluster has settled or the wait has timed out. By then, the published cluster state is newer
     * than the command.
     * @param settled Whether the cluster has finished all resulting actions.
     * @param err The callback may take ownership of the error, but need not.
     */
    void (*done)(void *arg, enum outcome outcome, bool settled, struct error *err);
    void *arg;
};

/**
 * An action that the cluster is predicted to take. If `resource` is NULL, the action applies to the
 * node in `from`, or to the whole cluster.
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
    /** The name of a node that the preview assumes to have left the cluster. May be NULL. */
    const char *without;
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
     * callback may take ownership of the error.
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
     * The rollback data that the engine's base() callback returned in the earlier run of the agent,
     * or NULL. The string stays valid until configure() has finished.
     */
    const char *base;
    /**
     * Called once, either immediately or from the event loop. The callback may take ownership of
     * the error, but need not.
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
     * @param err The callback may take ownership of the error, but need not.
     */
    void (*done)(void *arg, enum outcome outcome, const char *differences, struct error *err);
    void *arg;
    /**
     * Receives shortcomings of resources, such as a missing monitor operation. The engine may add
     * to the list before it calls done().
     */
    struct cluster_gaps *gaps;
};

/**
 * The services and callbacks that the cluster backend provides to an engine (pacemaker or
 * Heartbeat).
 */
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
    /**
     * Replace the numbers that the device group gets from this node, by the names of resources.
     * @param notes A JSON object, whose reference passes to the callee.
     */
    void (*tell)(struct cluster_host *host, json_t *notes);
    /** Return the number that a node has told about a resource, or 0. */
    unsigned (*told)(const struct cluster_host *host, const char *node, const char *resource);
    /** The engine calls this after close(), once all its libuv handles are closed. */
    void (*closed)(struct cluster_host *host);
    void *arg; /**< Private data of the backend. */
    /** The engine sets this to milliseconds_now() whenever it gets a reply from the cluster. */
    int64_t answered;
};

/** The properties and operations of a cluster engine. */
struct cluster_engine {
    const char *name; /**< The engine's name in the YANG type 'engine' of noria-cluster. */
    /** The engine keeps its resources in files, so it can be configured while it is stopped. */
    bool by_files;
    const char *key; /**< The path of the key file that the cluster's nodes share. */
    /**
     * Convert the engine's existing native configuration into Noria's configuration, like the
     * `adopt` callback of struct backend_ops.
     */
    enum outcome (*adopt)(const struct schema *schema, struct lyd_node **tree, struct error *err);
    /**
     * Start monitoring the cluster. host->changed() is called later, and again after each change.
     * @return The engine's instance, or NULL if the process has no file descriptor left.
     */
    void *(*open)(struct cluster_host *host);
    /**
     * Query the cluster's state without waiting for an event. NULL if the engine polls by itself.
     */
    void (*ask)(void *engine);
    /** Called when a result of host->told() may have changed. This callback may be NULL. */
    void (*hear)(void *engine);
    /** Carry out an operator's command, such as standby or move. */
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
     * configuration, to roll back the change that was last passed to review(). This callback may be
     * NULL.
     * @return A string that is valid until the next review(), or NULL if nothing is needed.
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
     * @param done Called once, either immediately or from the event loop. It may take ownership of
     *     the error, but need not.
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
     * Stop monitoring the cluster. Pending commands fail immediately. The closed() callback of
     * struct cluster_host is called once, later.
     */
    void (*close)(void *engine);
};

#endif
