/*
 * The effective configuration, which is the part of running that one node's engines get.
 *
 * It is running with the node's member-specific values applied, and without the entries that are
 * for other members (member_rows.h, sharing.h). An entry that is the same in both configurations is
 * the same object. If all entries are, the two snapshots are the same object too. The functions are
 * pure. Any thread.
 */
#ifndef NORIA_TRANSACTION_EFFECTIVE_H
#define NORIA_TRANSACTION_EFFECTIVE_H

#include "agent/core/sharing.h"

/** Identifies the node whose effective configuration is computed. All pointers are borrowed. */
struct effective_view {
    const struct schema *schema;
    const struct sharing *sharing;
    const char *member;
    bool grouped; /**< The node is in a device group, so entries for other nodes are left out. */
};

/**
 * Compute the effective configuration after a change of running. The cost is proportional to the
 * size of the change.
 * @param effective The effective configuration before the change.
 * @param all Recompute all entries, because the view has changed too.
 * @param[out] result A new reference to the validated result, which has the change's revision.
 */
enum outcome effective_follow(const struct effective_view *view, const struct change_set *changes,
                              const struct snapshot *effective, bool all, struct snapshot **result,
                              struct error *err);

#endif
