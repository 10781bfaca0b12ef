/*
 * An engine represents the kernel's IPVS in one network namespace: whether it is available, and the
 * operations on it. Each director in use has one engine (directors.h).
 *
 * Core thread, except for what is marked as having its own lock.
 */
#ifndef NORIA_IPVS_ENGINE_H
#define NORIA_IPVS_ENGINE_H

#include <stdatomic.h>

#include "agent/core/backend.h"
#include "backends/ipvs/director/drift.h"
#include "backends/ipvs/director/silence.h"
#include "backends/ipvs/kernel/cache.h"
#include "backends/ipvs/kernel/kernel.h"
#include "backends/ipvs/kernel/netlink.h"
#include "backends/ipvs/kernel/pool.h"
#include "backends/ipvs/model/ledger.h"
#include "backends/ipvs/model/settings.h"
#include "backends/ipvs/model/since.h"
#include "base/namespace.h"

struct ipvs_directors;

/** The status of an engine. */
struct ipvs_status {
    bool up;
    char *reason; /**< Why it is down, or NULL. Owned. */
    /** When `up` last changed, in nanoseconds since 1970 UTC, or 0 if unknown. */
    int64_t last_change;
    struct ipvs_info info; /**< What the kernel reported when the engine last came up. */
};

/** One director's engine. It is reference-counted, so that readers can keep it while they read. */
struct ipvs_engine {
    atomic_uint refs;
    struct backend *backend;
    struct ipvs_directors *directors; /**< The set of directors that the engine belongs to. */
    char *name;                       /**< Name of the director. Constant. Owned. */
    char *path; /**< The namespace's path, or NULL for the agent's own. Constant. Owned. */
    struct ipvs_socket *sock; /**< NULL while the engine is down. Owned. */
    struct namespace_id id;   /**< The namespace that the socket is in. */
    bool absent;  /**< The namespace does not exist at present, so there is nothing to change. */
    bool lacking; /**< The engine is down since the kernel has no ip_vs, and so no table. */
    bool member;  /**< The engine is in the set of directors. */
    bool leaving; /**< A running transaction is removing the engine from the set. */
    /**
     * The agent's default sysctl values (preset.h) have been handled since the socket was opened.
     */
    bool preset;
    /**
     * Whether persistent clients of a real server with weight 0 are sent elsewhere. This is the
     * kernel's expire_quiescent_template, as last read. Any thread.
     */
    atomic_bool unties;
    atomic_bool unties_for_drain; /**< ipvs_preset_untie() has set that parameter. Any thread. */
    /** Whether flows leave a removed real server: expire_nodest_conn, as last read. Any thread. */
    atomic_bool reschedules;
    /** A bit for each sysctl that the agent has set to its own default. Any thread. */
    atomic_uint presets;
    /** The indexes of the interfaces that the synchronisation daemons run on, or 0 if unknown. */
    int daemon_interfaces[IPVS_ROLES];
    struct ipvs_ledger *ledger; /**< A record of what the agent has put into the table. Owned. */
    struct ipvs_start_times *since;   /**< When the kernel's counters started. Owned. Any thread. */
    struct ipvs_pool *pool;           /**< The sockets for readers. Owned. Any thread. */
    struct ipvs_cache *cache;         /**< The last reading of the table; any thread. Owned. */
    struct ipvs_placement *placement; /**< Maintains the virtual addresses. Owned. */
    struct ipvs_announcer *announcer; /**< Maintains the routes. Only directors have it. Owned. */
    /**
     * The helper process that removes this node's routes and addresses if the agent dies. Only
     * directors have it. Owned.
     */
    struct guard *guard;
    struct ipvs_drift *drift; /**< Checks the table for drift periodically. Owned. */
    uv_timer_t retry;         /**< Runs while the engine is down, or `missing` is not 0. */
    /** The callback of `retry`, which connects the director (director.h). Constant. */
    uv_timer_cb again;
    /** The number of operations that failed in or since the last reconciliation. */
    size_t missing;
    uint64_t patience_ms; /**< The delay until the failed operations are retried. */
    /** Incremented when the kernel's table is changed outside a transaction. */
    uint64_t generation;
    /**
     * The time by which the backup sync daemon will have received the open connections, from
     * milliseconds_now(). Any thread.
     */
    _Atomic int64_t learnt_at;
    /** Until this time, another agent is known to hear the sync daemons' group. Any thread. */
    _Atomic int64_t peer_until;
    atomic_bool has_gap; /**< The record of the connections may lack some. Any thread. */
    /** The node is about to become VRRP master, or has just done so. It runs both sync daemons. */
    bool overlaps;
    /** Is called after ipvs_engine_run(), with the results. May be NULL. */
    void (*operated)(void *arg, const struct ipvs_operations *operations);
    void *operated_arg;
    uv_mutex_t lock; /**< Guards the fields below. */
    struct ipvs_status status;
    struct ipvs_drift_counts drift_counts;
    /** The services whose real servers all fail to reply, as of the last drift check. */
    struct ipvs_outages outages;
};

