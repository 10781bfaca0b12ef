/*
 * Decides whether the corosync ring is stable, and when this member must stay out of it.
 *
 * In a partial network partition, the member that is cut off keeps breaking the others' ring, which
 * stalls them for seconds each time. That member therefore stops its corosync for a while (it
 * "rests"). A member restored from an old backup does the same harm, because it does not know all
 * other members. It may even believe that it is one of only two.
 *
 * Pure functions. All times are from milliseconds_now().
 */
#ifndef NORIA_GROUP_STABILITY_H
#define NORIA_GROUP_STABILITY_H

#include "agent/group/roster.h"

/** The ring counts as unstable after this many breaks within a minute. */
#define GROUP_BREAKS_UNSTABLE 6

/** The recent history of the ring, as a plain value. {0} means that it has not broken. */
struct group_stability {
    int64_t breaks[GROUP_BREAKS_UNSTABLE]; /**< The times of the latest breaks, newest first. */
    size_t size; /**< The number of nodes in the last ring; 0 if corosync has just started. */
    unsigned failed_merges; /**< The number of consecutive failed merges of rings. */
    int64_t rest_ms; /**< How long the node last had to stay out of the ring, or 0 if it has not. */
    int64_t rest_end; /**< When the node may return to the ring. */
    /** The names of the members that no link reached at the last break. */
    char lost[GROUP_MEMBERS_MAX * (GROUP_NAME_SIZE + 2)];
};

/**
 * Record that corosync has formed a new ring. A ring that has not grown counts as a break. A ring
 * of unchanged size means that a merge has failed. Only a failed merge makes a node stay out,
 * because knet's links still appear up just after a member has gone.
 * @param size The number of nodes in the new ring.
 * @param members The number of members in the group.
 * @param reaches_outside True if a link reaches a member that is not in the ring.
 * @return Whether this node must stay out of the ring until rest_end.
 */
bool group_note_ring(struct group_stability *stability, size_t size, size_t members,
                     bool reaches_outside, int64_t now);

/** Whether the ring has broken too often in the last minute, or the node had to stay out. */
bool group_is_unstable(const struct group_stability *stability, int64_t now);

#endif
