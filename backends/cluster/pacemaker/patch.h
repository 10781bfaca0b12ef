/*
 * Generates CIB patches in the format that crm_diff(8) writes. Pure functions. Any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_PATCH_H
#define NORIA_CLUSTER_PACEMAKER_PATCH_H

#include "backends/cluster/pacemaker/cib_tree.h"

/**
 * Generate the smallest patch that turns a CIB into its edited copy.
 * @param conditional Make pacemaker reject the patch if the configuration has changed in the
 *     meantime.
 * @return A string that the caller frees, which is "" if nothing differs. NULL if out of memory.
 */
char *patch_make(const xmlDoc *before, const struct cib *after, bool conditional);

/**
 * Return one component of a CIB's version: "admin_epoch", or "epoch", which every change
 * increments.
 */
unsigned long patch_version(const xmlDoc *document, const char *part);

#endif
