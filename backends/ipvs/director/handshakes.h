/*
 * Finds out from the kernel's connection list whether the TCP handshakes with certain real servers
 * complete. The IPVS counters are not enough: they cannot distinguish a repeated SYN from a
 * client's second packet, and do not show the protocol of a service that is defined by a firewall
 * mark.
 *
 * Any thread except the core thread.
 */
#ifndef NORIA_IPVS_HANDSHAKES_H
#define NORIA_IPVS_HANDSHAKES_H

#include <stdio.h>

#include "backends/ipvs/kernel/service.h"

/**
 * The maximum number of connections to read from the kernel's list. The kernel takes longer for
 * each further line.
 */
#define IPVS_HANDSHAKES_MOST 20000

/** The seconds by which two readings of the same expiry time may differ. */
#define IPVS_EXPIRY_ROUNDING 2

/** The states of a connection after its handshake. Each has a different timeout. */
enum ipvs_phase { IPVS_PHASE_OPEN, IPVS_PHASE_CLOSED, IPVS_PHASE_RESET, IPVS_PHASES };

/** A destination of a service, and what the connection list shows about it. */
struct ipvs_handshakes {
    struct ipvs_service_id service;
    struct ipvs_destination_id destination;
    uint32_t half_open;
    uint32_t half_closed, closing; /**< See struct drain_count. */
    uint32_t begun; /**< The half-open connections that the last reading did not have. */
    uint32_t
        repeated; /**< The half-open connections that had a packet since they were first seen. */
    uint32_t completed; /**< The connections whose handshake has ended since the last reading. */
    /**
     * For each phase, the longest remaining time of any connection until it expires, in seconds
     * plus 1. 0 means that no connection is in the phase. Each packet restarts its connection's
     * timer.
     */
    uint32_t expires[IPVS_PHASES];
};

/** The connections that one reading of the list has counted. {0} is empty. */
struct ipvs_sightings {
    struct ipvs_sighting *list; /**< Sorted. The owner frees it with free(). */
    size_t count, room;
};

/**
 * Count the connections of the given real servers. The kernel's list shows no firewall marks. A
 * service with a mark is therefore credited with all connections to its real server that match no
 * other service by address and port.
 * @param list The stream from ipvs_connections_open().
 * @param before What the last reading has seen.
 * @param[out] seen Gets what this reading sees. It must be empty.
 * @return Whether the whole list was read.
 */
bool ipvs_handshakes_count(FILE *list, const struct ipvs_table *held,
                           struct ipvs_handshakes *const *wanted, size_t count,
                           const struct ipvs_sightings *before, struct ipvs_sightings *seen);

#endif
