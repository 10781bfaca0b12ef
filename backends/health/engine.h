/*
 * The health check engine: the state that all checks share.
 *
 *     virtual server -- real server -- check --+
 *     virtual server -- real server -- check --+-- probe -- checker (tcp, http, ...)
 *       (service.h)      (server.h)                (probe.h)   (check.h)
 *
 * Identical checks share one probe, which runs the test and passes the result to each of them. Each
 * check counts its own retries (verdict.h). The combined check result of a real server goes to
 * agent/steering and to event listeners. The real servers that are in service count towards their
 * virtual server's quorum.
 *
 * A commit builds new services beside the old ones (prepare), swaps them (apply), or swaps them
 * back (revert). Whatever is unchanged is carried over, so a probe that both the old and the new
 * service use keeps running.
 *
 * The core thread schedules all checks and never blocks. Libraries run on threads (blocking.h).
 * Readers (state.c) access services, servers and results under the lock, on any thread. The core
 * thread takes the lock only to change what they read.
 */
#ifndef NORIA_HEALTH_ENGINE_H
#define NORIA_HEALTH_ENGINE_H

#include <sys/queue.h>

#include "agent/core/backend.h"
#include "agent/readiness/readiness.h"
#include "agent/steering/serving.h"
#include "agent/steering/steering.h"
#include "backends/health/addresses.h"
#include "backends/health/hooks.h"
#include "backends/health/io/check.h"
#include "backends/health/io/poller.h"
#include "backends/health/io/shares.h"
#include "backends/health/io/timers.h"
#include "base/hash_table.h"

/** The time window for the statistics on how far behind schedule checks start, in nanoseconds. */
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
    /**
     * Histograms of how far behind schedule checks started, for the current time window and the
     * previous one.
     */
    uint64_t late[2][HEALTH_LATENESS_CLASSES];
    uint64_t window;   /**< When the current window began, in uv_hrtime() time. */
    uint64_t late_max; /**< The greatest lateness, in microseconds. */
    unsigned probes, running;
};

struct health_child;
struct health_probe;

/** The FIFO queue of probes that are due, but must wait until other runs have ended. */
struct health_queue {
    STAILQ_HEAD(, health_probe) waiting;
    unsigned admitted; /**< Probes that have left the queue but not started yet. */
};

/** The state that all health checks share. */
struct health_engine {
    struct backend *backend;
    struct health_poller *poller;
    struct health_timers *timers;
    struct silences *silences;
    struct health_drops *drops; /**< The readings of full kernel tables (drops.h). Owned. */
    /**
     * A cache of which real servers also have a check's source address, as a virtual address
     * (source.h). Owned.
     */
    struct health_sources *sources;
    struct health_child *child; /**< The unprivileged process that runs checks (child.h). */
    struct hooks *hooks;
    struct announcements *announcements;
    struct snapshot *running;   /**< A reference to the configuration that was applied last. */
    struct notify_fifos *fifos; /**< Owned. NULL until the backend has started. */
    /** The running checks (probes), keyed by all that describes the check. */
    struct hash_table probes;
    struct hash_table probe_settings; /**< What probes share (probe_internal.h). */
    struct probe_run *ended_runs;     /**< The runs that probe_free_ended_runs() will free. */
    struct hash_table services;       /**< Keyed by name. Guarded by `lock`. */
    /** The checks of the services on volumes (volume_checks.h). Owned. */
    struct volume_checks *volume_checks;
    /** The start-up configuration has been loaded, so further changes come from commits. */
    bool begun;
    uv_mutex_t lock;
    struct health_figures figures; /**< Guarded by lock. */
    /** The limit on concurrently running checks, derived from the available file descriptors. */
    unsigned running_max;
    struct health_queue queue;
    struct availability_file *availability_file; /**< How long services were available. */
    uint64_t eager_since; /**< When `eager_count` began, in uv_hrtime() time. */
    unsigned eager_count; /**< How many new probes have run at once since then. */
    uint64_t spread;      /**< Staggers the first runs of new probes. */
    struct health_shares shares;
    /**
     * When a check last could not start for lack of resources, in uv_hrtime() time. 0 if that has
     * not happened recently.
     */
    uint64_t lacked;
    unsigned unable; /**< The number of probes whose last run could not start. */
    /** The timer that clears the alarm about checks that lacked resources. */
    struct health_timer relief;
    struct address_watch *addresses; /**< NULL until a service needs the node's addresses. */
    bool addresses_unknown; /**< Watching the addresses has failed, which is reported once. */
    /** Subscribes to operators' overrides of real servers, such as a drain. */
    struct steering_follower follower;
    unsigned former_count; /**< The services that keep their former checks (former_checks.h). */
    struct readiness_follower readiness;
    /** Subscribes to operators' overrides of whole virtual servers. */
    struct serving_follower serving;
};

/** Create the engine. Return NULL if out of descriptors. */
struct health_engine *health_engine_new(struct backend *backend);

/** Free the engine. All services and probes must have been freed. */
void health_engine_free(struct health_engine *engine);

/**
 * Lower the limit on concurrently running checks for a while, because they have used up the file
 * descriptors.
 */
void health_engine_crowded(struct health_engine *engine);

/**
 * Raise the alarm that a check could not start for lack of resources. The alarm clears some time
 * after the last such failure.
 */
void health_engine_lacks(struct health_engine *engine, const char *error);

#endif
