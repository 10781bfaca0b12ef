/*
 * With expire_nodest_conn, the kernel ends the connections of a removed destination, and no
 * datagram says so. This file drops their records. It waits for the daemon's last reports first,
 * since a transfer skips the records of an absent destination anyway. Core thread.
 */
#ifndef NORIA_IPVS_SYNC_REMOVALS_H
#define NORIA_IPVS_SYNC_REMOVALS_H

#include "backends/ipvs/kernel/plan.h"
#include "backends/ipvs/sync/records.h"

/** The removed destinations that may still have records. {0} is empty. */
struct sync_removals {
    struct sync_removal *list; /**< Owned. */
    size_t count, room;
    int64_t due; /**< When the daemon has sent its last reports of them, by milliseconds_now(). */
};

/**
 * Note the destinations that some finished operations have removed.
 * @return Whether they have added one. If so, call sync_removals_apply() at once.
 */
bool sync_removals_note(struct sync_removals *removals, const struct ipvs_operations *operations);

/** Drop the records of the noted destinations, and empty the list. */
void sync_removals_apply(struct sync_removals *removals, struct sync_records *records);

#endif
