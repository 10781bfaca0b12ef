/*
 * The replica: this member's copy of a device group's configuration (README.md).
 *
 * It takes each commit that touches shared entries through the protocol, runs the commits of other
 * members as transactions, and catches up. Without a group it does nothing. Core thread.
 */
#ifndef NORIA_REPLICA_REPLICA_H
#define NORIA_REPLICA_REPLICA_H

#include "agent/core/agent.h"

/** Its part of the agent, which starts after that of the group. */
extern const struct backend_ops replica_backend;

/** Read the log from the journal; set agent->replica and agent->running. Before backends start. */
enum outcome replica_load(struct agent *agent, struct error *err);

/** Free it, when the loop has run out; NULL is legal. */
void replica_free(struct replica *replica);

/** Whether no commit is on its way through the group. */
bool replica_is_idle(const struct replica *replica);

/** Whether the last commit of a journal that was loaded is a group's confirmation. Any thread. */
bool replica_has_confirmed(struct journal *journal);

/**
 * On a member of a group, put the shared entries of running in place of those of another snapshot.
 * @param[in,out] other One reference. Any thread.
 */
enum outcome replica_keep_shared(const struct schema *schema, struct journal *journal,
                                 const struct snapshot *running, struct snapshot **other,
                                 struct error *err);

#endif
