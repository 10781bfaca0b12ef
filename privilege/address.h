/*
 * Deleting an address from an interface, by the operations of privilege.h. Any thread of the agent.
 */
#ifndef NORIA_PRIVILEGE_ADDRESS_H
#define NORIA_PRIVILEGE_ADDRESS_H

#include <stdbool.h>
#include <stdint.h>

/** An address of an interface. All pointers are borrowed. */
struct privilege_address {
    const char *interface;
    int family;
    const void *address; /**< A struct in_addr or in6_addr. */
    uint8_t prefix_length;
    bool any_prefix; /**< An IPv4 address also matches with another prefix length, or a peer. */
};

/**
 * Delete an address, and keep the other addresses of its subnet.
 * @param fd A route netlink socket in the namespace, without unread messages.
 * @param namespace As in privilege.h.
 * @return An errno; EADDRNOTAVAIL or ENODEV if the address or the interface does not exist.
 */
int privilege_delete_address(int fd, const char *namespace,
                             const struct privilege_address *address);

#endif
