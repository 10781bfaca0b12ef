/*
 * What one rule does to a packet. A rule may match, if it asks for something that is unknown, or
 * has an expression that is not understood here. One thread.
 */
#ifndef NORIA_FIREWALL_RULE_H
#define NORIA_FIREWALL_RULE_H

#include "cli/firewall/packet.h"
#include "cli/firewall/ruleset.h"

/** Whether a packet matches. Of several conditions, the least value holds. */
enum firewall_match { FIREWALL_NO, FIREWALL_MAYBE, FIREWALL_YES };

/** The effect of a rule, if it matches. */
struct firewall_effect {
    enum firewall_match match;
    int verdict;                         /**< NF_ACCEPT, NF_DROP, or enum nft_verdicts. */
    const struct firewall_chain *target; /**< Of a jump or a goto, or NULL. */
    struct firewall_packet packet;       /**< As the rule leaves it. */
    bool marks;                          /**< It sets the mark. */
};

/** Evaluate a rule of a chain. @param rule Its attributes. */
struct firewall_effect firewall_evaluate(const struct firewall *firewall,
                                         const struct firewall_chain *chain,
                                         struct firewall_bytes rule,
                                         const struct firewall_packet *packet);

/** Add a condition to the effect. @param known Else the packet may fulfil it. */
void firewall_require(struct firewall_effect *effect, bool known, bool fulfilled);

/** The rule hands the packet to something that may accept it, such as a program. */
void firewall_may_accept(struct firewall_effect *effect);

/** Evaluate a match of iptables-extensions(8). xtables.c */
void firewall_match_extension(struct firewall_effect *effect, struct firewall_bytes match);

/** Evaluate a target of iptables-extensions(8). xtables.c */
void firewall_target_extension(struct firewall_effect *effect, struct firewall_bytes target);

/** The type of the route to a packet's destination, RTN_*. */
unsigned firewall_destination_type(const struct firewall_packet *packet);

#endif
