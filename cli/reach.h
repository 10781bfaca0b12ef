/*
 * The way to an agent: its local socket, or a child "ssh -s HOST netconf".
 */
#ifndef NORIA_CLIENT_REACH_H
#define NORIA_CLIENT_REACH_H

#include <sys/types.h>

#include "base/outcome.h"

/** Two descriptors to an agent; zero-initialise it, and end it with reach_end(). */
struct reach {
    int in, out; /**< Two, also of one socket. */
    pid_t child; /**< The ssh that is between; 0: none. */
};

/**
 * Connect to root's socket, or else to that of the system's users beside it. The error says what is
 * missing: an agent, rights.
 * @param path NULL: the usual one.
 */
enum outcome reach_local(const char *path, struct reach *reach, struct error *err);

/** Start ssh(1). @param host "[USER@]HOST[:PORT]"; an IPv6 address with a port is in brackets. */
enum outcome reach_host(const char *host, struct reach *reach, struct error *err);

/** Close the descriptors and wait for the child. */
void reach_end(struct reach *reach);

#endif
