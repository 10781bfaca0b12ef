/*
 * The metrics of VRRP instances.
 */
#ifndef NORIA_VRRP_METRICS_H
#define NORIA_VRRP_METRICS_H

#include "agent/core/metric.h"

/** The backend's metric sources, terminated by NULL. */
extern const struct metric_source *const vrrp_metrics[];

#endif
