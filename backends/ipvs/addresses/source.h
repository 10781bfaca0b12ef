/*
 * Keeps a virtual IPv4 address that the agent has added from becoming the source address of the
 * node's own traffic. With direct routing, the real servers also have that address, so they cannot
 * reply to a health check that comes from it.
 *
 * Linux takes the source address from the longest matching prefix route, and a subnet's route uses
 * the first address that was added in that subnet. IPv6 needs none of this, because the agent marks
 * its IPv6 addresses as deprecated. The functions are pure. Any thread.
 */
#ifndef NORIA_IPVS_ADDRESSES_SOURCE_H
#define NORIA_IPVS_ADDRESSES_SOURCE_H

#include "backends/ipvs/kernel/rtnetlink.h"

/**
 * Return whether an address is the primary address of an IPv4 subnet, and was not added by the
 * agent.
 */
bool ipvs_source_is_own_subnet(const struct ipvs_address *held);

/** Return whether the prefix route of `address` would shadow a part of the subnet of `own`. */
bool ipvs_source_hides(const struct ipvs_address *address, const struct ipvs_address *own);

/**
 * Return whether `address` is the primary address of its subnet while one of the node's own
 * addresses is only secondary there. Linux would then use `address` as the source.
 */
bool ipvs_source_comes_first(const struct ipvs_addresses *held, const struct ipvs_address *address);

#endif
