/*
 * Keeps a bound IPv4 address from becoming the source of the node's own traffic. With direct
 * routing, the real servers also have that address, so they cannot reply to a check that comes from
 * it.
 *
 * Linux takes the source address from the longest matching prefix route, which belongs to the first
 * address of its subnet. IPv6 needs none of this, because its bound addresses are marked as
 * deprecated. The functions are pure. Any thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_SOURCE_H
#define NORIA_IPVS_ADDRESSES_SOURCE_H

#include "backends/ipvs/kernel/rtnetlink.h"

/** Return whether an address is the primary one of an IPv4 subnet, and not bound by the agent. */
bool ipvs_source_is_own_subnet(const struct ipvs_address *held);

/** Return whether the prefix route of `address` would shadow a part of the subnet of `own`. */
bool ipvs_source_hides(const struct ipvs_address *address, const struct ipvs_address *own);

/** Return whether `address` is primary in a subnet where the node's own address is secondary. */
bool ipvs_source_comes_first(const struct ipvs_addresses *held, const struct ipvs_address *address);

#endif
