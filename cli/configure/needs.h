/*
 * After a commit or a join, say what the members and the real servers still need, with the commands
 * to run. An ordinary commit asks the agent for nothing more. Not thread-safe.
 */
#ifndef NORIA_CLI_NEEDS_H
#define NORIA_CLI_NEEDS_H

#include "cli/session.h"

/** The forwarding methods that this node's IPVS table uses. */
struct needs_methods {
    bool nat, dr;
    bool unknown; /**< The table is large, or the agent is on another node. */
};

/** Read the methods before the change. */
struct needs_methods needs_read_methods(struct session *session);

/** Print what each present member needs, such as IP forwarding. */
void needs_tell_members(struct session *session);

/** After a commit, print what is needed for each method that the table has begun to use. */
void needs_tell(struct session *session, struct needs_methods before);

#endif
