/*
 * A volume's service may name a resource of the cluster. The cluster then starts and stops it, and
 * the agent only runs its health check. These functions say when that check is due.
 */
#ifndef NORIA_CLUSTER_VOLUME_SERVICES_H
#define NORIA_CLUSTER_VOLUME_SERVICES_H

#include "backends/cluster/judge.h"

struct agent;

/** Report each such service whose resource the cluster lacks. A pure function. Any thread. */
void cluster_services_judge(const struct cluster_facts *facts, struct judgement *judgement);

/** Publish STANDING_SERVICE for each such service, unless the cluster is silent. Core thread. */
void cluster_services_publish(struct agent *agent, const struct cluster_facts *facts);

#endif
