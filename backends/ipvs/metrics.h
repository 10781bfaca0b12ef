/*
 * The metrics of virtual servers, real servers and directors.
 */
#ifndef NORIA_IPVS_METRICS_H
#define NORIA_IPVS_METRICS_H

#include "agent/core/metric.h"

/** The backend's metric sources, terminated by NULL. */
extern const struct metric_source *const ipvs_metrics[];

#endif
