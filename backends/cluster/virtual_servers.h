/*
 * Shares the outage of a virtual server that the cluster starts on one node. Such a virtual server
 * has "enabled false", so the other nodes do not check its real servers. Core thread.
 */
#ifndef NORIA_CLUSTER_VIRTUAL_SERVERS_H
#define NORIA_CLUSTER_VIRTUAL_SERVERS_H

#include "backends/cluster/judge.h"

/**
 * Add a note to the JSON object `notes` for each such virtual server that serves no client here.
 * Add a condition for each note of another node, unless this node serves that server as well.
 * @return Whether this node serves any. No event tells of an outage, so the caller must then poll.
 */
bool cluster_servers_exchange(struct agent *agent, const struct cluster_facts *facts, json_t *notes,
                              struct judgement *judgement);

#endif
