/*
 * Open the transport to an agent: its local socket, or a child process "ssh -s HOST netconf".
 */
#ifndef NORIA_CLIENT_REACH_H
#define NORIA_CLIENT_REACH_H

#include <sys/types.h>

#include "base/outcome.h"

/** A connection to an agent. Zero-initialise it, and close it with reach_end(). */
struct reach {
    int in, out; /**< Separate descriptors, even if both refer to the same socket. */
    pid_t child; /**< The ssh process that carries the connection, or 0 if there is none. */
};

/**
 * Connect to the local agent's socket for root. If access is denied, use the socket for ordinary
 * system users in the same folder. The error says what is missing: a running agent, or permission.
 * @param path The socket for root. NULL means the default path.
 */
enum outcome reach_local(const char *path, struct reach *reach, struct error *err);

/**
 * Start ssh(1) to connect to the agent on another host.
 * @param host "[USER@]HOST[:PORT]". An IPv6 address with a port must be in brackets.
 */
enum outcome reach_host(const char *host, struct reach *reach, struct error *err);

/** Close the descriptors and wait for the child. */
void reach_end(struct reach *reach);

#endif
