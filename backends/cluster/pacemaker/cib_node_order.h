/*
 * Stores an operator's time-limited standby or maintenance of a node in the CIB. Use each CIB on
 * one thread only.
 *
 * A time-limited command sets the node attribute standby or maintenance to "yes", and puts its
 * expiry time into the ID of that nvpair. Permanent commands, from Noria or from pacemaker's tools,
 * write "on" or "true" instead. At the expiry, the value therefore shows whether somebody has since
 * made the setting permanent.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_NODE_ORDER_H
#define NORIA_CLUSTER_PACEMAKER_CIB_NODE_ORDER_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Begin or end a node's time-limited standby or maintenance in the CIB. An allocation failure is
 * recorded in cib->failed.
 */
void cib_node_order(struct cib *cib, const struct cluster_command *order);

/**
 * Return the expiry time of a node's standby or maintenance nvpair, in seconds since 1970. Return 0
 * if the setting is permanent, or if the nvpair is of another kind.
 */
long long cib_node_order_end(const xmlNode *pair);

#endif
