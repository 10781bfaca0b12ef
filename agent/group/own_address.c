/*
 * The node's own addresses.
 */
#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/sharing.h"
#include "agent/group/fixed_addresses.h"
#include "agent/group/internal.h"
#include "base/ip_address.h"
#include "base/string_match.h"

static void find_default_interface(char name[IF_NAMESIZE])
{
    AUTO_FCLOSE FILE *routes = fopen("/proc/self/net/route", "re");
    char line[256], interface[IF_NAMESIZE], mask[9];
    *name = '\0';
    while (routes && !*name && fgets(line, sizeof(line), routes))
        if (sscanf(line, "%15s %*s %*s %*s %*s %*s %*s %8s", interface, mask) == 2 &&
            !strcmp(mask, "00000000"))
            memcpy(name, interface, sizeof(interface));
}

/*
 * Rate an interface's address as a candidate for the node's main address; higher is better. 0 means
 * that other nodes cannot use it.
 */
static int rank_of(const struct ifaddrs *entry, const char *preferred)
{
    const union socket_address *address = (const void *)entry->ifa_addr;
    const int bonus = strcmp(entry->ifa_name, preferred) ? 0 : 2;
    if (!address || !(entry->ifa_flags & IFF_UP) || entry->ifa_flags & IFF_LOOPBACK)
        return 0;
    const int family = entry->ifa_addr->sa_family;
    if (family == AF_INET)
        return bonus + 2;
    return family != AF_INET6 || IN6_IS_ADDR_LINKLOCAL(&address->v6.sin6_addr) ? 0 : bonus + 1;
}

bool group_own_address(const json_t *moving, char address[GROUP_ADDRESS_SIZE])
{
    struct ifaddrs *all;
    char preferred[IF_NAMESIZE], text[GROUP_ADDRESS_SIZE];
    int best = 0;
    find_default_interface(preferred);
    if (getifaddrs(&all))
        return false;
    for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next) {
        const int rank = rank_of(entry, preferred);
        if (rank <= best || json_object_get(moving, ip_text(ip_of_socket(entry->ifa_addr), text)))
            continue;
        memcpy(address, text, sizeof(text));
        best = rank;
    }
    freeifaddrs(all);
    return best;
}

bool group_lacks_address(const char *address)
{
    struct ifaddrs *all;
    char text[GROUP_ADDRESS_SIZE];
    bool found = starts_with(address, "127."); /* all of 127.0.0.0/8 is local */
    if (getifaddrs(&all))
        return false;
    for (const struct ifaddrs *entry = all; entry && !found; entry = entry->ifa_next)
        found = entry->ifa_addr && !uv_ip_name(entry->ifa_addr, text, sizeof(text)) &&
                !strcmp(text, address);
    freeifaddrs(all);
    return !found;
}

void group_add_own_addresses(json_t *owners, const char *name)
{
    struct ifaddrs *all;
    char text[GROUP_ADDRESS_SIZE];
    if (getifaddrs(&all))
        return;
    for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next)
        if (rank_of(entry, "") && !(entry->ifa_flags & IFF_NOARP) &&
            !uv_ip_name(entry->ifa_addr, text, sizeof(text)))
            json_object_set_new(owners, text, json_string(name));
    freeifaddrs(all);
}

json_t *group_fixed_addresses(const struct snapshot *configuration)
{
    struct ifaddrs *all;
    char text[GROUP_ADDRESS_SIZE];
    if (getifaddrs(&all))
        return NULL;
    json_auto_t *moving = group_moving_addresses(configuration);
    json_t *fixed = json_object();
    for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next)
        if (rank_of(entry, "") &&
            !json_object_get(moving, ip_text(ip_of_socket(entry->ifa_addr), text)))
            json_object_set_new(fixed, text, json_true());
    freeifaddrs(all);
    return fixed;
}

const char *group_find_member(const struct group *group, const char *host, const char *address)
{
    const char *found = NULL;
    for (size_t i = 0; group && i < group->membership.roster.count; i++) {
        const struct roster_member *member = &group->membership.roster.members[i];
        if (sharing_same_node(member->name, host))
            return member->name;
        ROSTER_EACH_LINK(&group->membership.roster, link)
            if (same_string(member->addresses[link], address))
                found = member->name;
    }
    return found;
}
