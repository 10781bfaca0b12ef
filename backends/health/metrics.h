/*
 * The metrics of the health checks.
 */
#ifndef NORIA_HEALTH_METRICS_H
#define NORIA_HEALTH_METRICS_H

#include "agent/core/metric.h"

/** The backend's metric sources, terminated by NULL. */
extern const struct metric_source *const health_metrics[];

#endif
