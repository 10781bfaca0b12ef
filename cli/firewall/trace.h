/*
 * The way of an imagined packet through the chains of a firewall. The agent's own table is left
 * out. One thread.
 *
 * A rule that may drop the packet, such as a list of blocked clients, is taken not to match. A rule
 * that may accept the packet makes a later drop uncertain.
 */
#ifndef NORIA_FIREWALL_TRACE_H
#define NORIA_FIREWALL_TRACE_H

#include "cli/firewall/packet.h"
#include "cli/firewall/ruleset.h"

/** Where a packet is dropped or rejected; {0}: nowhere. */
struct firewall_drop {
    const struct firewall_chain *chain; /**< Borrowed from the ruleset. */
    uint64_t handle;                    /**< Of the rule; 0: the chain's policy. */
    bool certain;
};

/** A packet on its way. The caller sets the first three members. */
struct firewall_trace {
    const struct firewall *firewall;
    struct firewall_packet packet;
    uint32_t wanted_mark;
    bool may_get_mark;         /**< A rule on the way may set the wanted mark. */
    struct firewall_drop drop; /**< The first certain one, or else the first one. */
    size_t chains;             /**< Those at hooks that it has entered. */
};

/** Take the packet through the chains of a hook (NF_INET_*) whose priority is at most `last`. */
void firewall_trace_hook(struct firewall_trace *trace, uint32_t hook, int32_t last);

#endif
