/*
 * Speaks to the neighbours on an Ethernet link about an address: announces it, or asks who has it
 * (RFC 5227; RFC 4861, 7.2). Nothing here waits. Core thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_NEIGHBOURS_H
#define NORIA_IPVS_ADDRESSES_NEIGHBOURS_H

#include <uv.h>

#include "backends/ipvs/kernel/rtnetlink.h"

/** The sockets of one network namespace, which are opened when they are needed. */
struct ipvs_neighbours {
    const char *path; /**< Of the namespace; NULL: the agent's own. Borrowed. */
    int fds[2];       /**< For ARP and for ICMPv6, or -1. */
};

/** Send a gratuitous ARP request, or an unsolicited neighbour advertisement. @return An errno. */
int ipvs_neighbours_announce(struct ipvs_neighbours *neighbours,
                             const struct ipvs_address *address);

/** Send an ARP probe, or a neighbour solicitation. @return An errno. */
int ipvs_neighbours_probe(struct ipvs_neighbours *neighbours, const struct ipvs_address *address);

/** Read what has come. @param heard Gets family and octets of an address that a neighbour has. */
void ipvs_neighbours_read(struct ipvs_neighbours *neighbours,
                          void (*heard)(void *arg, const struct ipvs_address *address), void *arg);

/** Close the sockets, on a helper thread: the kernel takes milliseconds for a packet socket. */
void ipvs_neighbours_close(struct ipvs_neighbours *neighbours, uv_loop_t *loop);

#endif
