/*
 * Patches of the CIB, in the format that crm_diff(8) writes. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_PATCH_H
#define NORIA_CLUSTER_PACEMAKER_PATCH_H

#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * The smallest patch that makes of a CIB what its copy has become.
 * @param conditional Pacemaker refuses it if the configuration has changed since.
 * @return To be freed; "" if nothing differs; NULL for want of memory.
 */
char *patch_make(const xmlDoc *before, const struct cib *after, bool conditional);

/** A part of the version of a CIB: "admin_epoch", or "epoch", which each change raises. */
unsigned long patch_version(const xmlDoc *document, const char *part);

#endif
