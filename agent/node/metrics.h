/*
 * Sources of metrics about this node, from /proc and rtnetlink.
 *
 * Each source reads its files on every call and keeps no state, so any thread may call it. A
 * feature that the kernel lacks (pressure, conntrack) yields no values.
 */
#ifndef NORIA_NODE_METRICS_H
#define NORIA_NODE_METRICS_H

#include <fcntl.h>

#include "agent/core/metric.h"
#include "base/file.h"

/* Defined in processor.c: */

extern const struct metric_source node_source;     /**< Load and kernel tables. */
extern const struct metric_source node_cpu_source; /**< Processor time by mode. */
extern const struct metric_source node_memory_source;
extern const struct metric_source node_pressure_source; /**< Time that tasks waited (PSI). */

/* Defined in storage.c: */

extern const struct metric_source node_disk_source; /**< Whole disks. */
/** Local file systems that are backed by a device. */
extern const struct metric_source node_file_system_source;

/* Defined in interfaces.c: */

extern const struct metric_source node_interface_source;

/**
 * Read a file of /proc with file_read_at(). The size limit allows for thousands of mounts or disks.
 */
static inline char *proc_file_read(const char *path)
{
    return file_read_at(AT_FDCWD, path, 16 << 20, NULL);
}

#endif
