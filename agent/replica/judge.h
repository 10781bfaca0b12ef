/*
 * Derives conditions from the state of the shared configuration: conflicts, held members (which
 * refuse the group's commits), and whether commits are possible. agent/group/judge.c has the
 * conditions of each member. The judge is pure. Any thread.
 */
#ifndef NORIA_REPLICA_JUDGE_H
#define NORIA_REPLICA_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/replica/protocol/protocol.h"

/** The protocol's state, as input for the judge. All pointers are borrowed. */
struct replica_observation {
    /** The number of members, and how many of them would take part in a commit. */
    size_t members, side;
    bool needs_all;   /**< commit-needs is 'all'. */
    const char *held; /**< The name of a held member, which refuses the group's commits, or NULL. */
    const char *held_reason;
    const char *ahead; /**< A member whose commits the held one lacks, or NULL. */
    bool ahead_can_sync;
    struct open_conflicts open;
};

/** The kinds of conditions. */
extern const struct condition_table replica_conditions;

/** Whether enough members would take part in a commit. */
bool replica_is_writable(const struct replica_observation *seen);

/** Add the conditions that follow from the observation. They belong to the container group-sync. */
void replica_judge(const struct replica_observation *seen, struct judgement *judgement);

#endif
