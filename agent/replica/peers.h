/*
 * What a backend may ask about the other members of a device group.
 * Core thread.
 */
#ifndef NORIA_REPLICA_PEERS_H
#define NORIA_REPLICA_PEERS_H

#include "agent/core/agent.h"

/** Whether the node is a member of a device group. Any thread. */
bool replica_in_group(const struct agent *agent);

/**
 * Whether the agent has just started, and may lack commits of the group. That ends when it has
 * caught up, and after ten seconds whatever happens to the ring.
 */
bool replica_may_be_stale(const struct agent *agent);

/** Whether the transaction is a catch-up or a merge: other members have had its changes. */
bool replica_catches_up(const struct agent *agent);

/**
 * Whether a node is a member that gets the transaction, too, or has had its changes. For one that
 * does not go through the group, such as a validation: whether the member is present.
 */
bool replica_reaches(const struct agent *agent, const char *node);

/** Whether the group has given the transaction up, so that a step need not wait any longer. */
bool replica_has_given_up(const struct agent *agent);

/**
 * The running datastore that the transaction leads to, with all members' values and entries.
 * @return Borrowed for the step; NULL if the transaction does not go through the group.
 */
const struct snapshot *replica_target(const struct agent *agent);

#endif
