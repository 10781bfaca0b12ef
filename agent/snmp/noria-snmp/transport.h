/*
 * Transports of Net-SNMP over sockets that the agent has opened.
 */
#ifndef NORIA_SNMP_CHILD_TRANSPORT_H
#define NORIA_SNMP_CHILD_TRANSPORT_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>
#include <netinet/in.h>
#include <stdbool.h>

/** An address of IPv4 or IPv6. */
union transport_address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/**
 * Where a message came from, and to which address; Net-SNMP keeps it with each request, and the
 * answer leaves from there.
 */
struct transport_ends {
    union transport_address peer;
    union {
        struct in_pktinfo v4;
        struct in6_pktinfo v6;
    } own;
};

/** A message by UDP. */
struct transport_datagram {
    struct transport_ends ends;
    size_t length;
    unsigned char octets[UINT16_MAX];
};

/**
 * Make a transport.
 * @param socket Taken, also on failure.
 * @param to Where all that has come from nowhere is sent; NULL: there is no such thing.
 * @return Net-SNMP's to close, with its session; NULL for want of memory, or if it is no socket of
 *         UDP or TCP.
 */
netsnmp_transport *transport_new(int socket, const union transport_address *to);

/** Whether the next read is to wait some milliseconds for what comes; of datagrams alone. */
void transport_wait(netsnmp_transport *transport, bool waits);

/** Read a datagram past Net-SNMP. Not for TCP. @return false if none has come. */
bool transport_receive(netsnmp_transport *transport, struct transport_datagram *datagram);

/** Have Net-SNMP's next read get that datagram. It is borrowed until then; NULL takes it back. */
void transport_put_back(netsnmp_transport *transport, const struct transport_datagram *datagram);

/**
 * What is sent here is sent again until it is answered: so what the network does not take, as
 * without a route, is lost as on the way, and no failure.
 */
void transport_set_resends(netsnmp_transport *transport);

/**
 * Whether a manager has yet to take answers. Nothing is to be read of it meanwhile.
 * @return Milliseconds until transport_resume() is due, if there is no room before; -1: it has
 *         taken all.
 */
int transport_unsent(const netsnmp_transport *transport);

/**
 * Send what a manager has not taken; one that takes nothing for too long is cut.
 * @return Whether nothing is left.
 */
bool transport_resume(netsnmp_transport *transport);

#endif
