/*
 * Finds out whether the cluster manager could make this node the primary of a replicated volume.
 * The volume backend turns the answer into the node's readiness.
 */
#ifndef NORIA_CLUSTER_TAKEOVER_H
#define NORIA_CLUSTER_TAKEOVER_H

#include "agent/steering/standing.h"
#include "backends/cluster/judge.h"

/**
 * Return what keeps this node from taking a volume over. A pure function. Any thread.
 * @param volume The volume's configuration.
 * @return TAKEOVER_POSSIBLE also for a volume that the cluster does not move.
 */
enum standing_takeover cluster_takeover_find(const struct cluster_facts *facts,
                                             const struct lyd_node *volume);

/** Publish STANDING_TAKEOVER for all configured volumes. Core thread. */
void cluster_takeover_publish(struct agent *agent, const struct cluster_facts *facts);

/**
 * Return a new REPORT_CLUSTER (agent/readiness/report_format.h) for the resources in facts->sights.
 * Each resource that runs here is in it, with a loss unless it is known to be allowed elsewhere.
 * Another resource is left out if an opt-in cluster is not known to allow it here. It is also left
 * out if it cannot run here, while a node outside the group may be its standby.
 */
json_t *cluster_takeover_report(const struct cluster_facts *facts);

/**
 * Return the name of a resource that runs here, and that a fault or an order keeps off all other
 * nodes that are online. Or return NULL. The name is borrowed from the state. A pure function.
 */
const char *cluster_takeover_find_stuck(const struct cluster_facts *facts);

#endif
