/*
 * The stamp of a CIB: a digest of the configuration that a device group has last written into it.
 * A member that catches up learns from it that another member has made its change already.
 *
 * Pure functions; one thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_STAMP_H
#define NORIA_CLUSTER_PACEMAKER_CIB_STAMP_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** The option of the cluster that holds the stamp. pacemaker ignores it. */
#define CIB_STAMP "noria-configuration"

/** Give a CIB the stamp of a configuration. */
void cib_stamp(struct cib *cib, const struct snapshot *configuration);

/** Whether a CIB has the stamp of a configuration. */
bool cib_has_stamp(const struct cib *cib, const struct snapshot *configuration);

#endif
