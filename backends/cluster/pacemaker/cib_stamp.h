/*
 * The stamp of a CIB is a digest of the configuration that a device group last wrote into it. From
 * the stamp, a member that replays missed commits can see that another member has already applied
 * the change to the CIB.
 *
 * Pure functions. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_STAMP_H
#define NORIA_CLUSTER_PACEMAKER_CIB_STAMP_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * The cluster option that holds a digest of the configuration that was last written into the CIB.
 * pacemaker ignores this option.
 */
#define CIB_STAMP "noria-configuration"

/** Store the digest of a configuration in a CIB. */
void cib_stamp(struct cib *cib, const struct snapshot *configuration);

/** Return whether the digest stored in a CIB matches a configuration. */
bool cib_has_stamp(const struct cib *cib, const struct snapshot *configuration);

#endif
