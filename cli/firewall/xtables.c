/*
 * Evaluate the xtables matches and targets that iptables-nft puts into nftables rules, for example
 * for ufw and Docker.
 */
#include "cli/firewall/rule.h"

#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/xt_CT.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <string.h>

/*
 * The parameters of an xtables match or target. Later revisions of conntrack and CT start with the
 * same fields as the structs here.
 */
union info {
    struct xt_conntrack_mtinfo2 conntrack;
    struct xt_addrtype_info_v1 addrtype;
    struct xt_multiport_v1 multiport;
    struct xt_tcp tcp;
    struct xt_udp udp;
    struct xt_mark_mtinfo1 mark;
    struct xt_mark_tginfo2 set_mark;
    struct xt_ct_target_info ct;
};

static void read_info(struct firewall_bytes value, union info *info)
{
    memset(info, 0, sizeof *info);
    if (value.data)
        memcpy(info, value.data, value.size < sizeof *info ? value.size : sizeof *info);
}

static void require(struct firewall_effect *effect, bool known, bool fulfilled, bool inverted)
{
    firewall_require(effect, known, fulfilled != inverted);
}

static void match_conntrack(struct firewall_effect *effect, const struct xt_conntrack_mtinfo2 *info)
{
    const enum firewall_state state = effect->packet.state;
    const unsigned bit = state == FIREWALL_UNTRACKED ? XT_CONNTRACK_STATE_UNTRACKED : state;
    const bool matches = info->state_mask & bit;
    if (info->match_flags & XT_CONNTRACK_STATE)
        require(effect, matches || (bit && !(info->state_mask & XT_CONNTRACK_STATE_SNAT)), matches,
                info->invert_flags & XT_CONNTRACK_STATE);
    firewall_require(effect,
                     !(info->match_flags & ~(XT_CONNTRACK_STATE | XT_CONNTRACK_STATE_ALIAS)), true);
}

static void match_port(struct firewall_effect *effect, uint16_t port, const uint16_t range[2],
                       bool inverted)
{
    require(effect, port || (!range[0] && range[1] == UINT16_MAX),
            port >= range[0] && port <= range[1], inverted);
}

static void match_tcp(struct firewall_effect *effect, const struct xt_tcp *info)
{
    const struct firewall_packet *packet = &effect->packet;
    match_port(effect, packet->from.port, info->spts, info->invflags & XT_TCP_INV_SRCPT);
    match_port(effect, packet->to.port, info->dpts, info->invflags & XT_TCP_INV_DSTPT);
    require(effect, packet->protocol && !info->option,
            (packet->tcp_flags & info->flg_mask) == info->flg_cmp,
            info->invflags & XT_TCP_INV_FLAGS);
}

/*
 * Return whether a multiport match lists a port. If `pflags[i]` is set, `ports[i]` and the next
 * port are the ends of a range.
 */
static bool lists_port(const struct xt_multiport_v1 *info, uint16_t port)
{
    for (size_t i = 0; i < info->count && i < XT_MULTI_PORTS; i++)
        if (port == info->ports[i] ||
            (i && info->pflags[i - 1] && port > info->ports[i - 1] && port < info->ports[i]))
            return true;
    return false;
}

static void match_ports(struct firewall_effect *effect, const struct xt_multiport_v1 *info)
{
    const uint16_t from = effect->packet.from.port, to = effect->packet.to.port;
    const uint16_t one = info->flags == XT_MULTIPORT_DESTINATION ? to : from;
    const uint16_t other = info->flags == XT_MULTIPORT_SOURCE ? from : to;
    require(effect, one && other, lists_port(info, one) || lists_port(info, other), info->invert);
}

void firewall_match_extension(struct firewall_effect *effect, struct firewall_bytes match)
{
    const struct firewall_packet *packet = &effect->packet;
    const char *name = firewall_text(match, NFTA_MATCH_NAME);
    const uint64_t revision = firewall_number(match, NFTA_MATCH_REV);
    union info info;
    read_info(firewall_value(match, NFTA_MATCH_INFO), &info);
    if (!strcmp(name, "conntrack") && revision >= 2) {
        match_conntrack(effect, &info.conntrack);
    } else if (!strcmp(name, "tcp")) {
        match_tcp(effect, &info.tcp);
    } else if (!strcmp(name, "udp")) {
        match_port(effect, packet->from.port, info.udp.spts, info.udp.invflags & XT_UDP_INV_SRCPT);
        match_port(effect, packet->to.port, info.udp.dpts, info.udp.invflags & XT_UDP_INV_DSTPT);
    } else if (!strcmp(name, "multiport") && revision == 1) {
        match_ports(effect, &info.multiport);
    } else if (!strcmp(name, "addrtype") && revision == 1) {
        require(effect, !info.addrtype.source && !(info.addrtype.flags & ~XT_ADDRTYPE_INVERT_DEST),
                info.addrtype.dest & (1U << firewall_destination_type(packet)),
                info.addrtype.flags & XT_ADDRTYPE_INVERT_DEST);
    } else if (!strcmp(name, "mark") && revision == 1) {
        require(effect, !packet->mark_unknown, (packet->mark & info.mark.mask) == info.mark.mark,
                info.mark.invert);
    } else {
        firewall_require(effect, !strcmp(name, "comment") || !strcmp(name, "limit"), true);
    }
}

/* Targets that are not handled here, such as LOG, let the packet continue. */
void firewall_target_extension(struct firewall_effect *effect, struct firewall_bytes target)
{
    struct firewall_packet *packet = &effect->packet;
    const char *name = firewall_text(target, NFTA_TARGET_NAME);
    union info info;
    read_info(firewall_value(target, NFTA_TARGET_INFO), &info);
    if (!strcmp(name, "REJECT") || !strcmp(name, "DNAT") || !strcmp(name, "REDIRECT")) {
        effect->verdict = NF_DROP;
    } else if (!strcmp(name, "NOTRACK") ||
               (!strcmp(name, "CT") && (info.ct.flags & XT_CT_NOTRACK))) {
        packet->state = FIREWALL_UNTRACKED;
    } else if (!strcmp(name, "MARK")) {
        packet->mark = (packet->mark & ~info.set_mark.mask) ^ info.set_mark.mark;
        packet->mark_unknown &= info.set_mark.mask != UINT32_MAX;
        effect->marks = true;
    } else if (!strcmp(name, "CONNMARK") || !strcmp(name, "HMARK")) {
        packet->mark_unknown = effect->marks = true;
    } else if (!strcmp(name, "NFQUEUE") || !strcmp(name, "SYNPROXY")) {
        firewall_may_accept(effect);
    }
}
