/*
 * Traces a hypothetical packet through the chains of a firewall. The agent's own nftables table is
 * skipped. Not thread-safe.
 *
 * Some rules cannot be decided, because they test something unknown. An undecided rule that drops,
 * such as a list of blocked clients, is assumed not to match. An undecided rule that accepts makes
 * any later drop uncertain.
 */
#ifndef NORIA_FIREWALL_TRACE_H
#define NORIA_FIREWALL_TRACE_H

#include "cli/firewall/packet.h"
#include "cli/firewall/ruleset.h"

/** The place where a packet is dropped or rejected. {0} means that it passes. */
struct firewall_drop {
    const struct firewall_chain *chain; /**< Borrowed from the ruleset. */
    uint64_t handle;                    /**< The rule's handle, or 0 for the chain's policy. */
    bool certain;
};

/** The state of a packet's trace. The caller sets the first three fields. */
struct firewall_trace {
    const struct firewall *firewall;
    struct firewall_packet packet;
    uint32_t wanted_mark;
    bool may_get_mark;         /**< A rule on the packet's way may set the mark `wanted_mark`. */
    struct firewall_drop drop; /**< The first certain drop, or else the first possible drop. */
    size_t chains;             /**< The number of base chains that the packet has entered. */
    bool in_nat;               /**< Walk the chains of type nat instead of the others. */
};

/** Run the packet through the chains of a hook (NF_INET_*) whose priority is at most `last`. */
void firewall_trace_hook(struct firewall_trace *trace, uint32_t hook, int32_t last);

/** Find the rule that changes an arriving packet's destination. For IPVS, that is like a drop. */
struct firewall_drop firewall_trace_dnat(const struct firewall *firewall,
                                         const struct firewall_packet *packet);

#endif
