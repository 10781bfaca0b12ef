/*
 * Detects drift: changes that others have made to a director's table. The kernel sends no
 * notifications of IPVS changes (its generic netlink family has no multicast group), so a helper
 * thread periodically reads the table and compares it with the configuration. The core thread
 * rereads whatever seems to differ, since a commit may have intervened, and then repairs it or only
 * reports it.
 *
 * Core thread, unless a function says otherwise.
 */
#ifndef NORIA_IPVS_DRIFT_H
#define NORIA_IPVS_DRIFT_H

#include <stdint.h>

struct ipvs_engine;

/** The periodic drift checks of one engine. */
struct ipvs_drift;

/** The statistics of the drift checks since the agent started. */
struct ipvs_drift_counts {
    int64_t last; /**< When the last comparison ended, in nanoseconds since 1970 UTC, or 0. */
    uint64_t comparisons; /**< The number of completed comparisons. */
    uint64_t drifts;      /**< The number of services and destinations that differed. */
    uint64_t repairs;     /**< How many of `drifts` were repaired. */
    uint32_t differences; /**< The unrepaired differences of the last comparison. */
};

/**
 * Start comparing the IPVS table with the configuration periodically, at the director's configured
 * interval.
 * @return To be ended with ipvs_drift_end().
 */
struct ipvs_drift *ipvs_drift_begin(struct ipvs_engine *engine);

/** Stop the drift checks. A running comparison finishes by itself. */
void ipvs_drift_end(struct ipvs_drift *drift);

/**
 * Wait until the helper thread is idle. Call it before freeing what that thread reads. `drift` may
 * be NULL.
 */
void ipvs_drift_wait(struct ipvs_drift *drift);

/** Reschedule the drift checks, because the director's configured interval may have changed. */
void ipvs_drift_schedule(struct ipvs_drift *drift);

/** Run a drift check shortly, regardless of the configured interval. */
void ipvs_drift_soon(struct ipvs_drift *drift);

/**
 * Run several drift checks in short succession, to see soon whether a changed forwarding method
 * serves clients. Nothing happens if `drift` is NULL, or if the drift checks are turned off.
 */
void ipvs_drift_try_method(struct ipvs_drift *drift);

#endif
