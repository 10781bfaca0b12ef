/*
 * Ends the expired stop, standby and maintenance orders in a CIB, whichever agent gave them. Every
 * agent does this, because the node that received an order may be dead. Use each CIB on one thread
 * only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_EXPIRED_ORDERS_H
#define NORIA_CLUSTER_PACEMAKER_CIB_EXPIRED_ORDERS_H

#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * End the orders that have expired by the given time, in seconds since 1970. If time is 0, nothing
 * is changed.
 * @return The earliest expiry time among the remaining orders, or 0 if there is none.
 */
long long cib_end_expired_orders(struct cib *cib, long long time);

#endif
