/*
 * A probe runs one check against one address repeatedly, and passes the results to its subscribers.
 *
 * Checks with the same settings, address and timing share one probe, however many virtual servers
 * have them. A probe's key contains all of these. Core thread, except for the results, which
 * health_engine.lock guards.
 */
#ifndef NORIA_HEALTH_PROBE_H
#define NORIA_HEALTH_PROBE_H

#include <sys/queue.h>

#include "backends/health/io/check.h"
#include "backends/health/io/timers.h"
#include "backends/health/model/latency.h"

struct health_engine;
struct health_probe;

/** The timing of a probe, in nanoseconds. */
struct probe_timing {
    uint64_t interval;
    uint64_t timeout;
    /**
     * The interval that is used instead of `interval` while a check is being retried, before its
     * result changes.
     */
    uint64_t retry;
};

/** What was received in a failed run. */
enum probe_silence {
    PROBE_HEARD,   /**< A reply came, but not the expected one. */
    PROBE_SILENT,  /**< Nothing came, or a router reported the server as unreachable. */
    PROBE_REFUSED, /**< Nothing listens on the port. */
};

/** The result of one run, as passed to subscribers. */
struct probe_result {
    enum check_ending ending;
    int32_t weight;    /**< The weight for the real server, or CHECK_WEIGHT_NONE. */
    int32_t adjust;    /**< An amount to add to the real server's weight. */
    uint64_t latency;  /**< Nanoseconds. */
    const char *error; /**< The error message, or NULL. Borrowed for the call. */
    enum probe_silence silence;
    enum reason reason;       /**< Valid with CHECK_FAILED. */
    bool certificate_changed; /**< The status has another `certificate_end` or `expiring`. */
};

/** A subscription to the results of a probe. The subscriber embeds this struct. */
struct probe_subscriber {
    struct health_probe *probe;        /**< From probe_acquire(), or NULL. */
    LIST_ENTRY(probe_subscriber) link; /**< Its `le_prev` is NULL while not subscribed. */
    uint64_t warmup; /**< The period over which the first runs of new probes are spread out. */
    bool
        is_eager; /**< `warmup` is a default, so it applies only at the start and to many probes. */
    /**
     * Called with each result except CHECK_UNABLE. It must neither subscribe nor unsubscribe.
     * @return Whether the next run should come early, after the probe's retry interval.
     */
    bool (*noted)(struct probe_subscriber *subscriber, const struct probe_result *result);
    /** Called instead of noted() for CHECK_UNABLE, under the same rule. May be NULL. */
    void (*unable)(struct probe_subscriber *subscriber);
};

/** Results of a probe, guarded by health_engine.lock. */
struct probe_status {
    int64_t last_run;     /**< In nanoseconds since 1970 UTC, or 0 before the first run. */
    uint64_t passed_at;   /**< When the last run ended, by uv_hrtime(), or 0 unless it passed. */
    uint64_t answered_at; /**< When it began, or 0 unless it got a wrong answer. */
    /** Covers only the runs that passed, and is NULL before the first of them. Owned. */
    struct latency *latency;
    uint64_t runs, failures;
    /** When `runs` and `failures` began to count, in nanoseconds since 1970 UTC. */
    int64_t counting_since;
    char *error; /**< The message of the last failure, or NULL. Owned. */
    /** When the last certificate that a run saw ends, in nanoseconds since 1970 UTC, or 0. */
    int64_t certificate_end;
    uint8_t certificate_role; /**< Its bits of enum certificate_role. */
    bool needs_certificate;   /**< The check verifies its server's certificate, or has its own. */
    bool expiring;            /**< The certificate was near its end, or past it, in that run. */
    /**
     * The uv_hrtime() after which the next result is long overdue. Valid while the probe has
     * subscribers. It needs no lock.
     */
    _Atomic uint64_t overdue;
};

/**
 * The description of a check, from which probe_acquire() finds or creates the probe that runs it.
 */
struct probe_wish {
    const struct checker *checker;
    struct check_target target;
    struct probe_timing timing;
    /** The check is addressed to a virtual address, and is tunnelled to target.toward. */
    bool tunnel;
    const struct lyd_node *config; /**< The check's YANG container, such as "http". */
    const char *xml;               /**< That container as XML, with its defaults. */
    /* The configured names and addresses, as in struct check_job. */
    const char *server, *server_port, *virtual_name, *virtual_address, *virtual_port;
};

/** Read the timing of a configured check. `otherwise` has the values of absent leaves. */
struct probe_timing probe_timing_of(const struct lyd_node *node,
                                    const struct probe_timing *otherwise);

/**
 * Return the checker of a configured check, or NULL.
 * @param[out] config The checker's container.
 */
const struct checker *probe_checker_of(const struct lyd_node *check,
                                       const struct lyd_node **config);

/**
 * Get the existing probe that matches `wish`, or create one. It runs once it has a subscriber.
 * @param[out] probe To be released with probe_release().
 */
enum outcome probe_acquire(struct health_engine *engine, const struct probe_wish *wish,
                           struct health_probe **probe, struct error *err);

/** Return a probe with one more reference, to be released with probe_release(). */
struct health_probe *probe_share(struct health_probe *probe);

/** Release a probe, which may be NULL. The last release frees it. */
void probe_release(struct health_probe *probe);

/** Start receiving the results of subscriber->probe. Does nothing if already subscribed. */
void probe_subscribe(struct probe_subscriber *subscriber);

/** Stop receiving results. Does nothing if the subscriber is not subscribed. */
void probe_unsubscribe(struct probe_subscriber *subscriber);

/**
 * Run a probe's check at once, unless it is already running or its last result is recent enough.
 * @param since The earliest time that counts as recent, in uv_hrtime() time.
 * @return Whether the last result is recent enough.
 */
bool probe_refresh(struct health_probe *probe, uint64_t since);

/** Free the memory of runs that have ended. No checker's function may be on the stack. */
void probe_free_ended_runs(struct health_engine *engine);

/** Return when a probe's next or present run is due, on the clock of uv_hrtime(). */
uint64_t probe_due(const struct health_probe *probe);

/** Return a probe's results. Read them under health_engine.lock. */
const struct probe_status *probe_status(const struct health_probe *probe);

#endif
