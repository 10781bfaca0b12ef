/*
 * Whether the ring is stable, and when a member has to stay out of it.
 *
 * In a partial partition, the member that is left out breaks the others' ring again and again, and
 * stalls them for seconds each time. So it ends its corosync for a while. A member from an old
 * backup, which does not know all others, does the same harm, and may take itself for half a pair.
 *
 * Pure functions; times are those of milliseconds_now().
 */
#ifndef NORIA_GROUP_STABILITY_H
#define NORIA_GROUP_STABILITY_H

#include "agent/group/roster.h"

/** So many breaks within a minute make a ring unstable. */
#define GROUP_BREAKS_UNSTABLE 6

/** A plain value; {0}: the ring has not broken. */
struct group_stability {
    int64_t breaks[GROUP_BREAKS_UNSTABLE]; /**< The last ones, newest first. */
    size_t size;                           /**< Of the last ring; 0: corosync has just started. */
    unsigned failed_merges;                /**< In a row. */
    int64_t rest_ms;                       /**< How long the last rest was; 0: there was none. */
    int64_t rest_end;                      /**< When it ends. */
    char lost[GROUP_MEMBERS_MAX * (GROUP_NAME_SIZE + 2)]; /**< Members without a link at a break. */
};

/**
 * Note a new ring. One that has not grown is a break. One of the same size is a merge that has
 * failed, and only that makes a node stay out: knet's links outlast a member that has just gone.
 * @param size How many nodes it has, of so many members.
 * @param reaches_outside A link reaches a member that is not in it.
 * @return Whether the node has to stay out, until rest_end.
 */
bool group_note_ring(struct group_stability *stability, size_t size, size_t members,
                     bool reaches_outside, int64_t now);

/** Whether the ring has broken too often in the last minute, or the node had to stay out. */
bool group_is_unstable(const struct group_stability *stability, int64_t now);

#endif
