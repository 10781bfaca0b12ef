/*
 * The metrics of the compute pool.
 */
#ifndef NORIA_COMPUTE_METRICS_H
#define NORIA_COMPUTE_METRICS_H

#include "agent/core/metric.h"

/** The backend's metric sources, as a NULL-terminated array. */
extern const struct metric_source *const compute_metrics[];

#endif
