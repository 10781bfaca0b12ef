/*
 * Checks that this node has what a new setting of the cluster needs: sbd for fencing by a watchdog,
 * and certificates for a quorum device. In a device group, each member checks for itself. Core
 * thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_REQUIREMENTS_H
#define NORIA_CLUSTER_PACEMAKER_REQUIREMENTS_H

#include "agent/datastore/snapshot.h"

/**
 * Refuse a changed setting that would end pacemaker, or could not work on this node.
 * @param starts No cluster runs here yet. An enabled sbd will start with the cluster.
 */
enum outcome requirements_check(const struct schema *schema, const struct change_set *changes,
                                bool starts, struct error *err);

#endif
