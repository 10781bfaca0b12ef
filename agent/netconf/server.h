/*
 * The NETCONF server: sessions over SSH and over the local socket (libnetconf2).
 *
 * The server has its own threads: one that accepts connections, one for each connection, and one
 * for each session. All calls of libnetconf2 and libssh are in this folder.
 */
#ifndef NORIA_NETCONF_SERVER_H
#define NORIA_NETCONF_SERVER_H

#include "agent/core/agent.h"

/** The limits. The server counts how often clients hit each one. */
enum limit {
    LIMIT_CONNECTIONS,
    LIMIT_LOGINS,
    LIMIT_SESSIONS,
    LIMIT_USER_SESSIONS,
    LIMIT_LOGIN_ATTEMPTS,
    LIMIT_LOGIN_TIME,
    LIMIT_HELLO_TIME,
    LIMIT_IDLE_TIME,
    LIMIT_MESSAGE,
    LIMITS
};

/** The backend that applies /noria-agent:netconf-server: addresses and time-outs of the server. */
extern const struct backend_ops netconf_server_backend;

/**
 * Start the server: generate the host key if there is none, open the local socket and the
 * configured addresses, and start the threads. An address that cannot be bound is not an error: the
 * backend's status reports it, and it is retried. Core thread.
 */
enum outcome netconf_server_start(struct agent *agent, struct error *err);

/**
 * Close all sessions, stop the threads and free everything. Call it on the core thread, after that
 * thread has stopped accepting calls.
 *
 * A session that stays busy for more than five seconds is abandoned. agent->netconf then stays set,
 * and what the session's thread uses (schema, transactions, candidate, locks) must not be freed.
 */
void netconf_server_stop(struct agent *agent);

/** Count that a client of RESTCONF, which has the same limits, has hit one. Any thread. */
void netconf_server_count_limit(struct agent *agent, enum limit limit);

#endif
