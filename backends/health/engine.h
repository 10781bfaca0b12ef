/*
 * The health check engine: the state that all checks share.
 *
 *     virtual server -- real server -- check --+
 *     virtual server -- real server -- check --+-- probe -- checker (tcp, http, ...)
 *       (service.h)      (server.h)                (probe.h)   (check.h)
 *
 * A probe runs a check and passes the result to its subscribers, each of which counts its own
 * retries (verdict.h). The combined check result of a real server goes to agent/steering and to
 * event listeners. The real servers that serve add up to the quorum.
 *
 * A commit builds new services beside the old ones (prepare), swaps them (apply), or swaps them
 * back (revert). Whatever is unchanged is carried over, so a probe that both use keeps running.
 *
 * The core thread does all the work and never blocks. There is no thread or process per check.
 * Readers (state.c) access services, servers and results under the lock, on any thread. The core
 * thread takes the lock only to change what they read.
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

/** The time window for the statistics on how late runs start, in nanoseconds. */
#define HEALTH_LATENESS_WINDOW (10 * HEALTH_SECOND)

/**
 * The lateness histogram: the width of a bucket in microseconds, and the number of buckets. The
 * last bucket takes all larger values.
 */
#define HEALTH_LATENESS_WIDTH 500
#define HEALTH_LATENESS_CLASSES 1024

/** The statistics of the health check engine. */
struct health_figures {
    uint64_t runs, failures, unable;
    /** Histograms of how late runs started, for the current time window and the previous one. */
    uint64_t late[2][HEALTH_LATENESS_CLASSES];
    uint64_t window;   /**< When the current window began, in uv_hrtime() time. */
    uint64_t late_max; /**< The greatest lateness, in microseconds. */
    unsigned probes, running;
};

struct health_child;
struct health_probe;

/** The FIFO queue of probes that are due, but must wait until other runs have ended. */
struct health_queue {
    struct health_probe *first, *last;
    unsigned admitted; /**< Probes that have left the queue but not started yet. */
};

/** The state that all health checks share. */
struct health_engine {
    struct backend *backend;
    struct health_poller *poller;
    struct health_timers *timers;
    struct silences *silences;
    struct health_drops *drops; /**< See drops.h. Owned. */
    /** Which real servers have each source address (source.h). Owned. */
    struct health_sources *sources;
    struct health_child *child; /**< The unprivileged process that runs checks (child.h). */
    struct hooks *hooks;
    struct announcements *announcements;
    struct health_fifos *fifos; /**< Owned. NULL until the backend has started. */
    struct hash_table probes;   /**< Keyed by the text that describes a probe's check. */
    struct hash_table services; /**< Keyed by name. Guarded by `lock`. */
    bool begun; /**< The stored configuration is active, so further changes come from commits. */
    uv_mutex_t lock;
    struct health_figures figures; /**< Guarded by lock. */
    unsigned running_max; /**< The limit on concurrent runs, set by the available descriptors. */
    struct health_queue queue;
    struct availability_file *availability_file; /**< How long services were available. */
    uint64_t spread;                             /**< Staggers the first runs of new probes. */
    struct health_shares shares;
    /** When a run last failed to start, in uv_hrtime() time. 0 if none has failed lately. */
    uint64_t lacked;
    unsigned unable;                 /**< The number of probes whose last run could not start. */
    struct health_timer relief;      /**< Armed while runs have recently lacked resources. */
    struct address_watch *addresses; /**< NULL until a service needs the node's addresses. */
    bool addresses_unknown; /**< Watching the addresses has failed, which is reported once. */
    struct steering_follower follower; /**< Is notified of operators' orders. */
    struct serving_follower serving;   /**< Is notified of orders on virtual servers. */
};

/** Create the engine. Return NULL if out of memory or descriptors. */
struct health_engine *health_engine_new(struct backend *backend);

/** Free the engine, which may be NULL. All services and probes must have been freed. */
void health_engine_free(struct health_engine *engine);

/** Lower the limit on concurrent runs for a while, because they have used up the descriptors. */
void health_engine_crowded(struct health_engine *engine);

/** Raise the alarm that a run could not start. It clears some time after the last failure. */
void health_engine_lacks(struct health_engine *engine, const char *error);

#endif
