/*
 * Checks that no two resources claim the same thing on a node: a device minor, a disk, a mount
 * point or a TCP port. Any thread.
 */
#ifndef NORIA_VOLUME_CLAIMS_H
#define NORIA_VOLUME_CLAIMS_H

#include "agent/datastore/snapshot.h"

/**
 * Refuse a configuration in which two volumes use the same minor, disk, metadata location, mount
 * point, systemd unit or port.
 * @param node The name of this node. Each resource must list it among its nodes.
 */
enum outcome volume_claims_check(const struct schema *schema, const struct snapshot *running,
                                 const char *node, struct error *err);

#endif
