#include "backends/ipvs/model/nat_ports.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/node/shortage.h"
#include "backends/ipvs/kernel/prefixes.h"

#define PORTS (65536 - 1024) /* the ports that nf_nat_l4proto_unique_tuple() chooses from */

/*
 * Count a virtual server's source NAT addresses. The first and the last address of a range differ
 * only in their last byte.
 */
static unsigned count_sources(const struct lyd_node *server)
{
    struct ip_address first, last;
    if (!ipvs_prefix_parse(leaf_value_or(server, "source-nat-address", ""), &first) ||
        !ipvs_prefix_parse(leaf_value_or(server, "source-nat-last-address", ""), &last))
        return leaf_is(server, "source-nat", "true");
    const size_t octet = first.length / 8U - 1;
    return 1U + last.octets[octet] - first.octets[octet];
}

static uint64_t count_ports(const struct ipvs_table *desired, const struct ipvs_service_id *id)
{
    for (size_t i = 0; i < desired->count; i++)
        if (!ipvs_service_compare(&desired->services[i].id, id))
            return (uint64_t)PORTS * count_sources(desired->services[i].node);
    return 0;
}

void ipvs_nat_ports_find_low(const struct ipvs_table *desired, const struct ipvs_table *held,
                             char found[IPVS_TEXT_SIZE])
{
    for (size_t i = 0; i < held->count; i++)
        for (size_t k = 0; k < held->services[i].count; k++) {
            const struct ipvs_destination *real = &held->services[i].destinations[k];
            struct shortage_level level = {.used = (uint64_t)real->active + real->inactive,
                                           .limit = PORTS};
            char text[IPVS_TEXT_SIZE];
            if (!real->id.port || !shortage_reaches(&level, SHORTAGE_LOW))
                continue;
            level.limit = count_ports(desired, &held->services[i].id);
            const bool again = !strcmp(ipvs_destination_text(&real->id, text), found);
            if (shortage_reaches(&level, again ? SHORTAGE_LOW : SHORTAGE_HIGH)) {
                ipvs_destination_text(&real->id, found);
                return;
            }
        }
    *found = '\0';
}
