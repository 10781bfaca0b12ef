/*
 * The metrics of the cluster backend.
 */
#ifndef NORIA_CLUSTER_METRICS_H
#define NORIA_CLUSTER_METRICS_H

#include "agent/core/metric.h"

/** The backend's metric sources, as a NULL-terminated array. */
extern const struct metric_source *const cluster_metrics[];

#endif
