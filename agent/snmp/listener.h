/*
 * Listeners: the sockets that managers ask at, opened and closed one by one. noria-snmp reads them;
 * connections by TCP are accepted here.
 *
 * Anybody can open connections, so that there are no more than a number: where that is reached, the
 * one that was silent longest makes room if it was for a while. On the SNMP thread.
 */
#ifndef NORIA_SNMP_LISTENER_H
#define NORIA_SNMP_LISTENER_H

#include <poll.h>

#include "agent/snmp/child.h"

/** The agent has other use for descriptors. */
#define SNMP_CONNECTIONS_MAX 100

/** An open address. */
struct snmp_listener {
    char *spec; /**< As in the settings. Owned. */
    int socket; /**< Owned. */
    int type;   /**< SOCK_DGRAM or SOCK_STREAM. */
    uint32_t number;
};

/** A connection that was accepted. */
struct snmp_connection {
    int socket; /**< Of which noria-snmp has a copy. Owned. */
    uint32_t number;
    uint32_t listener; /**< Its number. */
};

/** All open addresses; zero-initialise before use, but for child. */
struct snmp_listeners {
    struct snmp_child *child;
    size_t count;
    struct snmp_listener *open; /**< Owned. */
    size_t connection_count;
    struct snmp_connection connections[SNMP_CONNECTIONS_MAX];
    uint32_t last_number;
    bool said; /**< That there are too many connections. */
};

/** Close what settings do not have, with the connections that it has accepted. */
void snmp_listeners_close_others(struct snmp_listeners *listeners,
                                 const struct snmp_settings *settings);

/**
 * Open one address unless it is open.
 * @return FAILED with the path of its entry if it cannot be had.
 */
enum outcome snmp_listeners_open(struct snmp_listeners *listeners,
                                 const struct snmp_address *address, struct error *err);

/** Hand all to a new noria-snmp; connections have ended with that before. */
void snmp_listeners_introduce(struct snmp_listeners *listeners);

/** How many sockets to wait for. */
size_t snmp_listeners_poll_count(const struct snmp_listeners *listeners);

/** Write them. @param polled Room for as many. */
void snmp_listeners_poll(const struct snmp_listeners *listeners, struct pollfd *polled);

/** After poll(2), accept connections, and forget those that have ended. */
void snmp_listeners_look(struct snmp_listeners *listeners, const struct pollfd *polled);

/** Close all. */
void snmp_listeners_close(struct snmp_listeners *listeners);

#endif
