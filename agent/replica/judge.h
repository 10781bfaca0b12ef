/*
 * The judge of the members' common configuration: conflicts, held members, and whether commits are
 * possible. agent/group/judge.c has the conditions of each member. Pure; any thread.
 */
#ifndef NORIA_REPLICA_JUDGE_H
#define NORIA_REPLICA_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/replica/protocol/protocol.h"

/** What the protocol knows. All is borrowed. */
struct replica_observation {
    size_t members, side; /**< How many there are, and how many would take part in a commit. */
    bool needs_all;       /**< commit-needs is 'all'. */
    const char *held;     /**< A member that is held, or NULL. */
    const char *held_reason;
    const char *ahead; /**< A member whose commits the held one lacks, or NULL. */
    bool ahead_can_sync;
    struct open_conflicts open;
};

/** The kinds of conditions. */
extern const struct condition_table replica_conditions;

/** Whether enough members would take part in a commit. */
bool replica_is_writable(const struct replica_observation *seen);

/** Judge. The scope is the container group-sync. */
void replica_judge(const struct replica_observation *seen, struct judgement *judgement);

#endif
