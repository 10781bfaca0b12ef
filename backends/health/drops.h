/*
 * Detects that this node drops packets because its conntrack or neighbour table is full. A check
 * that gets no reply during that time says nothing about its server. The kernel's counters are read
 * only after a check has gone unanswered.
 *
 * Core thread.
 */
#ifndef NORIA_HEALTH_DROPS_H
#define NORIA_HEALTH_DROPS_H

#include "backends/health/probe.h"

/**
 * The last readings of the kernel's conntrack and neighbour tables. A NULL pointer means that there
 * are no readings yet.
 */
struct health_drops;

/**
 * Change a check's result to CHECK_UNABLE if this node's conntrack or neighbour table was full and
 * dropped packets while the check ran, and the drops can explain the result.
 * @param started When the check began, in uv_hrtime() time.
 */
void health_drops_excuse(struct health_drops **drops, const struct check_job *job, uint64_t started,
                         struct probe_result *result);

/** Free the readings. `drops` may be NULL. */
void health_drops_free(struct health_drops *drops);

#endif
