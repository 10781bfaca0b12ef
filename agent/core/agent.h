/*
 * The agent: the one context that holds everything, and what everything asks of it.
 *
 * The core thread runs the loop, the transactions and the backends. Workers (NETCONF, SNMP) have
 * threads of their own; they read snapshots and submit transactions.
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

/** What the command line says. Strings belong to the caller and outlive the agent. */
struct agent_options {
    const char *config;    /**< Configuration to begin with where nothing is stored yet. */
    const char *state_dir; /**< Journal, host keys. */
    const char *run_dir;   /**< Local socket. */
    const char *yang_dirs; /**< Folders with YANG modules, with colons between them. */
    bool null_backend;     /**< Offer the null backend, too (tests). */
    bool from_startup;     /**< Begin with the startup datastore as running. */
    bool null_stand_ins;   /**< Null backends in place of those that need a kernel (tests). */
    bool check;            /**< Validate the configuration and end. */
    bool adopt;            /**< Print what engines hold as configuration and end. */
};

/** How many signals it minds: SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2. */
#define AGENT_SIGNALS 5

/** The one context. */
struct agent {
    struct agent_options options;
    uv_loop_t loop;
    struct schema *schema;
    struct backend *backends; /**< As in backend_registry. */
    size_t backend_count;
    /** Tells of a backend that is up or down, and why (else NULL); may be NULL. Core thread. */
    void (*backend_changed)(struct backend *backend, bool up, const char *reason);
    struct backend **owners; /**< Who claims each unit, by its rank; NULL: the agent itself. */
    bool *concerned;         /**< By unit, then backend: see agent_concerns(). */
    int run_lock;            /**< Held while the run folder is ours, or -1. */
    struct journal *journal;
    struct transactions *transactions;
    struct candidate *candidate;
    struct datastore_locks *locks;
    struct confirmed *confirmed; /**< The commit that waits for its confirmation. */
    struct netconf_server *netconf;
    struct snmp_agent *snmp;
    struct events *events;         /**< What happened, for those who want to know. */
    struct alarms *alarms;         /**< What is wrong now. */
    struct conditions *conditions; /**< What the judges say; the alarms follow from it. */
    struct metrics *metrics;       /**< Serves metrics by HTTP. */
    struct sampler *sampler;       /**< The last values of all metrics. */
    struct steering *steering;     /**< Check results and orders on real servers. */
    struct group *group;       /**< The members of the device group, and the ring between them. */
    struct replica *replica;   /**< Keeps the configuration alike on those members. */
    struct services *services; /**< Who serves, and who is ready (agent/readiness). */
    struct precedence precedence; /**< Of NETCONF over SNMP. */
    int64_t started;              /**< Nanoseconds since 1970 UTC. */
    uv_mutex_t running_lock;      /**< Guards the two pointers that follow. */
    struct snapshot *running;     /**< See agent_running(). */
    struct snapshot *configured;  /**< See agent_configured(). */
    struct calls calls;           /**< For the core thread. */
    bool ending;                  /**< The end has begun. Core thread. */
    bool failed;                  /**< It has begun because the agent cannot go on. Core thread. */
    bool started_up;              /**< Loop, handles and mutexes are there. */
    bool ready;                   /**< All has started. Core thread. */
    uv_signal_t signals[AGENT_SIGNALS];
    uv_timer_t idle_timer; /**< While ending: waits for the last transaction. */
    uv_poll_t root_end;    /**< Sees the end of noria-root. */
};

/** Whether a backend claims or follows a unit. Any thread. */
bool agent_concerns(const struct agent *agent, const struct backend *backend,
                    const struct unit *unit);

/**
 * The configuration that this node's engines hold: running, with this member's own values and
 * without the entries of other members (agent/transaction/effective.h). Any thread.
 * @return One reference more, to be given back.
 */
struct snapshot *agent_running(struct agent *agent);

/** The running datastore, as it was typed. Any thread. @return One reference more. */
struct snapshot *agent_configured(struct agent *agent);

/**
 * Run a function on the core thread, soon. Any thread.
 * @return Whether it will be run; false once the agent is ending.
 */
bool agent_post(struct agent *agent, void (*function)(void *arg), void *arg);

#endif
