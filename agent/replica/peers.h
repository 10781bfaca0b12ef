/*
 * Queries with which a backend learns about the other members of a device group. Core thread.
 */
#ifndef NORIA_REPLICA_PEERS_H
#define NORIA_REPLICA_PEERS_H

#include "agent/core/agent.h"

/** Whether the node is a member of a device group. Any thread. */
bool replica_in_group(const struct agent *agent);

/**
 * Whether the agent has just started and may still lack commits of the group. This ends when it has
 * caught up, and at the latest after ten seconds.
 */
bool replica_may_be_stale(const struct agent *agent);

/**
 * Whether the current transaction is a catch-up or a merge, so other members already have its
 * changes.
 */
bool replica_catches_up(const struct agent *agent);

/**
 * Whether a node is a member that also gets the current transaction, or already has its changes.
 * For a transaction that does not go through the group, such as a validation, return whether the
 * member is present.
 */
bool replica_reaches(const struct agent *agent, const char *node);

/**
 * Whether the group has abandoned the current transaction, so that a step need not wait any longer.
 */
bool replica_has_given_up(const struct agent *agent);

/**
 * Return the running datastore that the current transaction leads to, with all members' values and
 * entries. It is borrowed for the step. Return NULL if the transaction does not go through the
 * group.
 */
const struct snapshot *replica_target(const struct agent *agent);

#endif
