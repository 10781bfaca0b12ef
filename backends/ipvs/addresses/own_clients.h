/*
 * Lets programs on a director reach an IPv4 virtual address of "local-real-server".
 *
 * Linux gives their packets the virtual address as the source, too. Another real server has that
 * address itself, so its replies would never leave it. A route in the table local makes the node's
 * real server address the source instead. The replies also need accept_local (director/arp.h).
 *
 * IPv6 has no such route: the kernel's own has the metric 0, and no other can precede it.
 * Core thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_OWN_CLIENTS_H
#define NORIA_IPVS_ADDRESSES_OWN_CLIENTS_H

#include "backends/ipvs/kernel/rtnetlink.h"

struct lyd_node;

/** A list of such routes. {0} is empty. */
struct ipvs_own_routes {
    struct ipvs_own_route *list; /**< Owned. */
    size_t count, room;
};

/**
 * Add the route for an address of a virtual server, if this node is one of its real servers.
 * @param fd A route socket of the director's namespace.
 * @param held The node's addresses.
 */
void ipvs_own_routes_want(int fd, struct ipvs_own_routes *wanted,
                          const struct ipvs_address *address, const struct lyd_node *server,
                          const struct ipvs_addresses *held);

/**
 * Give the kernel exactly the wanted routes, and empty the list. A route makes its address local,
 * so the address must be kept out of ARP for as long as the route exists.
 * @return false after a failure, which is logged.
 */
bool ipvs_own_routes_apply(int fd, struct ipvs_own_routes *wanted);

#endif
