/*
 * Checking what was changed in a CIB before pacemaker does, which would not say what is wrong. Core
 * thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_VERIFY_H
#define NORIA_CLUSTER_PACEMAKER_CIB_VERIFY_H

#include "backends/cluster/pacemaker/cib_tree.h"
#include "base/outcome.h"

/** Refuse a name that two things have. Afterwards cib_find() knows all that was added. */
enum outcome cib_verify_names(struct cib *cib, struct error *err);

/** Refuse references to what is not there, and what the CIB's own schema does not allow. */
enum outcome cib_verify(const struct cib *cib, struct error *err);

#endif
