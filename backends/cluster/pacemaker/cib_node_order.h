/*
 * Stores timed standby and maintenance orders on nodes in the CIB. Use each CIB on one thread only.
 *
 * A timed order sets the node attribute standby or maintenance to "yes", and puts its expiry time
 * into the ID of that nvpair. Permanent orders, from Noria or from pacemaker's tools, write "on" or
 * "true" instead. So when an order expires, it is clear whether the attribute still belongs to that
 * order.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_NODE_ORDER_H
#define NORIA_CLUSTER_PACEMAKER_CIB_NODE_ORDER_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Begin or end a timed standby or maintenance. An allocation failure is recorded in cib->failed.
 */
void cib_node_order(struct cib *cib, const struct cluster_command *order);

/**
 * Return the expiry time of the order in a node's nvpair, in seconds since 1970. Return 0 if the
 * order is permanent, or if the pair is not an order.
 */
long long cib_node_order_end(const xmlNode *pair);

#endif
