/*
 * Orders on resources, groups, clones and bundles, as changes of a CIB. They leave there what
 * crm_resource(8) would, so that pacemaker's tools show and end them; what holds already is not
 * changed. One thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_ORDER_H
#define NORIA_CLUSTER_PACEMAKER_CIB_ORDER_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** Whether an order is such a change. Timed orders on nodes are, too (cib_node_order.h). */
bool cib_takes_order(const struct cluster_command *order);

/**
 * Make the change.
 * @param now Nanoseconds since 1970 UTC.
 * @return REFUSED if the order could have no effect, with what to do.
 */
enum outcome cib_order(struct cib *cib, const struct cluster_command *order, int64_t now,
                       struct error *err);

#endif
