#include "backends/ipvs/addresses/own_clients.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/kernel/area.h"
#include "base/array.h"
#include "base/ip_address.h"

struct ipvs_own_route {
    uint32_t address, source; /* In network byte order. */
    uint32_t interface;       /* That of the source. A strict rp_filter expects replies there. */
};

void ipvs_own_routes_want(int fd, struct ipvs_own_routes *wanted,
                          const struct ipvs_address *address, const struct lyd_node *server,
                          const struct ipvs_addresses *held)
{
    CHILDREN(server, "real-server", real) {
        struct ip_address source;
        if (!ip_parse(leaf_value(real, "address"), &source) || source.family != AF_INET)
            continue;
        for (size_t i = 0; i < held->count; i++) {
            const struct ipvs_address *own = &held->list[i];
            if (own->scope == RT_SCOPE_HOST ||
                !ip_equal(source, ip_of_octets(own->family, own->address)))
                continue;
            struct ipvs_own_route route = {.interface = ipvs_interface_index(fd, own->interface)};
            memcpy(&route.address, address->address, sizeof route.address);
            memcpy(&route.source, own->address, sizeof route.source);
            ARRAY_APPEND(wanted->list, wanted->count, wanted->room, route);
            return;
        }
    }
}

static uint32_t read_attribute(const struct nlmsghdr *msg, int type)
{
    const struct nlattr *found =
        nlmsg_find_attr((struct nlmsghdr *)msg, sizeof(struct rtmsg), type);
    return found ? nla_get_u32(found) : 0;
}

static int take_route(int fd, const struct nlmsghdr *msg, void *data)
{
    struct ipvs_own_routes *found = data;
    const struct rtmsg *body = nlmsg_data(msg);
    if (msg->nlmsg_type != RTM_NEWROUTE || body->rtm_table != RT_TABLE_LOCAL ||
        body->rtm_protocol != IPVS_ADDRESS_PROTOCOL)
        return 0;
    const struct ipvs_own_route route = {read_attribute(msg, RTA_DST),
                                         read_attribute(msg, RTA_PREFSRC),
                                         read_attribute(msg, RTA_OIF)};
    ARRAY_APPEND(found->list, found->count, found->room, route);
    return 0;
}

/* Without NLM_F_APPEND, a new route precedes those of the kernel. Return 0 or an errno. */
static int change(int fd, int type, const struct ipvs_own_route *route)
{
    const struct rtmsg body = {.rtm_family = AF_INET,
                               .rtm_dst_len = 32,
                               .rtm_table = RT_TABLE_LOCAL,
                               .rtm_protocol = IPVS_ADDRESS_PROTOCOL,
                               .rtm_scope = RT_SCOPE_HOST,
                               .rtm_type = RTN_LOCAL};
    const int flags = NLM_F_ACK | (type == RTM_NEWROUTE ? NLM_F_CREATE : 0);
    struct nl_msg *msg = ipvs_route_request(type, flags, &body, sizeof body);
    nla_put_u32(msg, RTA_DST, route->address);
    nla_put_u32(msg, RTA_PREFSRC, route->source);
    nla_put_u32(msg, RTA_OIF, route->interface);
    const int error = ipvs_route_ask(fd, msg, NULL, NULL);
    return error == ESRCH || error == EEXIST ? 0 : error;
}

static bool has(const struct ipvs_own_routes *routes, const struct ipvs_own_route *route)
{
    for (size_t i = 0; i < routes->count; i++)
        if (!memcmp(&routes->list[i], route, sizeof *route))
            return true;
    return false;
}

bool ipvs_own_routes_apply(int fd, struct ipvs_own_routes *wanted)
{
    const struct rtmsg filter = {
        .rtm_family = AF_INET, .rtm_table = RT_TABLE_LOCAL, .rtm_protocol = IPVS_ADDRESS_PROTOCOL};
    struct ipvs_own_routes found = {0};
    int error = ipvs_route_dump(fd, RTM_GETROUTE, &filter, sizeof filter, take_route, &found);
    if (error == ENOENT) /* A namespace without addresses has no table yet. */
        error = 0;
    for (size_t i = 0; i < found.count && !error; i++)
        if (!has(wanted, &found.list[i]))
            error = change(fd, RTM_DELROUTE, &found.list[i]);
    for (size_t i = 0; i < wanted->count && !error; i++)
        if (!has(&found, &wanted->list[i]))
            error = change(fd, RTM_NEWROUTE, &wanted->list[i]);
    if (error)
        log_warning(AREA_IPVS,
                    "local-real-server: cannot adjust the routes for this node's own "
                    "clients: %s",
                    strerrordesc_np(error));
    free(found.list);
    free(wanted->list);
    *wanted = (struct ipvs_own_routes){0};
    return !error;
}
