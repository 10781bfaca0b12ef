/*
 * The node's verdict, made from the findings (findings.h), as state and as a metric. Any thread
 * that may read the operational state.
 */
#ifndef NORIA_EVENT_VERDICT_H
#define NORIA_EVENT_VERDICT_H

#include "agent/core/backend.h"

/** The path of its container. */
#define VERDICT_TOP "/noria-alarms:verdict"

/** Fill the container. @return FAILED for want of memory. */
enum outcome verdict_add_state(struct agent *agent, const struct snapshot *running,
                               struct lyd_node *top, struct error *err);

/** The status and the number of its reasons. */
extern const struct metric_source verdict_source;

#endif
