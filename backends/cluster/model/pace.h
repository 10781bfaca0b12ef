/*
 * Spaces out a query that changes of the cluster cause. In a fail-over, each of pacemaker's steps
 * is such a change. On a small or busy node, queries without a pause would slow those steps down.
 *
 * Core thread. All times are those of milliseconds_now().
 */
#ifndef NORIA_CLUSTER_MODEL_PACE_H
#define NORIA_CLUSTER_MODEL_PACE_H

#include <stdint.h>

/** When one kind of query has run. Zeroed at first. */
struct pace {
    uint64_t began;
    uint64_t rested; /**< The end of the pause after the last query. */
};

/** Note that a query begins. */
void pace_begin(struct pace *pace);

/** Note that the query has ended. The longer it took, the longer is the pause. */
void pace_end(struct pace *pace);

/** Return the milliseconds until the next query is due, and at least `least_ms`. */
uint64_t pace_wait(const struct pace *pace, uint64_t least_ms);

#endif
