/*
 * What the list of connections says of the TCP handshakes with some real servers. The counters do
 * not tell a repeated SYN from a client's second packet, nor the protocol behind a firewall mark.
 *
 * Any thread but the core's.
 */
#ifndef NORIA_IPVS_HANDSHAKES_H
#define NORIA_IPVS_HANDSHAKES_H

#include <stdio.h>

#include "backends/ipvs/kernel/service.h"

/** The kernel takes longer for each further line, so only so many connections are read. */
#define IPVS_HANDSHAKES_MOST 20000

/** States of connections beyond their handshake, which differ in their time-outs. */
enum ipvs_phase { IPVS_PHASE_OPEN, IPVS_PHASE_CLOSED, IPVS_PHASE_RESET, IPVS_PHASES };

/** A destination of a service, and what was found of it. */
struct ipvs_handshakes {
    struct ipvs_service_id service;
    struct ipvs_destination_id destination;
    uint32_t half_open;
    /** The longest time left, in seconds from 1; 0: no connection. Each packet renews that time. */
    uint32_t expires[IPVS_PHASES];
};

/**
 * Count the connections of some destinations. The list shows no marks, so a service with a mark
 * gets all connections of its real server that belong to no service with their address and port.
 * @param list Of ipvs_connections_open().
 * @return Whether the whole list was read.
 */
bool ipvs_handshakes_count(FILE *list, const struct ipvs_table *held,
                           struct ipvs_handshakes *const *wanted, size_t count);

#endif
