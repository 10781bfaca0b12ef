/*
 * The guard against a commit after which both nodes of Heartbeat would run the same resources.
 * Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_PAIR_H
#define NORIA_CLUSTER_HEARTBEAT_PAIR_H

#include "backends/cluster/heartbeat/check.h"
#include "backends/cluster/model/peers.h"

/** A change of Heartbeat's files. All is borrowed. */
struct heartbeat_pair_change {
    const struct heartbeat_watch *watch;
    const struct change_set *changes;
    struct cluster_peers peers;
    char *const *former; /**< The present files, in the order of heartbeat_file_names. */
    const struct heartbeat_files *files; /**< The new ones. */
};

/** @return FAILED with TAG_IN_USE and the steps to take, or for want of memory. */
enum outcome heartbeat_pair_check(const struct heartbeat_pair_change *change, struct error *err);

#endif
