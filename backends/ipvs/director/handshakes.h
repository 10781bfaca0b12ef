/*
 * Finds out from the kernel's connection list how the TCP handshakes with some real servers go. The
 * counters are not enough: they cannot distinguish a repeated SYN from a client's second packet,
 * and do not show the protocol behind a firewall mark.
 *
 * Any thread except the core thread.
 */
#ifndef NORIA_IPVS_HANDSHAKES_H
#define NORIA_IPVS_HANDSHAKES_H

#include <stdio.h>

#include "backends/ipvs/kernel/service.h"

/** The most connections that are read, since the kernel takes longer for each further line. */
#define IPVS_HANDSHAKES_MOST 20000

/** The states of a connection after its handshake. Each has a different timeout. */
enum ipvs_phase { IPVS_PHASE_OPEN, IPVS_PHASE_CLOSED, IPVS_PHASE_RESET, IPVS_PHASES };

/** A destination of a service, and what the connection list shows about it. */
struct ipvs_handshakes {
    struct ipvs_service_id service;
    struct ipvs_destination_id destination;
    uint32_t half_open;
    /**
     * For each phase, the longest time until a connection expires, in seconds plus 1. 0 means no
     * connection. Each packet renews its connection's time.
     */
    uint32_t expires[IPVS_PHASES];
};

/**
 * Count the connections of some destinations. The list shows no firewall marks, so a service with a
 * mark gets all connections of its real server that match no other service by address and port.
 * @param list The stream from ipvs_connections_open().
 * @return Whether the whole list was read.
 */
bool ipvs_handshakes_count(FILE *list, const struct ipvs_table *held,
                           struct ipvs_handshakes *const *wanted, size_t count);

#endif
