/*
 * The metrics of volume groups and their file systems.
 */
#ifndef NORIA_STORAGE_METRICS_H
#define NORIA_STORAGE_METRICS_H

#include "agent/core/metric.h"

/** The NULL-terminated list of the storage backend's metric sources. */
extern const struct metric_source *const storage_metrics[];

#endif
