#include "agent/group/interfaces.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "agent/group/internal.h"
#include "base/ip_address.h"

/* These limits keep the status message small. */
#define INTERFACES_MAX 64
#define ADDRESSES_MAX 16

json_t *group_read_interfaces(void)
{
    struct ifaddrs *all;
    char name[IF_NAMESIZE], text[INET6_ADDRSTRLEN];
    if (getifaddrs(&all))
        return json_null();
    json_auto_t *interfaces = json_object();
    for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next) {
        snprintf(name, sizeof(name), "%.*s", (int)strcspn(entry->ifa_name, ":"), entry->ifa_name);
        if (!json_object_get(interfaces, name))
            json_object_set_new(interfaces, name, json_object());
        json_t *addresses = json_object_get(interfaces, name);
        if (*ip_text(ip_of_socket(entry->ifa_addr), text))
            json_object_set_new(addresses, text, json_true());
        if (json_object_size(addresses) > ADDRESSES_MAX)
            json_object_set_new(interfaces, name, json_null());
    }
    freeifaddrs(all);
    return json_object_size(interfaces) > INTERFACES_MAX ? json_null() : json_incref(interfaces);
}

const json_t *group_member_report(struct group *group, uint32_t member, const char *key)
{
    const struct group_peer *peer = group_peer(group, member);
    return peer ? json_object_get(group_summary_of(peer), key) : NULL;
}

const char *group_ring_address(const struct group *group, size_t link)
{
    const struct roster_member *self =
        group ? roster_find(&group->membership.roster, group->membership.self) : NULL;
    return self && *self->addresses[link] ? self->addresses[link] : NULL;
}
