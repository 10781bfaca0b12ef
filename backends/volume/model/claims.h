/*
 * The things that a resource claims on a node: device minors, disks, mount points, TCP ports. Any
 * thread.
 */
#ifndef NORIA_VOLUME_CLAIMS_H
#define NORIA_VOLUME_CLAIMS_H

#include "agent/datastore/snapshot.h"

/**
 * Refuse a configuration in which two volumes have one minor, disk, place of metadata, mount point,
 * unit or port.
 * @param node Name of this node. Each resource must have it among its nodes.
 */
enum outcome volume_claims_check(const struct schema *schema, const struct snapshot *running,
                                 const char *node, struct error *err);

#endif
