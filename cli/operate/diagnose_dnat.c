/*
 * noria diagnose: find a destination NAT that takes a virtual server's packets before IPVS gets
 * them. Docker writes such a rule for each published port.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "cli/firewall/legacy.h"
#include "cli/firewall/trace.h"
#include "cli/operate/archive.h"
#include "cli/operate/diagnosis.h"
#include "view/data.h"

/* Docker's rules for IPv6 spare link-local clients, so the traced client needs an address. */
#define CLIENT_V6 "2001:db8:ffff::1"
#define MEMBERS_MOST 16

static const char advice[] = "remove the rule; under Docker, use --network host, and not -p";

/* Find the interface on which clients probably arrive. It is "" if nothing tells. */
static void find_outer(const struct diagnosis *diagnosis, const char *address,
                       char outer[NODE_INTERFACE_SIZE])
{
    if (node_subnet_interface(address, outer) && strcmp(outer, "lo") != 0)
        return;
    if (diagnosis->moving)
        snprintf(outer, NODE_INTERFACE_SIZE, "%s", data_text(diagnosis->moving, "interface"));
    else
        node_default_interface(outer);
}

static void check_legacy(struct diagnosis *diagnosis, const struct firewall_packet *packet)
{
    const char *program = packet->is_v6 ? "ip6tables-legacy-save" : "iptables-legacy-save";
    AUTO_FREE char *rules = archive_output_of((const char *[]){program, "-t", "nat", NULL});
    const char *rule = rules ? firewall_legacy_find_dnat(rules, packet) : NULL;
    if (!rules)
        NOTE(diagnosis, "DNAT", "", "was not looked at: %s has failed", program);
    else if (rule)
        SAY(diagnosis, STATUS_CRITICAL, "DNAT", advice,
            "iptables-legacy takes the clients of %s port %u before IPVS, by the rule %.*s",
            packet->to.address, packet->to.port, (int)strcspn(rule, "\n"), rule);
}

static void check_port(struct diagnosis *diagnosis, const struct firewall *firewall,
                       const struct lyd_node *service, const char *port)
{
    char outer[NODE_INTERFACE_SIZE] = "";
    struct firewall_packet packet = diagnosis_make_request(service, port, outer);
    if (!packet.to.address)
        return;
    find_outer(diagnosis, packet.to.address, outer);
    packet.from.address = packet.is_v6 ? CLIENT_V6 : NULL;
    const struct firewall_drop taken = firewall_trace_dnat(firewall, &packet);
    if (taken.certain)
        SAY(diagnosis, STATUS_CRITICAL, "DNAT", advice,
            "chain %s of table %s takes the clients of %s port %u before IPVS, by the rule with "
            "handle %" PRIu64,
            taken.chain->name, taken.chain->table, packet.to.address, packet.to.port, taken.handle);
    else if (taken.chain)
        NOTE(diagnosis, "DNAT", advice, "chain %s of table %s may take some clients before IPVS",
             taken.chain->name, taken.chain->table);
    if (firewall_legacy_has_table("nat", packet.is_v6))
        check_legacy(diagnosis, &packet);
}

void diagnosis_check_dnat(struct diagnosis *diagnosis, const struct firewall *firewall)
{
    const struct lyd_node *server = diagnosis->server;
    size_t count = 0;
    check_port(diagnosis, firewall, server, data_text(server, "port"));
    DATA_FOR(server, "extra-port", range)
        check_port(diagnosis, firewall, server, lyd_get_value(range));
    DATA_FOR(server, "member", member)
        if (count++ < MEMBERS_MOST)
            check_port(diagnosis, firewall, member, data_text(member, "port"));
}
