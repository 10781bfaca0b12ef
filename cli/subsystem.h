/*
 * noria --subsystem: act as the 'netconf' subsystem of the system's sshd, and relay the session to
 * the local agent.
 */
#ifndef NORIA_CLIENT_SUBSYSTEM_H
#define NORIA_CLIENT_SUBSYSTEM_H

#include "cli/command.h"

/**
 * Relay bytes between standard input and output and the agent, until the agent closes the session.
 * If no session can be opened, print one line with the reason on standard output.
 * @param socket The agent's socket, as for reach_local().
 */
enum status subsystem_run(const char *socket);

#endif
