/*
 * The effective configuration: what one node's engines hold of running.
 *
 * It is running with the node's member values, and without the entries that are for other members
 * (member_rows.h, sharing.h). Entries that are the same in both are the same pointers, and where
 * all are, so are the snapshots. Pure functions; any thread.
 */
#ifndef NORIA_TRANSACTION_EFFECTIVE_H
#define NORIA_TRANSACTION_EFFECTIVE_H

#include "agent/core/sharing.h"

/** Whose effective configuration it is. All is borrowed. */
struct effective_view {
    const struct schema *schema;
    const struct sharing *sharing;
    const char *member;
    bool grouped; /**< The node is in a group, so that entries for other nodes are left out. */
};

/**
 * The effective configuration after a change of running. The work grows with the change.
 * @param effective Before the change.
 * @param all The view has changed, too.
 * @param[out] result Valid, with one reference, and with the revision of the change.
 */
enum outcome effective_follow(const struct effective_view *view, const struct change_set *changes,
                              const struct snapshot *effective, bool all, struct snapshot **result,
                              struct error *err);

#endif
