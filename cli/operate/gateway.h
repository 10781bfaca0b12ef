/*
 * Find the VRRP instance that holds the real servers' gateway address.
 *
 * With nat, replies go to the real servers' gateway. If VRRP moves that gateway, a virtual address
 * that the setting bind-address adds works only on the VRRP master. The real servers' routes are
 * unknown, so any VRRP address on their link is assumed to be their gateway. Links are looked up on
 * the node that runs this command. Not thread-safe.
 */
#ifndef NORIA_CLIENT_GATEWAY_H
#define NORIA_CLIENT_GATEWAY_H

#include "cli/operate/node.h"

struct lyd_node;

/** The advice on how to make the virtual address and the real servers' gateway move together. */
#define GATEWAY_ADVICE                                                                             \
    "put the address into that instance in place of bind-address, or set source-nat"

/**
 * Return the VRRP instance that has this address as a virtual-address or an excluded-address, or
 * NULL. The result points into vrrp.
 */
const struct lyd_node *gateway_find_owner(const struct lyd_node *vrrp, const char *address);

/**
 * Return the first real server that must use this node as its gateway, or NULL.
 * @param[out] link The interface that leads to that real server.
 */
const struct lyd_node *gateway_find_user(const struct lyd_node *server,
                                         char link[NODE_INTERFACE_SIZE]);

/** Return the first address that VRRP moves on a link, or NULL. The result points into vrrp. */
const char *gateway_find_address(const struct lyd_node *vrrp, const char *link, bool ipv6);

/**
 * Find the VRRP instance that holds the real servers' gateway address. This applies only to a
 * virtual server whose address the agent has added to an interface (bind-address).
 * @return The instance, which points into `vrrp`, or NULL if there is none. If several match, a
 *     master is preferred.
 */
const struct lyd_node *gateway_find_instance(const struct lyd_node *vrrp,
                                             const struct lyd_node *server);

#endif
