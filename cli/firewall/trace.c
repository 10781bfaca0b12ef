#include "cli/firewall/trace.h"

#include <linux/netfilter_ipv4.h>
#include <string.h>

#include "cli/firewall/rule.h"
#include "privilege/privilege.h"

#define DEPTH_MOST 32 /* The limit on nested jumps and gotos. The kernel allows 16. */
/*
 * The maximum number of rules that are evaluated at one hook. If there are more, the packet is
 * assumed to pass.
 */
#define RULES_MOST 100000

/* The state of a walk that starts at one base chain. */
struct walk {
    struct firewall_trace *trace;
    size_t rules;
    bool may_pass;
    struct firewall_drop drop;
};

/*
 * Apply a rule that may or may not have matched: each field of `packet` that the rule would change
 * (as in `other`) becomes unknown. One exception is the conntrack state of a reply. Its destination
 * is unknown, but cannot be the virtual address for which a rule says "notrack".
 */
static void merge(struct firewall_packet *packet, const struct firewall_packet *other)
{
    packet->mark_unknown |= other->mark_unknown || other->mark != packet->mark;
    if (packet->to_local && other->state != packet->state)
        packet->state = FIREWALL_STATE_UNKNOWN;
}

/* Run a packet through a chain's rules. Return NF_ACCEPT, NF_DROP or NFT_RETURN. */
static int walk_chain(struct walk *walk, const struct firewall_chain *chain,
                      struct firewall_packet *packet, unsigned depth)
{
    struct firewall_trace *trace = walk->trace;
    for (struct firewall_bytes rules = chain->rules; rules.size;) {
        if (depth > DEPTH_MOST || ++walk->rules > RULES_MOST)
            return NF_ACCEPT;
        const struct firewall_bytes rule = firewall_next_message(&rules);
        struct firewall_effect effect = firewall_evaluate(trace->firewall, chain, rule, packet);
        if (effect.match == FIREWALL_NO)
            continue;
        trace->may_get_mark |= effect.marks && (effect.packet.mark_unknown ||
                                                effect.packet.mark == trace->wanted_mark);
        walk->drop = (struct firewall_drop){.chain = chain,
                                            .handle = firewall_number(rule, NFTA_RULE_HANDLE)};
        const int verdict = effect.target
                                ? walk_chain(walk, effect.target, &effect.packet, depth + 1)
                                : effect.verdict;
        const bool ends = verdict == NF_ACCEPT || verdict == NF_DROP ||
                          (verdict == NFT_RETURN && effect.verdict != NFT_JUMP);
        if (effect.match == FIREWALL_MAYBE) {
            walk->may_pass |= ends && verdict != NF_DROP;
            merge(packet, &effect.packet);
            continue;
        }
        *packet = effect.packet;
        if (ends)
            return verdict;
    }
    return NFT_RETURN;
}

static bool is_before(const struct firewall_chain *one, const struct firewall_chain *other)
{
    return one->priority != other->priority ? one->priority < other->priority : one < other;
}

/* Return the hook's next chain in the order of priority, or its first chain if `after` is NULL. */
static const struct firewall_chain *next_chain(const struct firewall_trace *trace, uint32_t hook,
                                               const struct firewall_chain *after)
{
    const uint8_t family = trace->packet.is_v6 ? NFPROTO_IPV6 : NFPROTO_IPV4;
    const struct firewall_chain *next = NULL;
    for (size_t i = 0; i < trace->firewall->count; i++) {
        const struct firewall_chain *chain = &trace->firewall->chains[i];
        if (chain->attached && chain->is_nat == trace->in_nat && chain->hook == hook &&
            (chain->family == NFPROTO_INET ? strcmp(chain->table, PRIVILEGE_FILTER_TABLE) != 0
                                           : chain->family == family) &&
            (!after || is_before(after, chain)) && (!next || is_before(chain, next)))
            next = chain;
    }
    return next;
}

void firewall_trace_hook(struct firewall_trace *trace, uint32_t hook, int32_t last)
{
    struct walk walk = {.trace = trace};
    for (const struct firewall_chain *chain = next_chain(trace, hook, NULL);
         chain && chain->priority <= last && !trace->drop.certain;
         chain = next_chain(trace, hook, chain)) {
        trace->chains++;
        walk.may_pass = false;
        const int verdict = walk_chain(&walk, chain, &trace->packet, 0);
        if (verdict == NFT_RETURN && chain->drops)
            walk.drop = (struct firewall_drop){.chain = chain};
        else if (verdict != NF_DROP)
            continue;
        walk.drop.certain = !walk.may_pass;
        if (walk.drop.certain || !trace->drop.chain)
            trace->drop = walk.drop;
    }
}

struct firewall_drop firewall_trace_dnat(const struct firewall *firewall,
                                         const struct firewall_packet *packet)
{
    struct firewall_trace before = {.firewall = firewall, .packet = *packet};
    firewall_trace_hook(&before, NF_INET_PRE_ROUTING, NF_IP_PRI_NAT_DST);
    struct firewall_trace trace = {.firewall = firewall, .packet = before.packet, .in_nat = true};
    if (trace.packet.state != FIREWALL_UNTRACKED)
        firewall_trace_hook(&trace, NF_INET_PRE_ROUTING, INT32_MAX);
    return trace.drop;
}
