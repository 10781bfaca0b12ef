/*
 * All sources of metrics: the node's, the agent's own, and those of the backends.
 */
#ifndef NORIA_METRICS_SOURCES_H
#define NORIA_METRICS_SOURCES_H

#include "agent/core/agent.h"
#include "agent/core/metric.h"
#include "base/text.h"

/* The sources for the agent itself (agent_source.c). */
/** The agent's processor time, memory and files. */
extern const struct metric_source agent_source;
extern const struct metric_source agent_backend_source; /**< Whether backends are up. */
/** The number of active alarms of each severity. */
extern const struct metric_source agent_alarm_source;

extern const struct metric_source own_source; /**< The operator's custom metrics (own.c). */

/**
 * Call a function for each metric source, always in the same order.
 * @param function Any outcome other than DONE ends the walk.
 * @return That outcome, or DONE.
 */
enum outcome metric_sources_each(struct agent *agent,
                                 enum outcome (*function)(struct backend *backend,
                                                          const struct metric_source *source,
                                                          void *arg),
                                 void *arg);

/**
 * Build a resource's name by joining its label values with spaces. If the source has several
 * labels, a space or backslash within a value is escaped with a backslash.
 * @param[out] text Its contents are replaced with the name.
 * @param label The resource's first label value within a table's 'labels'.
 * @return The first label value of the next resource.
 */
const char *metric_resource_name(struct text *text, const struct metric_source *source,
                                 const char *label);

#endif
