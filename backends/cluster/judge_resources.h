/*
 * Derives status conditions, such as faults, from the state of the cluster's resources. This is a
 * part of cluster_judge() (judge.h). Pure functions. Any thread.
 */
#ifndef NORIA_CLUSTER_JUDGE_RESOURCES_H
#define NORIA_CLUSTER_JUDGE_RESOURCES_H

#include "backends/cluster/judge.h"

/**
 * The seconds for which a condition is tolerated, because resources may be moving or a node
 * starting.
 */
#define PASSING_S 15

/** The seconds that a resource may take to start or stop, unless it has a longer timeout. */
#define TRANSITION_S 120

/** The YANG path of a node or a resource in the cluster's operational state. */
struct status_path {
    char text[384];
};

/**
 * Return the YANG path of the named node or resource in the operational state.
 * @param list Either "node" or "resource".
 */
struct status_path cluster_status_path(const char *list, const char *name);

/**
 * Return the seconds after which an operator's override that is still in force, such as a node's
 * standby, raises an alarm.
 */
unsigned cluster_inactive_delay(const struct cluster_facts *facts);

/** Return whether a configured order or colocation makes one resource depend on another. */
bool cluster_constraint_is_mandatory(const struct lyd_node *constraint);

/**
 * Add the status conditions, such as faults, of the configured resources and of the resources that
 * the running resource manager reports.
 */
void cluster_judge_resources(const struct cluster_facts *facts, struct judgement *judgement);

/** Whether the cluster manager starts, stops, promotes or migrates a resource on some node. */
bool cluster_resource_is_changing(const struct cluster_resource *resource);

/** Return whether a resource has failed so often on a node that pacemaker keeps it off there. */
bool cluster_place_has_failed_out(const struct cluster_place *place);

#endif
