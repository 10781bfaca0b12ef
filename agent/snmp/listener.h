/*
 * The sockets on which managers send requests. They are opened and closed individually. noria-snmp
 * reads from them, but TCP connections are accepted here.
 *
 * Anybody can open connections, so their number is limited. At the limit, the connection that has
 * been idle longest is closed to make room, provided that it has been idle for a while. Call the
 * functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_LISTENER_H
#define NORIA_SNMP_LISTENER_H

#include <poll.h>

#include "agent/snmp/child.h"

/** The limit on TCP connections, which leaves descriptors for the rest of the agent. */
#define SNMP_CONNECTIONS_MAX 100

/** A listening socket. */
struct snmp_listener {
    char *spec; /**< The address as written in the settings. Owned. */
    int socket; /**< Owned. */
    int type;   /**< SOCK_DGRAM or SOCK_STREAM. */
    uint32_t number;
};

/** An accepted TCP connection. */
struct snmp_connection {
    int socket; /**< Owned. noria-snmp has a duplicate. */
    uint32_t number;
    uint32_t listener; /**< The `number` of the listener that accepted the connection. */
};

/** All listening sockets and their connections. Before use, set `child` and zero the rest. */
struct snmp_listeners {
    struct snmp_child *child;
    size_t count;
    struct snmp_listener *open; /**< Owned. */
    size_t connection_count;
    struct snmp_connection connections[SNMP_CONNECTIONS_MAX];
    uint32_t last_number;
    bool said; /**< "Too many connections" has already been logged. */
};

/**
 * Close the listeners that are not in the settings, with the connections that they have accepted.
 */
void snmp_listeners_close_others(struct snmp_listeners *listeners,
                                 const struct snmp_settings *settings);

/**
 * Start listening on an address, unless it is open already.
 * @return FAILED, with the path of the address's configuration entry, if it cannot be opened.
 */
enum outcome snmp_listeners_open(struct snmp_listeners *listeners,
                                 const struct snmp_address *address, struct error *err);

/**
 * Pass the listening sockets to a newly started noria-snmp process. TCP connections are not passed
 * on, because they ended when the previous process exited.
 */
void snmp_listeners_introduce(struct snmp_listeners *listeners);

/** Return the number of sockets to poll. */
size_t snmp_listeners_poll_count(const struct snmp_listeners *listeners);

/**
 * Fill `polled` with the sockets to poll. It must have room for snmp_listeners_poll_count()
 * entries.
 */
void snmp_listeners_poll(const struct snmp_listeners *listeners, struct pollfd *polled);

/** After poll(2), accept connections, and forget those that have ended. */
void snmp_listeners_look(struct snmp_listeners *listeners, const struct pollfd *polled);

/** Close all listeners and connections. */
void snmp_listeners_close(struct snmp_listeners *listeners);

#endif
