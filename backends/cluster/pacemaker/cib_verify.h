/*
 * Validates the changed parts of a CIB before pacemaker sees them, because pacemaker would not say
 * what is wrong. Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_VERIFY_H
#define NORIA_CLUSTER_PACEMAKER_CIB_VERIFY_H

#include "backends/cluster/pacemaker/cib_tree.h"
#include "base/outcome.h"

/** Reject an ID that two elements share. This also indexes all added elements for cib_find(). */
enum outcome cib_verify_names(struct cib *cib, struct error *err);

/** Reject dangling references, and anything that the CIB's schema does not allow. */
enum outcome cib_verify(const struct cib *cib, struct error *err);

#endif
