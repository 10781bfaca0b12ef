/*
 * The running RESTCONF server: the child process noria-restconf, a thread that receives its
 * messages, and a thread for each request.
 *
 * A request that waits for a commit or an operation therefore delays no other request. Call the
 * functions on the core thread.
 */
#ifndef NORIA_RESTCONF_SERVER_H
#define NORIA_RESTCONF_SERVER_H

#include "agent/core/agent.h"

/** A running RESTCONF server. */
struct restconf_server;

/** The settings with which the server accepts new clients. */
struct restconf_terms {
    /**
     * The listening socket, or -1 to accept no new clients. The server borrows it until the next
     * restconf_server_set_terms().
     */
    int socket;
    /** The descriptor of the certificate file from identity_read(). Borrowed like `socket`. */
    int identity;
    unsigned connections, login_seconds;
};

/**
 * Start noria-restconf and the thread that receives its messages.
 * @return NULL with errno set on failure.
 */
struct restconf_server *restconf_server_new(struct agent *agent);

/** Apply new settings to the server. They stay in force when noria-restconf restarts. */
void restconf_server_set_terms(struct restconf_server *server, const struct restconf_terms *terms);

/**
 * Send the settings to noria-restconf if an earlier attempt found its socket full. Call it every
 * few seconds.
 */
void restconf_server_catch_up(struct restconf_server *server);

/** Return a static sentence that says why clients are not served, or NULL if they are. */
const char *restconf_server_fault(const struct restconf_server *server);

/**
 * Stop and free the server unless a request is in progress.
 * @return Whether the server was stopped.
 */
bool restconf_server_end_if_idle(struct restconf_server *server);

/**
 * Stop and free the server, after waiting a few seconds for its requests to finish. Call it when
 * the core runs no more transactions.
 * @return false if a request is still running. The caller must then not free the agent's data.
 */
bool restconf_server_end(struct restconf_server *server);

#endif
