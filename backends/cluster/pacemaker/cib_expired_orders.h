/*
 * Timed stops, standbys and maintenances of all agents, as a CIB has them. Any agent ends those
 * that are overdue, since the node that was given one may be dead. One thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_EXPIRED_ORDERS_H
#define NORIA_CLUSTER_PACEMAKER_CIB_EXPIRED_ORDERS_H

#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * End the orders that end by a time, in seconds since 1970; with 0, nothing is changed.
 * @return The first end among the other orders; 0: there is none.
 */
long long cib_end_expired_orders(struct cib *cib, long long time);

#endif