/** The name of the director that needs no configuration. */
#define IPVS_MAIN "main"

/**
 * Create an engine. It starts down and idle.
 * @param path The path of its namespace, or NULL for the agent's own. The function takes ownership.
 * @param again Called when it is time to bring the engine up. The timer's data is the engine.
 * @return To be ended with ipvs_engine_close().
 */
struct ipvs_engine *ipvs_engine_new(struct ipvs_directors *directors, const char *name, char *path,
                                    uv_timer_cb again);

/** Take another reference to an engine, and return the engine. Any thread. */
struct ipvs_engine *ipvs_engine_ref(struct ipvs_engine *engine);

/** Release a reference to an engine, which may be NULL. The last one frees it. Any thread. */
void ipvs_engine_unref(struct ipvs_engine *engine);

/**
 * Close an engine, which may be NULL, and release its creator's reference. The kernel's services
 * keep running.
 */
void ipvs_engine_close(struct ipvs_engine *engine);

/** Close the engine's sockets. */
void ipvs_engine_drop(struct ipvs_engine *engine);

/** Close the sockets, set the status to down with the given reason, and start retrying. */
void ipvs_engine_down(struct ipvs_engine *engine, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** Like ipvs_engine_down(), after a read from the kernel has failed with the errno `error`. */
void ipvs_engine_lost(struct ipvs_engine *engine, int error);

/**
 * Schedule a full read and reconciliation for the next event loop iteration, because the kernel's
 * table may be wrong. Whatever fails then is retried until it succeeds.
 */
void ipvs_engine_doubt(struct ipvs_engine *engine);

/** Set the status to up. Call it once the kernel matches the configuration. */
void ipvs_engine_ready(struct ipvs_engine *engine);

/** Return whether a configuration has settings or virtual servers for the director. Any thread. */
bool ipvs_engine_is_used(const struct ipvs_engine *engine, const struct snapshot *running);

/**
 * Report the backend's status. The backend is down while the director "main" is down and in use.
 * Does nothing for other directors, which have alarms of their own.
 */
void ipvs_engine_tell_backend(struct ipvs_engine *engine);

/** Report a director's status. Does nothing for an engine that is not in the set of directors. */
void ipvs_engine_tell(struct ipvs_engine *engine);

/** Whether the engine is up. Any thread. */
bool ipvs_engine_is_up(struct ipvs_engine *engine);

/**
 * Return whether a virtual server belongs to this director, and this node currently serves it (see
 * steering_serves()). Any thread.
 */
bool ipvs_engine_serves(const struct ipvs_engine *engine, const struct lyd_node *server);

/** Set `err` to the reason why the engine is down, and return FAILED. */
enum outcome ipvs_engine_fail(struct ipvs_engine *engine, struct error *err);

/** Like ipvs_engine_read(), for all services of the table `desired`. */
int ipvs_engine_read_desired(struct ipvs_engine *engine, const struct ipvs_table *desired,
                             struct ipvs_table *held);

/**
 * Read services with their destinations from the kernel.
 * @param ids The services to read. The array is sorted in place. Missing services are left out.
 * @param[out] held To be freed with ipvs_table_clear(), even after an error.
 * @return 0 or an errno. After an error the socket must be closed.
 */
int ipvs_engine_read(struct ipvs_engine *engine, struct ipvs_service_id *ids, size_t count,
                     struct ipvs_table *held);

/**
 * Run operations on the kernel's table. Record each in the debug log and in the ledger of what the
 * agent has put into the table, and note when the kernel's counters started.
 * @return As ipvs_run(). If the engine has lost its socket, nothing is done and ENOTCONN is
 *     returned.
 */
int ipvs_engine_run(struct ipvs_engine *engine, struct ipvs_operations *operations, bool go_on);

#endif
