/*
 * The metrics of replicated volumes.
 */
#ifndef NORIA_VOLUME_METRICS_H
#define NORIA_VOLUME_METRICS_H

#include "agent/core/metric.h"

struct drbd_resource;

/** The NULL-terminated list of the volume backend's metric sources. */
extern const struct metric_source *const volume_metrics[];

/*
 * The sources that give DRBD's metrics under drbd-reactor's names, for OpenMetrics. Defined in
 * drbd_metrics.c.
 */
extern const struct metric_source drbd_resource_source, drbd_role_source, drbd_connection_source,
    drbd_connection_state_source, drbd_peer_device_source, drbd_device_source, drbd_disk_source,
    drbd_version_source, drbd_up_source, drbd_count_source;

/** A callback that adds the metric rows of one resource. */
typedef void (*volume_metrics_fn)(struct metric_table *table, const struct drbd_resource *resource);

/** Call `add` for each DRBD resource, with volume->lock held. Any thread. */
enum outcome volume_metrics_read(struct backend *backend, struct metric_table *table,
                                 volume_metrics_fn add);

/**
 * Return 1 if `state` equals `wanted`, and otherwise 0. Return METRIC_ABSENT if `state` is NULL or
 * unknown. Any thread.
 */
double volume_metric_is(const char *state, const char *wanted);

/** Convert a statistic to a metric value, or to METRIC_ABSENT if it is unknown. Any thread. */
double volume_metric_figure(uint64_t value, bool unknown);

#endif
