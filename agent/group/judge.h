/*
 * The judge of the ring and its members. A member is well while it is present, has been heard
 * lately, and has the same shared configuration as the others. Pure; any thread.
 */
#ifndef NORIA_GROUP_JUDGE_H
#define NORIA_GROUP_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/group/internal.h"

/** The key of a summary that has the bound addresses which a member holds on shared links. */
#define GROUP_ADDRESSES "addresses"

/** What is known of a member. */
struct group_seen_member {
    const struct group_peer *peer;
    json_t *summary;       /**< NULL: there is none, or it is too old. */
    unsigned away_seconds; /**< For how long it has not been in the ring. */
};

/** What is known of the group. All is borrowed. */
struct group_observation {
    const struct schema *schema;
    const struct snapshot *running;
    const struct membership *membership;
    bool up;               /**< The node is in the ring. */
    const char *fault;     /**< Why it is not, or "". */
    bool has_met;          /**< Another member has been present since the agent's start. */
    unsigned away_seconds; /**< away-alarm-delay. */
    const struct group_stability *unstable; /**< NULL: the ring is stable. */
    struct group_seen_member members[GROUP_MEMBERS_MAX + 1];
    size_t count;
    bool too_few;          /**< See group_has_too_few(). */
    unsigned token_ms;     /**< The failure-timeout in use. */
    const char *host_name; /**< NULL: it is not known. */
    bool has_twin;         /**< See group_has_twin(). */
};

/** The kinds of conditions. */
extern const struct condition_table group_conditions;

/** Judge the group. The scope is GROUP_PATH. */
void group_judge(const struct group_observation *seen, struct judgement *judgement);

#endif
