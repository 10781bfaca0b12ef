/*
 * The orders of all engines, as metrics. An alert rule can find a forgotten order by its age.
 */
#ifndef NORIA_ORDERS_METRICS_H
#define NORIA_ORDERS_METRICS_H

#include "agent/core/metric.h"

/** Has a row for each order that is in force. Any thread. */
extern const struct metric_source order_source;

/** Add the row of one order, which was given at `since`. Any thread. */
void orders_add_age(struct metric_table *table, const char *object, const char *name,
                    const char *kind, int64_t since);

#endif
