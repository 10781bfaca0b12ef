/*
 * Says which open connections a planned move of VRRP addresses does not keep. Not thread-safe.
 */
#ifndef NORIA_CLIENT_LOSSES_H
#define NORIA_CLIENT_LOSSES_H

#include "cli/command.h"

/**
 * Print a note if the session's node is master for a virtual server with open connections that
 * another director could not continue. Nothing is printed if the state cannot be read.
 * @param instance The name of the VRRP instance that moves. NULL means all instances.
 */
void losses_tell(struct session *session, const char *instance);

#endif
