/*
 * The interface of one of the node's addresses. For IPv4, getifaddrs(3) gives only a label, which
 * may be any word. Any thread.
 */
#ifndef NORIA_BASE_ADDRESS_LINK_H
#define NORIA_BASE_ADDRESS_LINK_H

#include <ifaddrs.h>
#include <net/if.h>

/**
 * Name the interface of an entry of getifaddrs(3). For IPv4, this reads all of the node's
 * addresses. If the kernel does not tell, the label up to its colon is taken.
 * @param fd A new socket of NETLINK_ROUTE, or -1. It is closed.
 */
void address_link_name(int fd, const struct ifaddrs *entry, char name[IF_NAMESIZE]);

#endif
