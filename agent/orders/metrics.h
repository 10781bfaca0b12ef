/*
 * The orders of all engines, as metrics. An alert rule can find a forgotten order by its age.
 */
#ifndef NORIA_ORDERS_METRICS_H
#define NORIA_ORDERS_METRICS_H

#include "agent/core/metric.h"

/** Has a row for each order that is in force. Any thread. */
extern const struct metric_source order_source;

#endif
