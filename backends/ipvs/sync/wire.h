/*
 * Writes datagrams for the kernel's backup sync daemon, in version 1 of the format of
 * net/netfilter/ipvs/ip_vs_sync.c. A daemon takes that version whatever its sync_version is. Pure
 * functions. Any thread.
 */
#ifndef NORIA_IPVS_SYNC_WIRE_H
#define NORIA_IPVS_SYNC_WIRE_H

#include "backends/ipvs/kernel/connection.h"

/** The size of the largest datagram that every backup daemon takes, whatever its max-length is. */
#define SYNC_DATAGRAM_SIZE 1024

/** The beginning of each datagram. */
struct sync_header {
    uint8_t reserved, sync_id;
    uint16_t size; /**< Of the whole datagram, in network order. */
    uint8_t count, version;
    uint16_t spare;
};

/** A datagram under construction. {0} is empty. */
struct sync_datagram {
    struct sync_header header;
    uint8_t entries[SYNC_DATAGRAM_SIZE - sizeof(struct sync_header)];
    size_t used; /**< The octets in `entries`. This field is not sent. */
};

/** What a datagram says of a connection besides its addresses. All is in host order. */
struct sync_entry {
    uint8_t protocol;
    bool opening; /**< The handshake is not complete. This field is not sent. */
    uint16_t state, real_port;
    uint32_t flags; /**< IP_VS_CONN_F_*. */
    uint32_t mark;
    uint32_t timeout; /**< In seconds. */
};

/** Return the header of a datagram of `size` octets with `count` connections. */
struct sync_header sync_make_header(uint8_t sync_id, uint8_t count, size_t size);

/**
 * Fill in what a line of the kernel's list says. The list has no forwarding method and no mark.
 * @return false if the format cannot carry the connection.
 */
bool sync_begin_entry(const struct ipvs_connection *connection, struct sync_entry *entry);

/** Append a connection. Return false if it does not fit. Each one fits an empty datagram. */
bool sync_append_entry(struct sync_datagram *datagram, const struct ipvs_connection *connection,
                       const struct sync_entry *entry);

#endif
