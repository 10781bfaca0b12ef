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

/** An address on a link. All is borrowed. */
struct link_address {
    const char *interface; /**< NULL in an answer. */
    int family;
    const uint8_t *octets;
};

/** Send a gratuitous ARP request, or an unsolicited neighbour advertisement. @return An errno. */
int neighbours_announce(struct neighbours *neighbours, struct link_address address);

/** Send an ARP probe, or a neighbour solicitation. @return An errno. */
int neighbours_probe(struct neighbours *neighbours, struct link_address address);

/**
 * Read what has come.
 * @param heard Gets an address that a neighbour has, and that one's MAC address, or 0.
 */
void neighbours_read(struct neighbours *neighbours,
                     void (*heard)(void *arg, struct link_address address, uint64_t mac),
                     void *arg);

/** Close the sockets, on a helper thread: the kernel takes milliseconds for a packet socket. */
void neighbours_close(struct neighbours *neighbours, uv_loop_t *loop);

/** The MAC address in an entry of getifaddrs(3); 0: the entry is no Ethernet link's. */
uint64_t neighbours_mac_of(const struct ifaddrs *entry);

#endif
