/*
 * ARP and IPv6 neighbour discovery on an Ethernet link: announces an IP address, or probes which
 * host has it (RFC 5227; RFC 4861, 7.2). No function here blocks. Core thread.
 */
#ifndef NORIA_NODE_NEIGHBOURS_H
#define NORIA_NODE_NEIGHBOURS_H

#include <ifaddrs.h>
#include <uv.h>

/** The ARP and ICMPv6 sockets of one network namespace. Each is opened on first use. */
struct neighbours {
    const char *path; /**< The network namespace's path, or NULL for the agent's own. Borrowed. */
    int fds[2];       /**< The ARP socket and the ICMPv6 socket. Each is -1 while not open. */
};

/** An IP address on a network interface. The pointers are borrowed. */
struct link_address {
    const char *interface; /**< NULL when neighbours_read() reports the address. */
    int family;
    const uint8_t *octets;
};

/**
 * Send a gratuitous ARP request, or an unsolicited neighbour advertisement. Return 0 or an errno
 * value.
 */
int neighbours_announce(struct neighbours *neighbours, struct link_address address);

/** Send an ARP probe, or a neighbour solicitation. Return 0 or an errno value. */
int neighbours_probe(struct neighbours *neighbours, struct link_address address);

/**
 * Read the pending ARP replies and neighbour advertisements.
 * @param heard Called for each of them with the neighbour's IP address and its MAC address (0 if
 *     unknown).
 */
void neighbours_read(struct neighbours *neighbours,
                     void (*heard)(void *arg, struct link_address address, uint64_t mac),
                     void *arg);

/**
 * Close the sockets. A helper thread does this, because closing a packet socket takes the kernel
 * milliseconds.
 */
void neighbours_close(struct neighbours *neighbours, uv_loop_t *loop);

/**
 * Return the MAC address in an entry from getifaddrs(3), or 0 if the entry has no Ethernet address.
 */
uint64_t neighbours_mac_of(const struct ifaddrs *entry);

#endif
