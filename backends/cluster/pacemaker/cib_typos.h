/*
 * Detects mistakes that pacemaker's schema accepts and that pacemaker then ignores: an invalid
 * value for one of its options, a setting of another version, or the name of a node that does not
 * exist. Only the elements that a change has touched are checked. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_TYPOS_H
#define NORIA_CLUSTER_PACEMAKER_CIB_TYPOS_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Check the changed parts of a CIB for invalid option values and unknown nodes.
 * @param wanted The configuration. Node names are checked only if it lists nodes.
 * @return REFUSED for a mistake. The error then names the valid values.
 */
enum outcome cib_check_typos(const struct cib *cib, const struct schema *schema,
                             const struct snapshot *wanted, struct error *err);

#endif
