/*
 * Speaks to the neighbours on an Ethernet link about an address: announces it, or asks who has it
 * (RFC 5227; RFC 4861, 7.2). Nothing here waits. Core thread.
 */
#ifndef NORIA_NODE_NEIGHBOURS_H
#define NORIA_NODE_NEIGHBOURS_H

#include <ifaddrs.h>
#include <uv.h>

/** The sockets of one network namespace, which are opened when they are needed. */
struct neighbours {
    const char *path; /**< Of the namespace; NULL: the agent's own. Borrowed. */
    int fds[2];       /**< For ARP and for ICMPv6, or -1. */
};

/** An IP address on a network interface. The pointers are borrowed. */
struct link_address {
    const char *interface; /**< NULL when neighbours_read() reports the address. */
    int family;
    const uint8_t *octets;
};

/** Send a gratuitous ARP request, or an unsolicited neighbour advertisement. @return An errno. */
int neighbours_announce(struct neighbours *neighbours, struct link_address address);

/** Send an ARP probe, or a neighbour solicitation. @return An errno. */
int neighbours_probe(struct neighbours *neighbours, struct link_address address);

/**
 * Read the pending ARP replies and neighbour advertisements.
 * @param heard Called for each of them with the neighbour's IP address and its MAC address (0 if
 *     unknown).
 */
void neighbours_read(struct neighbours *neighbours,
                     void (*heard)(void *arg, struct link_address address, uint64_t mac),
                     void *arg);

/** Close the sockets, on a helper thread: the kernel takes milliseconds for a packet socket. */
void neighbours_close(struct neighbours *neighbours, uv_loop_t *loop);

/**
 * Return the MAC address in an entry from getifaddrs(3), or 0 if the entry has no Ethernet address.
 */
uint64_t neighbours_mac_of(const struct ifaddrs *entry);

#endif
