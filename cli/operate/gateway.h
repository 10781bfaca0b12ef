/*
 * With nat, replies go to the real servers' gateway. If VRRP moves that gateway, a bound address
 * works only on the master. The real servers' routes are unknown, so an address of VRRP on their
 * link counts as their gateway. The links are those of the node that runs the client. One thread.
 */
#ifndef NORIA_CLIENT_GATEWAY_H
#define NORIA_CLIENT_GATEWAY_H

struct lyd_node;

/** What makes the address and the gateway move together. */
#define GATEWAY_ADVICE                                                                             \
    "put the address into that instance in place of bind-address, or set source-nat"

/** The instance that places an address, as a virtual or an excluded one. Part of vrrp, or NULL. */
const struct lyd_node *gateway_find_owner(const struct lyd_node *vrrp, const char *address);

/**
 * Find the instance that has the gateway of a virtual server whose bound address is placed.
 * @return Part of vrrp; a master if several fit. NULL: there is none.
 */
const struct lyd_node *gateway_find_instance(const struct lyd_node *vrrp,
                                             const struct lyd_node *server);

#endif
