/*
 * The server at work: noria-restconf, a thread that hears it, and a thread for each request.
 *
 * So a request that waits, for a commit or an operation, delays no other. The functions are for the
 * core thread.
 */
#ifndef NORIA_RESTCONF_SERVER_H
#define NORIA_RESTCONF_SERVER_H

#include "agent/core/agent.h"

/** A server. */
struct restconf_server;

/** How new clients are served. */
struct restconf_terms {
    int socket;   /**< It listens; -1: there are no new clients. Borrowed until the next terms. */
    int identity; /**< Of identity_read(). Likewise. */
    unsigned connections, login_seconds;
};

/** Start the child and the thread. @return NULL with errno. */
struct restconf_server *restconf_server_new(struct agent *agent);

/** Serve by some terms from now on, also after a restart of the child. */
void restconf_server_set_terms(struct restconf_server *server, const struct restconf_terms *terms);

/** Tell the child what its full socket has not taken. To be called every few seconds. */
void restconf_server_catch_up(struct restconf_server *server);

/** Why no client is served. @return A static sentence; NULL: they are. */
const char *restconf_server_fault(const struct restconf_server *server);

/** End and free a server unless a request is at work. @return Whether it was ended. */
bool restconf_server_end_if_idle(struct restconf_server *server);

/**
 * End a server when the core runs no more transactions, and wait some seconds for its requests.
 * @return false: a request still runs, so the caller must not free the agent's data.
 */
bool restconf_server_end(struct restconf_server *server);

#endif
