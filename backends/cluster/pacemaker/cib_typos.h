/*
 * Mistakes that pacemaker's schema lets pass, and that pacemaker then ignores: a wrong value of one
 * of its options, or a node that does not exist. Only what a change has touched is checked. One
 * thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_TYPOS_H
#define NORIA_CLUSTER_PACEMAKER_CIB_TYPOS_H

#include "agent/datastore/snapshot.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * @param wanted The configuration. Names of nodes are checked only if it has nodes.
 * @return REFUSED with the values that would be right.
 */
enum outcome cib_check_typos(const struct cib *cib, const struct schema *schema,
                             const struct snapshot *wanted, struct error *err);

#endif
