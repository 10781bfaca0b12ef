/*
 * Removes from a CIB the operators' stops, standbys and maintenances whose time limit has expired,
 * whichever node's agent set them. Every agent does this, because the node that received the
 * operator's command may be dead. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_EXPIRED_ORDERS_H
#define NORIA_CLUSTER_PACEMAKER_CIB_EXPIRED_ORDERS_H

#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Remove from the CIB the operators' stops, standbys and maintenances that have expired by `time`,
 * in seconds since 1970. If `time` is 0, nothing is changed.
 * @return The earliest expiry time among those that remain, or 0 if none has an expiry time.
 */
long long cib_end_expired_orders(struct cib *cib, long long time);

#endif
