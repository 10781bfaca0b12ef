/*
 * What the cluster backend asks of an engine: a folder beside this one, and a struct
 * cluster_engine that watch.c lists.
 *
 * An engine watches the cluster of this node and tells its state in the words of state.h. What it
 * needs of others it gets from its host. Core thread, where nothing else is said.
 */
#ifndef NORIA_CLUSTER_MODEL_ENGINE_H
#define NORIA_CLUSTER_MODEL_ENGINE_H

#include <uv.h>

#include "agent/datastore/snapshot.h"
#include "backends/cluster/model/gaps.h"
#include "backends/cluster/model/peers.h"
#include "backends/cluster/model/state.h"
#include "base/outcome.h"

/** The orders of operators: on nodes, and from CLUSTER_STOP on, on resources. */
enum cluster_verb {
    CLUSTER_SETTLE = 0, /**< Nothing; only wait. */
    CLUSTER_STANDBY,
    CLUSTER_MAINTENANCE,
    CLUSTER_ONLINE,  /**< End both. */
    CLUSTER_FENCE,   /**< Switch a node off. */
    CLUSTER_RESTART, /**< Fence a node, and switch it on again. */
    CLUSTER_STOP,
    CLUSTER_START, /**< End a stop. */
    CLUSTER_MOVE,
    CLUSTER_BAN,
    CLUSTER_CLEAR, /**< End moves and bans. */
    CLUSTER_CLEANUP,
};

/** Room for the warning of an order. */
#define CLUSTER_WARNING_SIZE 768

/** An order for an engine. Strings are borrowed for the call. */
struct cluster_command {
    enum cluster_verb verb;
    const char *target; /**< A node, a resource or what one is a member of. */
    const char *node;   /**< Of a move or a ban. */
    uint32_t wait;      /**< Seconds to wait for all its effects. */
    /** Of an order that ends others: the only kind that it ends, as its time is over; 0: all. */
    enum cluster_verb ends;
    /** The end of the order, or of the one whose time is over, since 1970 in ns; or 0. */
    int64_t until;
    /** A timed order leaves one of its kind in place that lasts longer: it is somebody else's. */
    bool yields;
    /** The order whose time is over is of an earlier version, which wrote no end into the CIB. */
    bool unmarked;
    /** Where the engine says which other orders it has met; or NULL. Valid until done(). */
    char *warning;
    /**
     * Called once, from the loop, when the engine has taken it and all is done, or the time is
     * over; the state is newer than that then.
     * @param settled Whether all is done.
     * @param err The callee's to take or leave.
     */
    void (*done)(void *arg, enum outcome outcome, bool settled, struct error *err);
    void *arg;
};

/** A predicted action on a resource; without one, on the node in 'from' or on the cluster. */
struct cluster_move {
    const char *resource, *action;
    const char *from, *to; /**< Nodes; or NULL. */
};

/** A question: what would follow from a change of configuration? All is valid until done(). */
struct cluster_question {
    const struct change_set *changes;
    const char *without;        /**< As if this node had gone, too; or NULL. */
    const char *const *joining; /**< New nodes that the change starts; ended by NULL. */
    bool restores;              /**< As in struct cluster_review. */
    struct cluster_peers peers;
    /** Called before done() for a new resource whose agent this node lacks; perhaps repeatedly. */
    void (*lacks_agent)(void *arg, const char *resource, const char *agent);
    /** Called once. Everything is borrowed for the call; the error is the callee's to take. */
    void (*done)(void *arg, enum outcome outcome, const struct cluster_move *moves, size_t count,
                 struct error *err);
    void *arg;
};

/** A change that is about to be made: would the cluster take it, as it is now? */
struct cluster_review {
    const struct change_set *changes;   /**< Valid until done() is called. */
    bool guarded;                       /**< Refuse risky changes that lack explicit consent. */
    bool unconfirmed, ends_unconfirmed; /**< As in struct backend_step. */
    bool restores;                      /**< It brings an old revision or a backup back. */
    /** It takes back what an earlier agent has made, perhaps in part. No cluster is started. */
    bool interrupted;
    struct cluster_peers peers;
    const char *base; /**< What base() gave that agent, or NULL. Valid until configure() ends. */
    /** Called once, at once or from the loop. The error is the callee's to take or leave. */
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

/** Another question: does the cluster hold what is configured? */
struct cluster_check {
    const struct snapshot *wanted; /**< Borrowed for the call. */
    /**
     * Called once, at once or from the loop, unless the engine is closed before.
     * @param differences Names of what is missing or different, for a person; "": nothing.
     * @param err The callee's to take or leave.
     */
    void (*done)(void *arg, enum outcome outcome, const char *differences, struct error *err);
    void *arg;
    struct cluster_gaps *gaps; /**< The engine may fill it before done(). */
};

/** The backend's services for an engine. */
struct cluster_host {
    uv_loop_t *loop;
    const char *folder; /**< For files that nobody else may read. */
    const struct schema *schema;
    /**
     * Something has changed.
     * @param state Taken. One without an engine says that this engine does not run here.
     */
    void (*changed)(struct cluster_host *host, struct cluster_state *state);
    /** All handles of an engine that was closed are gone. */
    void (*closed)(struct cluster_host *host);
    void *arg;        /**< The host's own. */
    int64_t answered; /**< The engine sets it to milliseconds_now() at each real answer. */
};

/** An engine. */
struct cluster_engine {
    const char *name; /**< In the type engine of noria-cluster. */
    bool by_files;    /**< Its resources are in files: it need not run to be configured. */
    const char *key;  /**< The file with the key that its nodes share. */
    /** Turn what the engine is configured to do into configuration: as in struct backend_ops. */
    enum outcome (*adopt)(const struct schema *schema, struct lyd_node **tree, struct error *err);
    /** Begin to watch; changed() comes later, and again and again. @return NULL: no memory. */
    void *(*open)(struct cluster_host *host);
    /** Ask the cluster for its state without an event. NULL: the engine does that by itself. */
    void (*ask)(void *engine);
    /** Carry an order out. */
    void (*command)(void *engine, const struct cluster_command *command);
    /** Check a change of configuration without the cluster; may refuse. */
    enum outcome (*check)(const struct schema *schema, const struct change_set *changes,
                          struct error *err);
    /** Check it against the cluster, before configure() gets it; may refuse. May be NULL. */
    void (*review)(void *engine, const struct cluster_review *review);
    /**
     * What a later agent needs, beside both configurations, to take the last reviewed change back.
     * May be NULL.
     * @return Valid until the next review; NULL: nothing.
     */
    const char *(*base)(void *engine);
    /** Whether a change has to wait a moment, as for moving resources. May be NULL. */
    bool (*is_busy)(void *engine);
    /**
     * Have the cluster hold what has changed; all of it, or nothing.
     * @param changes Valid until done() is called.
     * @param back Take the change back.
     * @param done Called once, at once or from the loop. The error is the callee's to take or
     * leave.
     */
    void (*configure)(void *engine, const struct change_set *changes, bool back,
                      struct cluster_peers peers,
                      void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg);
    /** Answer a question; the cluster is not changed. */
    void (*preview)(void *engine, const struct cluster_question *question);
    /** Answer whether the cluster differs; it is not changed. One at a time. */
    void (*compare)(void *engine, const struct cluster_check *check);
    /** End. Orders that are on their way fail at once; closed() is called once, later. */
    void (*close)(void *engine);
};

#endif
