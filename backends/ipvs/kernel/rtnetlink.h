/*
 * Reads and changes the addresses of interfaces, over a route netlink socket of a network namespace
 * (rtnetlink(7)).
 *
 * Only one thread may use a socket at a time. Errors are returned as errnos, and 0 is success.
 */
#ifndef NORIA_IPVS_RTNETLINK_H
#define NORIA_IPVS_RTNETLINK_H

#include <net/if.h>
#include <stddef.h>
#include <stdint.h>

struct nl_msg;
struct nlmsghdr;

/**
 * The value that marks an address as the agent's (IFA_PROTO, Linux 5.18). The kernel stores it with
 * the address, so it outlives the agent and disappears with the address. Older kernels do not store
 * it, so there the addresses that an earlier agent has left count as somebody else's.
 */
#define IPVS_ADDRESS_PROTOCOL 0x6e

/** An address of an interface. */
struct ipvs_address {
    char interface[IF_NAMESIZE];
    char label[IF_NAMESIZE]; /**< Only for IPv4. "" means no separate label. */
    uint16_t family;
    uint8_t address[16]; /**< An IPv4 address uses the first 4 bytes. */
    uint8_t prefix_length;
    uint8_t scope; /**< RT_SCOPE_*. */
    bool no_prefix_route;
    /**
     * The address is marked as the agent's (IPVS_ADDRESS_PROTOCOL). This field and `source` are set
     * only in addresses that were read from the kernel.
     */
    bool ours;
    /**
     * The address can be the source of the node's own traffic: it is neither secondary nor
     * deprecated.
     */
    bool source;
};

/** A list of addresses. {0} is empty. */
struct ipvs_addresses {
    struct ipvs_address *list; /**< Owned. */
    size_t count;
    size_t room;
};

/**
 * Open a route netlink socket.
 * @param path The path of the namespace, as in namespace.h.
 * @param groups The RTMGRP_* groups to monitor, or 0 for none. A monitoring socket is non-blocking.
 * @param[out] fd The caller closes it.
 */
int ipvs_route_open(const char *path, unsigned groups, int *fd);

/** Read and discard a monitoring socket's notifications. Return whether there were any. */
bool ipvs_route_drain(int fd);

/**
 * Read a consistent list of all addresses (RTM_GETADDR).
 * @param[out] addresses Set on success. The caller frees its list.
 * @return 0 or an errno, which is EINTR if the addresses keep changing.
 */
int ipvs_route_addresses(int fd, struct ipvs_addresses *addresses);

/** Handles one message of a reply. Returns 0, or an errno to get no further messages. */
typedef int (*ipvs_route_take)(int fd, const struct nlmsghdr *msg, void *data);

/**
 * Begin a request, which ipvs_route_ask() or nlmsg_free() frees. It has a page of room, so adding
 * a few attributes cannot fail.
 * @param flags The flags besides NLM_F_REQUEST.
 */
struct nl_msg *ipvs_route_request(int type, int flags, const void *body, size_t size);

/**
 * Send a request, and pass each message of the reply to `take`, until the reply ends or is
 * acknowledged.
 * @param msg The request, which this function frees.
 * @param take May be NULL. If it returns E2BIG, the rest of the reply is not read, and the socket
 *     must be closed.
 */
int ipvs_route_ask(int fd, struct nl_msg *msg, ipvs_route_take take, void *data);

/**
 * Run a dump, and repeat it if a concurrent change interrupts it. `take` also gets the results of
 * an interrupted attempt, since they were true a moment before.
 * @return 0 or an errno.
 */
int ipvs_route_dump(int fd, int type, const void *body, size_t size, ipvs_route_take take,
                    void *data);

/**
 * Add an address to its interface (RTM_NEWADDR). An IPv6 address is marked as deprecated, so that
 * it does not become the source of the node's own traffic (RFC 6724, 5).
 * @return 0 or an errno, which is ENODEV if the interface does not exist.
 */
int ipvs_route_add(int fd, const struct ipvs_address *address);

/** Mark an existing IPv6 address as deprecated. */
int ipvs_route_deprecate(int fd, const struct ipvs_address *address);

/**
 * Delete an address (RTM_DELADDR), without losing the other addresses of its subnet. It is not an
 * error if the address is missing.
 * @param path The path of the namespace, as for ipvs_route_open().
 */
int ipvs_route_delete(int fd, const char *path, const struct ipvs_address *address);

/** Build the request that deletes an address. Free it with nlmsg_free(). */
struct nl_msg *ipvs_address_deletion(int fd, const struct ipvs_address *address);

/** An interface that was looked up by its index. {0} is none. */
struct ipvs_interface {
    uint32_t index;
    char name[IF_NAMESIZE]; /**< Empty if it has gone. */
    unsigned flags;         /**< IFF_* flags, or 0 if it has gone. */
};

/**
 * Look an interface up, unless `last` has it already: thousands of entries of a dump may have the
 * same interface. Return whether it exists.
 * @param[in,out] last The result of the previous call, which this call replaces.
 */
bool ipvs_interface_read(int fd, uint32_t index, struct ipvs_interface *last);

/** Return the IFF_* flags of an interface, or -1 if it does not exist. */
int ipvs_interface_flags(int fd, const char *interface);

/**
 * Return the index of an interface, or 0 if it does not exist. A later interface of the same name
 * has a different index. `fd` may be any socket in the right namespace.
 */
int ipvs_interface_index(int fd, const char *interface);

#endif
