/*
 * The part of the judge (judge.h) that looks at resources. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_JUDGE_RESOURCES_H
#define NORIA_CLUSTER_JUDGE_RESOURCES_H

#include "backends/cluster/judge.h"

/** Seconds that a condition may last while resources move or a node starts. */
#define PASSING_S 15

/** Seconds that a resource may take to start or stop, unless it has a longer time-out. */
#define TRANSITION_S 120

/** The path of a node or a resource in the state. */
struct status_path {
    char text[384];
};

/** Make such a path. @param list "node" or "resource". */
struct status_path cluster_status_path(const char *list, const char *name);

/** The seconds after which a lasting order raises an alarm. */
unsigned cluster_inactive_delay(const struct cluster_facts *facts);

/** Judge the configured resources and those of a resource manager that runs. */
void cluster_judge_resources(const struct cluster_facts *facts, struct judgement *judgement);

#endif
