/*
 * The replica is this member's copy of a device group's configuration (README.md).
 *
 * This code passes each commit that changes shared configuration through the replication protocol,
 * runs the commits of other members as local transactions, and fetches commits that this member has
 * missed. Without a group it does nothing. Core thread.
 */
#ifndef NORIA_REPLICA_REPLICA_H
#define NORIA_REPLICA_REPLICA_H

#include "agent/core/agent.h"

/** The backend that replicates the configuration. It starts after the group's backend. */
extern const struct backend_ops replica_backend;

/**
 * Load the version log from the journal, and set agent->replica and agent->running. Call it before
 * the backends start.
 */
enum outcome replica_load(struct agent *agent, struct error *err);

/** Free the replica, which may be NULL. Call it after the event loop has ended. */
void replica_free(struct replica *replica);

/** Whether no replicated commit or membership change is running or queued on this member. */
bool replica_is_idle(const struct replica *replica);

/**
 * Whether the last commit in a loaded journal is the confirmation of a group-wide confirmed commit.
 * Any thread.
 */
bool replica_has_confirmed(struct journal *journal);

/**
 * If the node is a member of a group, replace the replicated entries of the snapshot *other with
 * those of `running`. The local entries of *other stay. Any thread.
 * @param[in,out] other Replaced by the result. The caller holds one reference to it.
 */
enum outcome replica_keep_shared(const struct schema *schema, struct journal *journal,
                                 const struct snapshot *running, struct snapshot **other,
                                 struct error *err);

#endif
