/*
 * Carries out operators' commands (stop, start, move, ban and clear) on resources, groups, clones
 * and bundles by changing a CIB. The result is what crm_resource(8) would write, so pacemaker's
 * tools can show and cancel these settings. A command that is already in force changes nothing. Use
 * each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_ORDER_H
#define NORIA_CLUSTER_PACEMAKER_CIB_ORDER_H

#include "backends/cluster/model/engine.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Return whether an operator's command is carried out by editing the CIB with cib_order(). This
 * includes a node's time-limited standby or maintenance (cib_node_order.h).
 */
bool cib_takes_order(const struct cluster_command *order);

/**
 * Apply an operator's command, such as stop or move, to the CIB.
 * @param now The time in nanoseconds since 1970 UTC.
 * @return REFUSED if the command could have no effect. The error then says what to do.
 */
enum outcome cib_order(struct cib *cib, const struct cluster_command *order, int64_t now,
                       struct error *err);

/**
 * Add an entry to `gaps` for each operator's move that is in force.
 * @param now Nanoseconds since 1970.
 */
void cib_order_list_moves(const struct cib *cib, int64_t now, struct cluster_gaps *gaps);

#endif
