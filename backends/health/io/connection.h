/*
 * Cheap connections for plain TCP and HTTP checks, which connect thousands of times a second.
 *
 * Sockets are reused. connect(2) with AF_UNSPEC resets a socket's connection, so that it can
 * connect again. The socket also stays registered with epoll, in edge-triggered mode (EPOLLET). A
 * connection therefore costs three system calls, plus a share of the calls that serve many
 * connections at once. Creating, watching and closing a socket each time would cost five. Core
 * thread.
 */
#ifndef NORIA_HEALTH_CONNECTION_H
#define NORIA_HEALTH_CONNECTION_H

#include "backends/health/io/check.h"

struct connections;

/**
 * Called when the connection is established, and on each later event.
 * @param events The epoll events, such as EPOLLIN.
 */
typedef void connection_ready(struct check_job *job, uint32_t events);

/** Create the pool of reusable sockets. */
struct connections *connections_new(struct health_poller *poller);

/** Free the pool of sockets. No connection may be open. */
void connections_free(struct connections *connections);

/**
 * Connect to the job's target. job->state must begin with a pointer, which this module uses for the
 * connection. If connecting fails, the run is ended, at once or later, and `ready` is not called.
 */
void connection_open(struct connections *connections, struct check_job *job,
                     connection_ready *ready);

/** Return the job's socket. It is edge-triggered, so read and write it until EAGAIN. */
int connection_socket(const struct check_job *job);

/** Have the `ready` callback called once more, without a new event. Return 0 or an errno. */
int connection_again(const struct check_job *job);

/** End the job's connection. Call it when the run ends, is cancelled, or connects again. */
void connection_end(struct check_job *job);

#endif
