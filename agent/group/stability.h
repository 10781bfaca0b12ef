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

/** The corosync ring counts as unstable after it has broken this many times within a minute. */
#define GROUP_BREAKS_UNSTABLE 6

/**
 * The recent failures of the corosync ring, as a plain value. {0} means that the ring has not
 * broken.
 */
struct group_stability {
    int64_t breaks[GROUP_BREAKS_UNSTABLE]; /**< The times of the latest breaks, newest first. */
    size_t size; /**< The number of nodes in the last ring; 0 if corosync has just started. */
    /**
     * How many times in a row corosync has formed a new ring of unchanged size, that is, has failed
     * to merge with other nodes.
     */
    unsigned failed_merges;
    /**
     * How long the node last suspended its corosync so as not to disturb the other members, or 0 if
     * it has not.
     */
    int64_t rest_ms;
    int64_t rest_end; /**< When the node may start its suspended corosync again. */
    /** The names of the members that were unreachable on all links when the ring last broke. */
    char lost[GROUP_MEMBERS_MAX * (GROUP_NAME_SIZE + 2)];
};

/**
 * Record that corosync has formed a new ring, and decide whether this node must suspend its
 * corosync so as not to disturb the other members.
 *
 * A ring that has not grown counts as a break. A ring of unchanged size means that a merge with
 * other nodes has failed. Only such a failed merge can lead to a suspension. A ring that has shrunk
 * is no evidence, because `reaches_outside` is unreliable then: knet's links still appear up just
 * after a member has gone.
 * @param size The number of nodes in the new ring.
 * @param members The number of members in the group.
 * @param reaches_outside True if a link reaches a member that is not in the ring.
 * @return Whether this node must stay out of the ring until `rest_end`.
 */
bool group_note_ring(struct group_stability *stability, size_t size, size_t members,
                     bool reaches_outside, int64_t now);

/**
 * Whether, in the last minute, the corosync ring has broken too often or this node has had to
 * suspend its corosync.
 */
bool group_is_unstable(const struct group_stability *stability, int64_t now);

#endif
