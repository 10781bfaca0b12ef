/*
 * The effective configuration, which is the part of the running configuration that one node's
 * backends apply.
 *
 * It is the running configuration with this node's per-member overrides applied, and without the
 * entries that are meant for other members (member_rows.h, sharing.h). An entry that is equal in
 * both configurations is shared, not copied. If all entries are equal, both configurations share
 * one snapshot. The functions are pure. Any thread.
 */
#ifndef NORIA_TRANSACTION_EFFECTIVE_H
#define NORIA_TRANSACTION_EFFECTIVE_H

#include "agent/core/sharing.h"

/**
 * Identifies the cluster node whose effective configuration (the running configuration with that
 * node's overrides) is computed. All pointers are borrowed.
 */
struct effective_view {
    const struct schema *schema;
    const struct sharing *sharing;
    const char *member;
    bool grouped; /**< The node is in a device group, so entries for other nodes are left out. */
};

/**
 * Compute a node's effective configuration (the running configuration with that node's overrides)
 * after a change of the running configuration. The cost is proportional to the size of the change.
 * @param effective The effective configuration before the change.
 * @param all Recompute all entries, because `view` has changed too.
 * @param[out] result A new reference to the validated result, which has the change's revision.
 */
enum outcome effective_follow(const struct effective_view *view, const struct change_set *changes,
                              const struct snapshot *effective, bool all, struct snapshot **result,
                              struct error *err);

#endif
