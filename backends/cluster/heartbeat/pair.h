/*
 * Prevents a commit after which both Heartbeat nodes would run the same resources. Core thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_PAIR_H
#define NORIA_CLUSTER_HEARTBEAT_PAIR_H

#include "backends/cluster/heartbeat/check.h"
#include "backends/cluster/model/peers.h"

/** A change of Heartbeat's files. All pointers are borrowed. */
struct heartbeat_pair_change {
    const struct heartbeat_watch *watch;
    const struct change_set *changes;
    struct cluster_peers peers;
    /** The contents of the current files, in the order of heartbeat_file_names. */
    char *const *former;
    const struct heartbeat_files *files; /**< The new files. */
};

/**
 * Check that a change cannot make both nodes run the same resources.
 * @return FAILED with TAG_IN_USE if the change is unsafe; the message then gives the steps to take.
 */
enum outcome heartbeat_pair_check(const struct heartbeat_pair_change *change, struct error *err);

/**
 * Check that a node which misses a change cannot start a resource by its old files when it returns.
 * @return FAILED with TAG_IN_USE if the change is unsafe.
 */
enum outcome heartbeat_pair_check_absent(const struct heartbeat_pair_change *change,
                                         struct error *err);

#endif
