/*
 * Add the details of this node's interfaces to the operational state. The functions are pure, apart
 * from the list that getifaddrs(3) provides. Any thread.
 */
#ifndef NORIA_VRRP_LINKS_H
#define NORIA_VRRP_LINKS_H

#include <netpacket/packet.h>

#include "agent/core/backend.h"
#include "agent/node/addresses.h"

/**
 * Add the state of the interfaces that a configuration node uses or names.
 * @param addresses Is read when first needed. If that fails, the other state is still added.
 * @param node The data node to which the state is added: a private copy, made for this read, of an
 *     instance, a group, or a static address or route.
 * @param source The address from which a unicast instance sends, or {0}.
 * @param choice What the reader wants. {0} is everything.
 */
void vrrp_links_add(struct node_addresses *addresses, struct lyd_node *node,
                    struct ip_address source, const struct entry_choice *choice);

/** Whether a reader wants a child that the schema of a node has. */
bool vrrp_is_wanted(const struct entry_choice *choice, const struct lyd_node *node,
                    const char *child);

/** Return the entry of an interface itself among `links`, or NULL. `name` may be NULL. */
const struct ifaddrs *vrrp_links_find(const struct ifaddrs *links, const char *name);

/** Like vrrp_links_find(), but return the entry's index and hardware address, or NULL. */
const struct sockaddr_ll *vrrp_links_find_hardware(const struct ifaddrs *links, const char *name);

/**
 * Return the address that an instance sends from, or NULL. The result may be stored in `text`.
 * @param last The instance's last source, which it keeps while the node has that address.
 */
const char *vrrp_links_find_source(const struct node_addresses *links,
                                   const struct lyd_node *instance, struct ip_address last,
                                   char text[INET6_ADDRSTRLEN]);

#endif
