#include "agent/readiness/gateways.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/node/vrrp_addresses.h"
#include "base/array.h"

struct address {
    int family;
    unsigned char octets[16];
};

/*
 * A subnet of an interface. Address family 0 marks an interface that is a loopback or has no ARP.
 */
struct gateway_subnet {
    char interface[IF_NAMESIZE];
    struct address own, mask;
};

static struct address address_of(const struct sockaddr *socket)
{
    struct address address = {.family = socket->sa_family};
    if (address.family == AF_INET)
        memcpy(address.octets, &((const struct sockaddr_in *)socket)->sin_addr, 4);
    else
        memcpy(address.octets, &((const struct sockaddr_in6 *)socket)->sin6_addr, 16);
    return address;
}

static const struct gateway_subnet *
find_subnet(const struct gateway_links *links, const char *interface, const struct address *address)
{
    for (size_t i = 0; i < links->count; i++) {
        const struct gateway_subnet *subnet = &links->subnets[i];
        bool covers = subnet->own.family == address->family;
        for (size_t k = 0; covers && k < sizeof address->octets; k++)
            covers = !((subnet->own.octets[k] ^ address->octets[k]) & subnet->mask.octets[k]);
        if (covers && !strcmp(subnet->interface, interface))
            return subnet;
    }
    return NULL;
}

/*
 * Add the subnet of an interface address. Skip host addresses and duplicates, since an interface
 * may have thousands of virtual addresses.
 */
static void add_subnet(struct gateway_links *links, const struct ifaddrs *link)
{
    struct gateway_subnet subnet = {0};
    snprintf(subnet.interface, sizeof subnet.interface, "%.*s", (int)strcspn(link->ifa_name, ":"),
             link->ifa_name);
    if (!(link->ifa_flags & (IFF_LOOPBACK | IFF_NOARP))) {
        if (!link->ifa_addr || !link->ifa_netmask)
            return;
        subnet.own = address_of(link->ifa_addr);
        subnet.mask = address_of(link->ifa_netmask);
        if (subnet.mask.octets[subnet.own.family == AF_INET ? 3 : 15] == 0xff)
            return;
    }
    if (!find_subnet(links, subnet.interface, &subnet.own))
        ARRAY_APPEND(links->subnets, links->count, links->room, subnet);
}

static void read_links(struct gateway_links *links)
{
    struct ifaddrs *all;
    links->read = true;
    links->failed = getifaddrs(&all) != 0;
    if (links->failed)
        return;
    for (const struct ifaddrs *link = all; link; link = link->ifa_next)
        add_subnet(links, link);
    freeifaddrs(all);
}

static int family_of(const struct lyd_node *node)
{
    return strchr(leaf_value(node, "address"), ':') ? AF_INET6 : AF_INET;
}

static bool shares_link(const struct gateway_links *links, const struct lyd_node *instance,
                        const struct lyd_node *real)
{
    const char *interface = leaf_value_or(instance, "interface", "");
    struct address address = {.family = family_of(real)};
    if (inet_pton(address.family, leaf_value(real, "address"), address.octets) != 1)
        return false;
    EACH_VRRP_ADDRESS(instance, gateway) {
        const struct gateway_subnet *subnet =
            find_subnet(links, leaf_value_or(gateway, "interface", interface), &address);
        if (subnet && family_of(gateway) == address.family)
            return memcmp(subnet->own.octets, address.octets, sizeof address.octets) != 0;
    }
    return false;
}

bool gateway_is_of(struct gateway_links *links, const struct lyd_node *instance,
                   const struct lyd_node *server)
{
    const char *interface = leaf_value(server, "bind-address/interface");
    if (!interface || leaf_is(server, "source-nat", "true") ||
        leaf_is(server, "enabled", "false") ||
        strcmp(leaf_value_or(server, "director", "main"), "main") != 0)
        return false;
    const char *method = leaf_value_or(server, "forwarding-method", "nat");
    CHILDREN(server, "real-server", real) {
        if (strcmp(leaf_value_or(real, "forwarding-method", method), "nat") != 0)
            continue;
        if (!links->read)
            read_links(links);
        /*
         * An address on a loopback or non-ARP interface is bound on all members, so it depends on
         * no VRRP instance.
         */
        if (shares_link(links, instance, real))
            return !find_subnet(links, interface, &(struct address){0});
    }
    return false;
}

void gateway_links_clear(struct gateway_links *links)
{
    free(links->subnets);
    *links = (struct gateway_links){0};
}
