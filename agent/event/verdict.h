/*
 * The node's status, made from the findings (findings.h), as state and as a metric. Any thread
 * that may read the operational state.
 */
#ifndef NORIA_EVENT_VERDICT_H
#define NORIA_EVENT_VERDICT_H

#include "agent/core/backend.h"

/** The path of its container, and that of the container with all conditions. */
#define VERDICT_TOP "/noria-alarms:verdict"
#define CONDITIONS_TOP "/noria-alarms:conditions"

/**
 * Fill the two containers from one collection of findings.
 * @param status,conditions Each may be NULL.
 * @return FAILED for want of memory.
 */
enum outcome verdict_add_state(struct agent *agent, const struct snapshot *running,
                               struct lyd_node *verdict, struct lyd_node *conditions,
                               struct error *err);

/** The status and the number of its reasons. */
extern const struct metric_source node_status_source;

#endif
