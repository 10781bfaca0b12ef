/*
 * Addresses of interfaces, over a route netlink socket of a network namespace (rtnetlink(7)).
 *
 * A socket is used by one thread at a time. Errors are errnos: 0 is success.
 */
#ifndef NORIA_IPVS_RTNETLINK_H
#define NORIA_IPVS_RTNETLINK_H

#include <net/if.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct nl_msg;
struct nlmsghdr;

/**
 * What marks an address as this agent's (IFA_PROTO, Linux 5.18): the kernel keeps it with the
 * address, so it outlives the agent and ends with the address. Older kernels keep no such mark;
 * there, addresses that an agent has left behind are taken for someone else's.
 */
#define IPVS_ADDRESS_PROTOCOL 0x6e

/** An address of an interface. */
struct ipvs_address {
    char interface[IF_NAMESIZE];
    char label[IF_NAMESIZE]; /**< IPv4 alone; "" is none of its own. */
    uint16_t family;
    uint8_t address[16]; /**< IPv4 in the first 4 octets. */
    uint8_t prefix_length;
    uint8_t scope; /**< RT_SCOPE_*. */
    bool no_prefix_route;
    bool ours;   /**< Only of what is held, as the next one: it has our mark. */
    bool source; /**< The node's own traffic may start from it: not secondary, not deprecated. */
};

/** Addresses; {0} is none. */
struct ipvs_addresses {
    struct ipvs_address *list; /**< Owned. */
    size_t count;
    size_t room;
};

/**
 * Open a socket.
 * @param path Of the namespace, as in namespace.h.
 * @param groups RTMGRP_*: of what the socket tells, for a monitor, which never blocks; 0: none.
 * @param[out] fd To be closed.
 */
int ipvs_route_open(const char *path, unsigned groups, int *fd);

/** Read what a monitor has told, and forget it. @return Whether there was anything. */
bool ipvs_route_drain(int fd);

/**
 * Read all addresses (RTM_GETADDR), as they are at one moment.
 * @param[out] addresses Set to them unless it fails; its list is to be freed.
 * @return EINTR: they change all the time.
 */
int ipvs_route_addresses(int fd, struct ipvs_addresses *addresses);

/** Takes one message of an answer. @return 0, or an errno: then no further one is given. */
typedef int (*ipvs_route_take)(int fd, const struct nlmsghdr *msg, void *data);

/**
 * Send a request, and take what comes until its end or its acknowledgement.
 * @param msg Freed; NULL gives ENOMEM.
 * @param take May be NULL. After its E2BIG the rest is not read, and the socket has to be closed.
 */
int ipvs_route_ask(int fd, struct nl_msg *msg, ipvs_route_take take, void *data);

/**
 * Put an address on its interface (RTM_NEWADDR). One of IPv6 is deprecated, so that it is not the
 * source of the node's own traffic (RFC 6724, 5).
 * @return ENODEV: there is no such interface.
 */
int ipvs_route_add(int fd, const struct ipvs_address *address);

/** Deprecate an IPv6 address that is on its interface. */
int ipvs_route_deprecate(int fd, const struct ipvs_address *address);

/**
 * Take an address away (RTM_DELADDR), and no other one of its subnet; one that is not there is no
 * error.
 * @param path Of the namespace, as of ipvs_route_open().
 */
int ipvs_route_delete(int fd, const char *path, const struct ipvs_address *address);

/** The request that takes an address away. @return For nlmsg_free(); NULL for want of memory. */
struct nl_msg *ipvs_address_deletion(int fd, const struct ipvs_address *address);

/** The flags of an interface, IFF_*. @return -1: there is none. */
int ipvs_interface_flags(int fd, const char *interface);

/**
 * The number of an interface, which another one of the same name does not have. Any socket will do;
 * its namespace counts. @return 0: there is none.
 */
int ipvs_interface_index(int fd, const char *interface);

#endif
