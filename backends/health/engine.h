/*
 * The engine of the health checks: what all of them share.
 *
 *     virtual server ── real server ── check ──┐
 *     virtual server ── real server ── check ──┴── probe ── checker (tcp, http, ...)
 *       (service.h)      (server.h)                (probe.h)   (check.h)
 *
 * A probe runs a check and tells its subscribers the result; each of them counts retries
 * (verdict.h). What the checks of a real server come to goes to the steering (agent/steering), and
 * to those who listen to events; the sum of those that serve makes the quorum.
 *
 * A commit builds new services beside the old ones (prepare), swaps them (apply), or swaps them
 * back (revert). What is the same in both is carried over: a probe that both have goes on running.
 *
 * The core thread does everything and never blocks; there is no thread and no process per check.
 * Readers (state.c) look at services, servers and results under the lock, on any thread; so the
 * core thread takes it where it changes what they read, and nowhere else.
 */
#ifndef NORIA_HEALTH_ENGINE_H
#define NORIA_HEALTH_ENGINE_H

#include "agent/core/backend.h"
#include "agent/steering/serving.h"
#include "agent/steering/steering.h"
#include "backends/health/addresses.h"
#include "backends/health/hooks.h"
#include "backends/health/io/check.h"
#include "backends/health/io/poller.h"
#include "backends/health/io/shares.h"
#include "backends/health/io/timers.h"
#include "base/hash_table.h"

/** How long lateness is counted together, in nanoseconds. */
#define HEALTH_LATENESS_WINDOW (10 * HEALTH_SECOND)

/** Classes of lateness, each this many microseconds wide; the last one has all the rest. */
#define HEALTH_LATENESS_WIDTH 500
#define HEALTH_LATENESS_CLASSES 1024

/** How the engine gets along. */
struct health_figures {
    uint64_t runs, failures, unable;
    /** Runs by their lateness, of two windows of time: that which is now, and the one before. */
    uint64_t late[2][HEALTH_LATENESS_CLASSES];
    uint64_t window;   /**< When the window began (uv_hrtime()). */
    uint64_t late_max; /**< Microseconds. */
    unsigned probes, running;
};

struct health_child;
struct health_probe;

/** Probes that are due and wait for others to end, in order. */
struct health_queue {
    struct health_probe *first, *last;
    unsigned admitted; /**< Have left the queue and not yet begun. */
};

/** The engine. */
struct health_engine {
    struct backend *backend;
    struct health_poller *poller;
    struct health_timers *timers;
    struct silences *silences;
    struct health_drops *drops;     /**< See drops.h. Owned. */
    struct health_sources *sources; /**< See source.h. Owned. */
    struct health_child *child;     /**< Checks in a process without rights. */
    struct hooks *hooks;
    struct announcements *announcements;
    struct health_fifos *fifos; /**< NULL until the backend has begun. Owned. */
    struct hash_table probes;   /**< By their texts. */
    struct hash_table services; /**< By name; guarded by lock. */
    bool begun;                 /**< What was stored is at work, and what comes is by commits. */
    uv_mutex_t lock;
    struct health_figures figures; /**< Guarded by lock. */
    unsigned running_max;          /**< Runs at once, by the descriptors. */
    struct health_queue queue;
    struct availability_file *availability_file; /**< How long services were available. */
    uint64_t spread;                             /**< Where the next first run is put. */
    struct health_shares shares;
    uint64_t lacked; /**< When a run last could not be begun (uv_hrtime()); 0: not lately. */
    unsigned unable; /**< Probes whose last run could not be begun. */
    struct health_timer relief;        /**< Set while a run lacked something lately. */
    struct address_watch *addresses;   /**< NULL until a service asks for it. */
    bool addresses_unknown;            /**< They cannot be watched; told once. */
    struct steering_follower follower; /**< Told of orders. */
    struct serving_follower serving;   /**< Told of orders on virtual servers. */
};

/** Make an engine. @return NULL for want of memory or descriptors. */
struct health_engine *health_engine_new(struct backend *backend);

/** Free it; services and probes must be gone. NULL is legal. */
void health_engine_free(struct health_engine *engine);

/** Note that descriptors were used up by as many runs as there are: fewer run at once for a while.
 */
void health_engine_crowded(struct health_engine *engine);

/** Note that a run could not be begun. Raises the alarm, which ends some time after the last one.
 */
void health_engine_lacks(struct health_engine *engine, const char *error);

#endif
