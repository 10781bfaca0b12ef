/*
 * Assesses the health of the corosync ring and of the group's members. A member is healthy while it
 * is present, has reported recently, and has the same shared configuration as the others. Pure
 * functions; any thread.
 */
#ifndef NORIA_GROUP_JUDGE_H
#define NORIA_GROUP_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/group/internal.h"

/**
 * The JSON key under which a member's status message lists the addresses of virtual servers
 * (bind-address) that the member has on network links shared with other hosts.
 */
#define GROUP_ADDRESSES "addresses"

/** The observed state of one member. */
struct group_seen_member {
    const struct group_peer *peer;
    json_t *summary; /**< The member's status summary; NULL if there is none, or it is too old. */
    unsigned away_seconds; /**< How long the member has been absent from the ring. */
};

/** The observed state of the group, as input for group_judge(). All pointers are borrowed. */
struct group_observation {
    const struct schema *schema;
    const struct snapshot *running;
    const struct membership *membership;
    bool up;               /**< The node is in the corosync ring. */
    const char *fault;     /**< Why the node is not in the corosync ring, or "". */
    bool has_met;          /**< Another member has been present since the agent's start. */
    unsigned away_seconds; /**< The setting away-alarm-delay. */
    /** The record of recent failures of the corosync ring, or NULL if the ring is stable. */
    const struct group_stability *unstable;
    struct group_seen_member members[GROUP_MEMBERS_MAX + 1];
    size_t count;
    bool too_few;      /**< Too few members answer for the group to commit (group_has_too_few()). */
    unsigned token_ms; /**< The failure-timeout in use. */
    const char *host_name; /**< NULL if it is not known. */
    bool has_twin;         /**< Another machine acts as this member. */
    /** This member's first address, if the node has none of the member's addresses. Else NULL. */
    const char *lost_address;
};

/** The kinds of conditions that group_judge() can report. */
extern const struct condition_table group_conditions;

/**
 * Assess the group's health, and add the resulting conditions to `judgement`. They are all at or
 * below GROUP_PATH.
 */
void group_judge(const struct group_observation *seen, struct judgement *judgement);

#endif
