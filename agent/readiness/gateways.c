#include "agent/readiness/gateways.h"

#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/node/vrrp_addresses.h"
#include "base/array.h"
#include "base/ip_address.h"

/*
 * A subnet of an interface. Address family 0 marks an interface that is a loopback or has no ARP.
 */
struct gateway_subnet {
    char interface[IF_NAMESIZE];
    struct ip_address own; /* with the subnet's prefix length */
    enum { LINK_NOT_ASKED, LINK_BRIDGE, LINK_OTHER } link;
};

static const struct gateway_subnet *find_subnet(const struct gateway_links *links,
                                                const char *interface, struct ip_address address)
{
    for (size_t i = 0; i < links->count; i++) {
        const struct gateway_subnet *subnet = &links->subnets[i];
        if (!strcmp(subnet->interface, interface) && ip_covers(subnet->own, address))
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
        const struct ip_address mask = ip_of_socket(link->ifa_netmask);
        unsigned length = 0;
        for (size_t i = 0; i < sizeof mask.octets; i++)
            length += (unsigned)__builtin_popcount(mask.octets[i]);
        subnet.own = ip_of_socket(link->ifa_addr);
        if (!subnet.own.family || length == mask.length)
            return;
        subnet.own.length = length;
    }
    if (!find_subnet(links, subnet.interface, subnet.own))
        ARRAY_APPEND(links->subnets, links->count, links->room, subnet);
}

static int compare_addresses(const void *one, const void *other)
{
    return memcmp(one, other, sizeof(struct ip_address));
}

static void read_links(struct gateway_links *links)
{
    struct ifaddrs *all;
    links->read = true;
    links->failed = getifaddrs(&all) != 0;
    if (links->failed)
        return;
    for (const struct ifaddrs *link = all; link; link = link->ifa_next) {
        add_subnet(links, link);
        ARRAY_APPEND(links->own, links->own_count, links->own_room, ip_of_socket(link->ifa_addr));
    }
    if (links->own_count)
        qsort(links->own, links->own_count, sizeof(*links->own), compare_addresses);
    freeifaddrs(all);
}

static bool shares_link(const struct gateway_links *links, const struct lyd_node *instance,
                        const struct lyd_node *real)
{
    const char *interface = leaf_value_or(instance, "interface", "");
    struct ip_address address;
    if (!ip_parse(leaf_value(real, "address"), &address))
        return false;
    EACH_VRRP_ADDRESS(instance, gateway) {
        const struct gateway_subnet *subnet =
            find_subnet(links, leaf_value_or(gateway, "interface", interface), address);
        if (subnet && ip_family(leaf_value(gateway, "address")) == address.family)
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
            return !find_subnet(links, interface, (struct ip_address){0});
    }
    return false;
}

static bool is_bridge(const char *interface)
{
    struct ethtool_drvinfo info = {.cmd = ETHTOOL_GDRVINFO};
    struct ifreq request = {.ifr_data = (void *)&info};
    snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", interface);
    const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return false;
    const bool is_known = !ioctl(fd, SIOCETHTOOL, &request);
    close(fd);
    return is_known && !strcmp(info.driver, "bridge");
}

/* Containers and virtual machines of this node have their addresses on one of its bridges. */
static bool is_behind_bridge(struct gateway_links *links, struct ip_address address)
{
    for (size_t i = 0; i < links->count; i++) {
        struct gateway_subnet *at = &links->subnets[i];
        if (!ip_covers(at->own, address))
            continue;
        if (at->link == LINK_NOT_ASKED)
            at->link = is_bridge(at->interface) ? LINK_BRIDGE : LINK_OTHER;
        if (at->link == LINK_BRIDGE)
            return true;
    }
    return false;
}

bool gateway_has_own_server(struct gateway_links *links, const struct lyd_node *server)
{
    struct ip_address address;
    if (!links->read)
        read_links(links);
    CHILDREN(server, "real-server", real)
        if (ip_parse(leaf_value(real, "address"), &address) &&
            ((address.family == AF_INET && address.octets[0] == IN_LOOPBACKNET) ||
             (links->own_count && bsearch(&address, links->own, links->own_count, sizeof(address),
                                          compare_addresses)) ||
             is_behind_bridge(links, address)))
            return true;
    return false;
}

void gateway_links_clear(struct gateway_links *links)
{
    free(links->own);
    free(links->subnets);
    *links = (struct gateway_links){0};
}
