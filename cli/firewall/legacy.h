/*
 * Reads the tables of iptables-legacy, which nftables does not show. Not thread-safe.
 */
#ifndef NORIA_FIREWALL_LEGACY_H
#define NORIA_FIREWALL_LEGACY_H

#include "cli/firewall/packet.h"

/** Return whether this network namespace has a table of that name, for IPv4 or for IPv6. */
bool firewall_legacy_has_table(const char *name, bool is_v6);

/**
 * Find the rule that certainly changes the destination of an arriving packet.
 * @param rules The output of 'iptables-legacy-save -t nat'.
 * @return The rule's line within `rules`, or NULL.
 */
const char *firewall_legacy_find_dnat(const char *rules, const struct firewall_packet *packet);

#endif
