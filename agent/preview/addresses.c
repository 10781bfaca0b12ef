#include "agent/preview/addresses.h"

#include <net/if.h>

#include "agent/datastore/lookup.h"
#include "agent/group/interfaces.h"
#include "base/interface.h"
#include "base/ip_address.h"

/* A preview probes only so many addresses, so that a large import does not flood the link. */
#define PROBED_MAX 256

struct new_address {
    const struct lyd_node *setting;
    const char *interface;
    struct ip_address address;
};

static const struct ifaddrs *get_links(struct preview *preview)
{
    return preview->links || !getifaddrs(&preview->links) ? preview->links : NULL;
}

bool preview_lacks_interface(const struct preview *preview, const char *interface)
{
    if (!interface)
        return false;
    if (preview->member == preview->self)
        return !interface_exists(interface);
    const json_t *interfaces = group_member_report(
        preview->agent->group, preview->members[preview->member].id, GROUP_INTERFACES);
    return json_is_object(interfaces) && !json_object_get(interfaces, interface);
}

bool preview_lacks_address(const struct preview *preview, const char *address)
{
    json_auto_t *interfaces =
        preview->member == preview->self
            ? group_read_interfaces()
            : json_deep_copy(group_member_report(
                  preview->agent->group, preview->members[preview->member].id, GROUP_INTERFACES));
    const char *name;
    json_t *addresses;
    json_object_foreach(interfaces, name, addresses)
    {
        if (!json_is_object(addresses) || json_object_get(addresses, address))
            return false;
    }
    return json_is_object(interfaces);
}

static unsigned read_length(const struct ifaddrs *link)
{
    const struct ip_address mask = ip_of_socket(link->ifa_netmask);
    unsigned length = 0;
    for (size_t i = 0; i < sizeof(mask.octets); i++)
        length += (unsigned)__builtin_popcount(mask.octets[i]);
    return length;
}

void preview_check_prefix(struct preview *preview, const struct lyd_node *setting,
                          const char *address)
{
    struct ip_address prefix;
    if (!leaf_value(setting, "prefix-length") || leaf_flag(setting, "no-prefix-route") ||
        !ip_parse(address, &prefix))
        return;
    prefix.length = (uint8_t)leaf_number(setting, "prefix-length");
    for (const struct ifaddrs *link = get_links(preview); link; link = link->ifa_next) {
        const struct ip_address own = ip_of_socket(link->ifa_addr);
        const unsigned length = read_length(link);
        if (length <= prefix.length || length == own.length || !ip_covers(prefix, own))
            continue;
        preview_add(preview, EFFECT_UNSERVED, true, preview_setting(setting, "prefix-length"),
                    "%s/%u is wider than the network /%u of %s. Clients in the rest of that prefix "
                    "will get no replies.",
                    address, prefix.length, length, link->ifa_name);
        return;
    }
}

void preview_new_address(struct preview *preview, const struct lyd_node *setting,
                         const char *address, const char *interface, bool takes_own)
{
    struct new_address new = {.setting = setting, .interface = interface};
    if (preview->address_count == PROBED_MAX || !ip_parse(address, &new.address))
        return;
    for (size_t i = 0; i < preview->address_count; i++)
        if (ip_equal(preview->addresses[i].address, new.address))
            return;
    ARRAY_APPEND(preview->addresses, preview->address_count, preview->address_room, new);
    for (const struct ifaddrs *link = get_links(preview); takes_own && link; link = link->ifa_next)
        if (!(link->ifa_flags & (IFF_LOOPBACK | IFF_NOARP)) &&
            ip_equal(ip_of_socket(link->ifa_addr), new.address))
            preview_add(preview, EFFECT_IN_USE, true, setting,
                        "%s is already in use on this node, which may lose that address.", address);
}

static void on_heard(void *arg, struct link_address heard, uint64_t mac)
{
    struct preview *preview = arg;
    char text[INET6_ADDRSTRLEN];
    for (size_t i = 0; i < preview->address_count; i++) {
        const struct new_address *new = &preview->addresses[i];
        if (ip_equal(new->address, ip_of_octets(heard.family, heard.octets)))
            preview_add(preview, EFFECT_IN_USE, true, new->setting,
                        "%s is already in use: another host answers for it on %s.",
                        ip_text(new->address, text), new->interface);
    }
}

void preview_probe(struct preview *preview, struct neighbours *neighbours, bool again)
{
    neighbours_read(neighbours, on_heard, preview);
    for (size_t i = 0; again && i < preview->address_count; i++) {
        const struct new_address *new = &preview->addresses[i];
        neighbours_probe(neighbours, (struct link_address){new->interface, new->address.family,
                                                           new->address.octets});
    }
}
