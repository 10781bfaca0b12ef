/*
 * Timed orders on nodes, as the CIB keeps them. One thread for each CIB.
 *
 * Such an order sets the attribute standby or maintenance to "yes", and has its end in the
 * identifier of that pair. Lasting orders, of Noria and of pacemaker's tools, write "on" or "true".
 * So the end of an order finds out whether the attribute is still its own.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_NODE_ORDER_H
#define NORIA_CLUSTER_PACEMAKER_CIB_NODE_ORDER_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** Begin a timed standby or maintenance, or end one. Want of memory is noted in the CIB. */
void cib_node_order(struct cib *cib, const struct cluster_command *order);

/** When the order of a node's pair ends, in seconds; 0: never, or the pair is no order. */
long long cib_node_order_end(const xmlNode *pair);

#endif
