/*
 * Check the list of nodes for mistakes that would keep corosync from forming a cluster. Any thread.
 */
#ifndef NORIA_CLUSTER_MODEL_NODE_LIST_H
#define NORIA_CLUSTER_MODEL_NODE_LIST_H

#include "agent/datastore/snapshot.h"

/**
 * Check the nodes of the new configuration against each other, and against this node's interfaces.
 * @return REFUSED with the first mistake.
 */
enum outcome cluster_node_list_check(const struct schema *schema, const struct change_set *changes,
                                     struct error *err);

/** Return a configured node's address on the link with this number, or NULL. */
const char *cluster_link_address(const struct lyd_node *node, const char *number);

#endif
