/*
 * Keeps a bound IPv4 address from being the source of the node's own traffic. A real server of
 * direct routing has the address, too, and so cannot answer a check that starts from it.
 *
 * Linux takes the source from the longest prefix route, which belongs to the first address of its
 * subnet. IPv6 needs none of this, as its addresses are deprecated. Pure; any thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_SOURCE_H
#define NORIA_IPVS_ADDRESSES_SOURCE_H

#include "backends/ipvs/kernel/rtnetlink.h"

/** Whether a held address is the first of an IPv4 subnet, and not a bound one. */
bool ipvs_source_is_own_subnet(const struct ipvs_address *held);

/** Whether the prefix route of an address would hide a part of such a subnet. */
bool ipvs_source_hides(const struct ipvs_address *address, const struct ipvs_address *own);

/** Whether a held address comes before one of the node's own in the same subnet. */
bool ipvs_source_comes_first(const struct ipvs_addresses *held, const struct ipvs_address *address);

#endif
