/*
 * Packets that this node drops because conntrack or its neighbour table is full. A check that gets
 * no answer meanwhile says nothing of its server. The kernel is read only after such a check.
 *
 * Core thread.
 */
#ifndef NORIA_HEALTH_DROPS_H
#define NORIA_HEALTH_DROPS_H

#include "backends/health/probe.h"

/** The last readings of the tables. NULL: there are none yet. */
struct health_drops;

/**
 * Make a result CHECK_UNABLE if a full table has dropped packets during its run, and that can be
 * its cause.
 * @param started When the run began, by uv_hrtime().
 */
void health_drops_excuse(struct health_drops **drops, const struct check_job *job, uint64_t started,
                         struct probe_result *result);

/** Free the readings. NULL is legal. */
void health_drops_free(struct health_drops *drops);

#endif
