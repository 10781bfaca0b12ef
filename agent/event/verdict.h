/*
 * Provides the node's status as operational state and as a metric. The status is derived from the
 * current conditions and active alarms (findings.h). Any thread that may read the operational
 * state.
 */
#ifndef NORIA_EVENT_VERDICT_H
#define NORIA_EVENT_VERDICT_H

#include "agent/event/findings.h"

/** The paths of the container with the node's status, and of the container with all conditions. */
#define VERDICT_TOP "/noria-alarms:verdict"
#define CONDITIONS_TOP "/noria-alarms:conditions"

/**
 * Fill the containers VERDICT_TOP and CONDITIONS_TOP. Both are based on the same sample of the
 * current conditions and alarms.
 * @param verdict,conditions The two containers. Each may be NULL.
 */
void verdict_add_state(struct agent *agent, const struct snapshot *running,
                       struct lyd_node *verdict, struct lyd_node *conditions);

/** The buffer size for a summary, which has to fit into an SnmpAdminString. */
#define VERDICT_SUMMARY_SIZE 256

/** The node's status, and its heaviest reason in one line. */
struct verdict {
    enum node_status status;
    char summary[VERDICT_SUMMARY_SIZE];
};

/** Find the node's status now. */
void verdict_read(struct agent *agent, struct verdict *verdict);

/** Return the name that a status has in the YANG module, as a static string. */
const char *verdict_status_name(enum node_status status);

/** The metrics for the node's status and for the number of reasons behind it. */
extern const struct metric_source node_status_source;

#endif
