#include "backends/ipvs/addresses/configured.h"

#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/node/vrrp_addresses.h"
#include "agent/steering/standing.h"
#include "backends/ipvs/kernel/prefixes.h"

#define INSTANCES "/noria-vrrp:vrrp/instance"

static uint8_t scope_of(const char *name)
{
    return strcmp(name, "host") == 0   ? RT_SCOPE_HOST
           : strcmp(name, "link") == 0 ? RT_SCOPE_LINK
           : strcmp(name, "site") == 0 ? RT_SCOPE_SITE
                                       : RT_SCOPE_UNIVERSE;
}

struct ipvs_address ipvs_address_bound(const struct lyd_node *server,
                                       const struct ipvs_service_id *id)
{
    const char *label = leaf_value(server, "bind-address/label");
    struct ipvs_address address = {.family = id->family};
    snprintf(address.interface, sizeof address.interface, "%s",
             leaf_value_or(server, "bind-address/interface", "lo"));
    memcpy(address.address, id->address, sizeof address.address);
    address.prefix_length = (uint8_t)leaf_number_or(server, "bind-address/prefix-length",
                                                    id->family == AF_INET6 ? 128 : 32);
    address.no_prefix_route = leaf_flag(server, "bind-address/no-prefix-route");
    if (id->family == AF_INET6)
        return address;
    /* With the scope host, the address on the loopback is never the source of the node's traffic.
     */
    address.scope = scope_of(leaf_value_or(server, "bind-address/scope", "host"));
    if (label && strcmp(label, address.interface) != 0)
        snprintf(address.label, sizeof address.label, "%s", label);
    return address;
}

/* Return whether an entry of a VRRP instance would put exactly this address on the interface. */
static bool is_twin(const struct lyd_node *entry, const struct ipvs_address *held)
{
    const struct lyd_node *instance = lyd_parent(entry);
    const char *interface =
        leaf_value_or(entry, "interface", leaf_value_or(instance, "interface", ""));
    struct ip_address address;
    return ipvs_prefix_parse(leaf_value(entry, "address"), &address) &&
           address.family == held->family &&
           !memcmp(address.octets, held->address, sizeof held->address) &&
           leaf_number_or(entry, "prefix-length", address.length) == held->prefix_length &&
           !strcmp(interface, held->interface) && !*held->label && !leaf_value(entry, "label") &&
           scope_of(leaf_value_or(entry, "scope", "global")) == held->scope &&
           leaf_flag(entry, "no-prefix-route") == held->no_prefix_route &&
           !leaf_value(entry, "peer") && !leaf_flag(entry, "own-mac") &&
           !child_node(instance, "virtual-mac") && !child_node(instance, "ipvlan");
}

static bool has_twin(const struct lyd_node *instance, const struct ipvs_address *held)
{
    EACH_VRRP_ADDRESS(instance, entry)
        if (is_twin(entry, held))
            return true;
    return false;
}

bool ipvs_address_passes_to_vrrp(const struct agent *agent, const struct snapshot *running,
                                 const struct ipvs_address *address)
{
    EACH_ENTRY(agent->schema, running, INSTANCES, entry) {
        const struct lyd_node *instance = entry->node;
        if (!leaf_is(instance, "enabled", "false") && has_twin(instance, address))
            return standing_get(agent, STANDING_INSTANCE, leaf_value(instance, "name"),
                                STANDING_UNKNOWN) != STANDING_BACKUP;
    }
    return false;
}
