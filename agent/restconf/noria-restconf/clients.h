/*
 * Connections: how many there may be, and how long each may take.
 *
 * A stranger is a client that has not logged in. When all places are taken, the oldest stranger of
 * the address with the most strangers makes room. So slow and half-open clients keep nobody out.
 */
#ifndef NORIA_RESTCONF_CLIENTS_H
#define NORIA_RESTCONF_CLIENTS_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

#include "agent/restconf/noria-restconf/tls.h"

/** How long a connection may be silent, or wait for its next request. */
#define CLIENT_IDLE_SECONDS 60

/** How long an upload, the agent's work, and a download may each take. */
#define CLIENT_WORK_MS 600000

/** A connection. */
struct client {
    struct client *next;
    int socket; /**< The library's. */
    char host[INET6_ADDRSTRLEN];
    unsigned char bucket;      /**< A hash of the address. */
    struct identity *identity; /**< One reference. */
    int64_t login_deadline;    /**< By milliseconds_now(). */
    int64_t deadline;          /**< Holds in its place, unless the client is a stranger. */
    bool logged_in;
    bool waiting; /**< For the agent. */
    bool cut;
};

/** All connections. Zero-initialise it. */
struct clients {
    struct client *first;      /**< The newest. */
    unsigned count;            /**< Of those that are not cut. */
    unsigned most;             /**< How many there may be. */
    int64_t login_ms;          /**< How long a client may be a stranger. */
    struct identity *identity; /**< For new connections. One reference. */
};

/** Make room for one more. @return false: all places are taken by users. */
bool clients_make_room(struct clients *clients);

/** Note a new connection. @return To be ended with client_remove(); NULL for want of memory. */
struct client *client_add(struct clients *clients, int socket, const struct sockaddr *address);

/** Forget a connection that has ended. NULL is legal. */
void client_remove(struct clients *clients, struct client *client);

/** Cut the connections that are past their deadlines. */
void clients_cut_late(struct clients *clients);

#endif
