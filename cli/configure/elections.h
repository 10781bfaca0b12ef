/*
 * After a commit, warn of VRRP settings that are valid but have no effect, such as a weight that
 * cannot move the addresses. That depends on the settings of all members. Not thread-safe.
 */
#ifndef NORIA_CLI_ELECTIONS_H
#define NORIA_CLI_ELECTIONS_H

#include "cli/session.h"

/** Return whether the candidate changes a setting that elections_warn() looks at. */
bool elections_will_change(struct session *session);

/**
 * Print the warnings for the running configuration.
 * @param with_members Also ask the other present members for their settings and interfaces.
 */
void elections_warn(struct session *session, bool with_members);

#endif
