/*
 * struct agent, the single context that holds all parts of the agent, and the functions on it that
 * all parts use.
 *
 * The core thread runs the event loop, the transactions and the backends. Workers (NETCONF, SNMP)
 * have threads of their own; they read snapshots and submit transactions.
 */
#ifndef NORIA_AGENT_H
#define NORIA_AGENT_H

#include <uv.h>

#include "agent/core/backend.h"
#include "agent/core/precedence.h"
#include "agent/datastore/snapshot.h"
#include "base/calls.h"

struct transactions;
struct journal;
struct candidate;
struct confirmed;
struct datastore_locks;
struct netconf_server;
struct snmp_agent;
struct events;
struct alarms;
struct conditions;
struct metrics;
struct sampler;
struct steering;
struct group;
struct replica;
struct services;

/** The command-line options. The strings belong to the caller and outlive the agent. */
struct agent_options {
    const char *config;    /**< The initial configuration file, used if nothing is stored yet. */
    const char *state_dir; /**< The folder for the journal and the host keys. */
    const char *run_dir;   /**< The folder for the local socket. */
    const char *yang_dirs; /**< Colon-separated folders with YANG modules. */
    bool null_backend;     /**< Also offer the null backend, for tests. */
    bool from_startup;     /**< At the start, copy the startup datastore to running. */
    /** For tests: replace the backends that need a kernel with null backends. */
    bool null_stand_ins;
    bool check; /**< Validate the configuration and exit. */
    bool adopt; /**< Print the engines' current state as configuration, and exit. */
};

/** The number of signals that the agent handles: SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2. */
#define AGENT_SIGNALS 5

/** The agent's single context, which holds all its parts. */
struct agent {
    struct agent_options options;
    uv_loop_t loop;
    struct schema *schema;
    struct backend *backends; /**< In the order of backend_registry. */
    size_t backend_count;
    /**
     * Called when a backend goes up or down; 'reason' says why it is down, and is NULL otherwise.
     * The callback may be NULL. Core thread.
     */
    void (*backend_changed)(struct backend *backend, bool up, const char *reason);
    /**
     * The backend that owns each kind of configuration entry (struct unit), indexed by the unit's
     * `rank`. NULL means that the agent itself owns it.
     */
    struct backend **owners;
    /** The precomputed results of agent_concerns(), indexed by unit and then by backend. */
    bool *concerned;
    int run_lock; /**< The descriptor that locks the run folder, or -1. */
    struct journal *journal;
    struct transactions *transactions;
    struct candidate *candidate;
    struct datastore_locks *locks;
    struct confirmed *confirmed; /**< The commit that waits for its confirmation. */
    struct netconf_server *netconf;
    struct snmp_agent *snmp;
    struct events *events; /**< Delivers events to their subscribers. */
    struct alarms *alarms; /**< The active alarms. */
    /**
     * The faults and other abnormal states that have been found on monitored objects. The alarms
     * are derived from them.
     */
    struct conditions *conditions;
    struct status_watch *status_watch; /**< Emits an event when the node's status changes. */
    struct suspect *suspect;           /**< Relates outages to the last commit. */
    struct crashes *crashes;           /**< Knows how the last runs of the agent have ended. */
    struct orders *orders;             /**< The first in the list of all engines' orders. */
    struct metrics *metrics;           /**< Serves metrics by HTTP. */
    struct sampler *sampler;           /**< The last values of all metrics. */
    /** The health check results and operators' overrides, such as drains, for real servers. */
    struct steering *steering;
    struct group *group; /**< The device group's members, and the messaging ring between them. */
    struct replica *replica; /**< Keeps the configuration in sync across the device group. */
    /**
     * Tracks which member runs each service, and which members are ready to run it
     * (agent/readiness).
     */
    struct services *services;
    struct precedence precedence; /**< Gives NETCONF requests priority over SNMP requests. */
    int64_t started;              /**< The start time, in nanoseconds since 1970 UTC. */
    uv_mutex_t running_lock;      /**< Protects the next three fields. */
    struct snapshot *running;     /**< See agent_running(). */
    struct snapshot *intended;    /**< See agent_intended(). */
    struct snapshot *configured;  /**< See agent_configured(). */
    /**
     * Counts the commits, and the rpcs and actions that change something. The count rises before
     * the client gets its reply, so a cache can tell that it is out of date. Any thread.
     */
    atomic_uint change_count;
    struct calls calls; /**< Calls queued for the core thread. */
    bool ending;        /**< Shutdown has begun. Core thread. */
    bool failed;        /**< The shutdown was caused by a fatal error. Core thread. */
    bool started_up;    /**< The loop, handles and mutexes are initialised. */
    bool ready;         /**< All parts have started. Core thread. */
    uv_signal_t signals[AGENT_SIGNALS];
    uv_timer_t idle_timer; /**< During shutdown, waits for the last transaction to finish. */
    uv_poll_t root_end;    /**< Detects that noria-root has exited. */
};

/**
 * Whether a backend takes part in changes to one kind of configuration entry (`unit`). It does if
 * its backend_ops lists the unit's top-level container in `claims` or `follows`. Any thread.
 */
bool agent_concerns(const struct agent *agent, const struct backend *backend,
                    const struct unit *unit);

/**
 * Return the configuration that is in effect on this node. It is the running datastore with this
 * node's per-member overrides applied, without the entries meant for other members of the device
 * group (agent/transaction/effective.h), and with the rows that the agent adds. Any thread.
 * @return A new reference, which the caller must release.
 */
struct snapshot *agent_running(struct agent *agent);

/**
 * Return agent_running() without the rows that the agent adds (transaction/added_rows.h). That is
 * the datastore intended. Any thread.
 * @return A new reference.
 */
[[nodiscard]] struct snapshot *agent_intended(struct agent *agent);

/**
 * Return the running datastore as clients wrote it, without applying per-member values. Any thread.
 * @return A new reference, which the caller must release.
 */
struct snapshot *agent_configured(struct agent *agent);

/**
 * Queue a function to run on the core thread. Any thread.
 * @return true if the function will run; false once the agent is shutting down.
 */
bool agent_post(struct agent *agent, void (*function)(void *arg), void *arg);

#endif
