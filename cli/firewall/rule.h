/*
 * Evaluate what one firewall rule does to a packet. The result is "maybe" if the rule tests
 * something unknown, or has an expression that this code does not understand. Not thread-safe.
 */
#ifndef NORIA_FIREWALL_RULE_H
#define NORIA_FIREWALL_RULE_H

#include "cli/firewall/packet.h"
#include "cli/firewall/ruleset.h"

/**
 * Whether a packet matches a rule. If the rule has several conditions, the result is the lowest of
 * their values.
 */
enum firewall_match { FIREWALL_NO, FIREWALL_MAYBE, FIREWALL_YES };

/** The effect of a rule, if it matches. */
struct firewall_effect {
    enum firewall_match match;
    int verdict; /**< NF_ACCEPT, NF_DROP (also for NAT), or enum nft_verdicts. */
    const struct firewall_chain *target; /**< The target of a jump or goto, or NULL. */
    struct firewall_packet packet;       /**< The packet after the rule. */
    bool marks;                          /**< The rule sets the packet's mark. */
};

/** Evaluate a rule of a chain. @param rule The rule's netlink attributes. */
struct firewall_effect firewall_evaluate(const struct firewall *firewall,
                                         const struct firewall_chain *chain,
                                         struct firewall_bytes rule,
                                         const struct firewall_packet *packet);

/**
 * Combine one more condition into effect->match.
 * @param known Whether the condition can be decided. If not, it counts as FIREWALL_MAYBE.
 */
void firewall_require(struct firewall_effect *effect, bool known, bool fulfilled);

/**
 * Record that the rule hands the packet to something that may accept it, such as a program behind
 * NFQUEUE.
 */
void firewall_may_accept(struct firewall_effect *effect);

/** Evaluate a match of iptables-extensions(8). Defined in xtables.c. */
void firewall_match_extension(struct firewall_effect *effect, struct firewall_bytes match);

/** Evaluate a target of iptables-extensions(8). Defined in xtables.c. */
void firewall_target_extension(struct firewall_effect *effect, struct firewall_bytes target);

/** Return the route type (RTN_*) of a packet's destination. */
unsigned firewall_destination_type(const struct firewall_packet *packet);

#endif
