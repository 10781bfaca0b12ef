/*
 * noria --subsystem: the subsystem 'netconf' of the system's sshd.
 */
#ifndef NORIA_CLIENT_SUBSYSTEM_H
#define NORIA_CLIENT_SUBSYSTEM_H

#include "cli/command.h"

/**
 * Carry bytes between standard input and output and the agent, until the agent ends the session.
 * Without a session, a line of standard output says why.
 * @param socket As of reach_local().
 */
enum status subsystem_run(const char *socket);

#endif
