#include "backends/ipvs/kernel/reach.h"

#include <errno.h>
#include <linux/netconf.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "backends/ipvs/kernel/rtnetlink.h"
#include "base/array.h"

#define TARGETS_MOST 20000 /* With more routes than this, single lookups cost less than a dump. */
#define FORCE_FORWARDING 9 /* NETCONFA_FORCE_FORWARDING, since Linux 6.17 */
#define RTA_LAST_READ RTA_VIA

static const uint8_t families[] = {AF_INET, AF_INET6};

/* An interface on which the kernel forwards incoming packets. */
struct forwarder {
    uint8_t family;
    int32_t interface; /* The interface index. For IPv6 it may be NETCONFA_IFINDEX_ALL. */
};

struct ipvs_lookups {
    int fd;
    const char *path;
    struct ipvs_interface interface; /* That of the last route. */
    struct forwarder *forwarders;
    size_t forwarder_count, forwarder_room;
    struct ip_address singles[IPVS_REACH_SINGLES];
    struct ipvs_route single_routes[IPVS_REACH_SINGLES];
    size_t single_count;
    /*
     * The destination prefixes of all routes and rules. Addresses with the same longest match share
     * a route.
     */
    struct ipvs_prefixes targets;
    /*
     * The cached route for each prefix in `targets`. Two more follow, for the IPv4 and the IPv6
     * addresses that match no prefix.
     */
    struct ipvs_route *target_routes;
    /*
     * Reading `targets` was attempted. If `target_routes` is still NULL, that failed, for example
     * because there were too many routes.
     */
    bool targets_read;
};

/* Parse the destination of a route or a rule. A rule's header and FRA_DST have the same layout. */
static bool parse_route(const struct nlmsghdr *msg, struct nlattr *attrs[RTA_LAST_READ + 1],
                        struct ip_address *prefix)
{
    const struct rtmsg *body = nlmsg_data(msg);
    if (nlmsg_parse((struct nlmsghdr *)msg, sizeof *body, attrs, RTA_LAST_READ, NULL) < 0 ||
        (body->rtm_family != AF_INET && body->rtm_family != AF_INET6) || body->rtm_dst_len > 128)
        return false;
    *prefix = (struct ip_address){.length = body->rtm_dst_len, .family = body->rtm_family};
    if (attrs[RTA_DST])
        nla_memcpy(prefix->octets, attrs[RTA_DST], sizeof prefix->octets);
    *prefix = ip_prefix(*prefix, prefix->length); /* A rule may still have host bits. */
    return true;
}

/* Local addresses and forwarding. */

static int take_local(int fd, const struct nlmsghdr *msg, void *data)
{
    struct ipvs_reach *reach = data;
    struct ipvs_interface *interface = &reach->lookups->interface;
    struct nlattr *attrs[RTA_LAST_READ + 1];
    struct ip_address prefix;
    const struct rtmsg *body = nlmsg_data(msg);
    if (msg->nlmsg_type != RTM_NEWROUTE || !parse_route(msg, attrs, &prefix) ||
        body->rtm_type != RTN_LOCAL || body->rtm_table != RT_TABLE_LOCAL)
        return 0;
    ipvs_interface_read(fd, attrs[RTA_OIF] ? nla_get_u32(attrs[RTA_OIF]) : 0, interface);
    const bool linked = !interface->index || interface->flags & IFF_RUNNING;
    if (!linked && interface->flags & IFF_NOARP)
        ipvs_prefixes_add(&reach->parked, &prefix);
    ipvs_prefixes_add(linked ? &reach->local : &reach->unlinked, &prefix);
    return 0;
}

/*
 * Record an interface if it forwards packets. For IPv4, the kernel uses the forwarding sysctl of
 * the incoming interface. For IPv6, it uses the sysctl of 'all', unless the interface has
 * force_forwarding set.
 */
static int take_forwarding(int fd, const struct nlmsghdr *msg, void *data)
{
    struct ipvs_reach *reach = data;
    struct ipvs_lookups *lookups = reach->lookups;
    struct nlattr *attrs[FORCE_FORWARDING + 1];
    const struct netconfmsg *body = nlmsg_data(msg);
    if (msg->nlmsg_type != RTM_NEWNETCONF ||
        nlmsg_parse((struct nlmsghdr *)msg, sizeof *body, attrs, FORCE_FORWARDING, NULL) < 0 ||
        !attrs[NETCONFA_IFINDEX])
        return 0;
    const struct forwarder forwarder = {body->ncm_family, nla_get_s32(attrs[NETCONFA_IFINDEX])};
    const bool four = forwarder.family == AF_INET;
    const bool all = forwarder.interface == NETCONFA_IFINDEX_ALL;
    const struct nlattr *setting = attrs[four || all ? NETCONFA_FORWARDING : FORCE_FORWARDING];
    if (forwarder.interface == NETCONFA_IFINDEX_DEFAULT || !setting || !nla_get_s32(setting))
        return 0;
    reach->some_forward_ipv4 |= four;
    if (!four || !all)
        ARRAY_APPEND(lookups->forwarders, lookups->forwarder_count, lookups->forwarder_room,
                     forwarder);
    return 0;
}

int ipvs_reach_read(const char *path, struct ipvs_reach *reach)
{
    struct ipvs_lookups *lookups = reach->lookups = xcalloc(1, sizeof *lookups);
    lookups->path = path;
    int error = ipvs_route_open(path, 0, &lookups->fd);
    for (size_t i = 0; i < sizeof families && !error; i++) {
        struct rtmsg routes = {.rtm_family = families[i], .rtm_table = RT_TABLE_LOCAL};
        struct netconfmsg settings = {.ncm_family = families[i]};
        error =
            ipvs_route_dump(lookups->fd, RTM_GETROUTE, &routes, sizeof routes, take_local, reach);
        if (!error || error == ENOENT) /* ENOENT: the table exists only once it has a route */
            error = ipvs_route_dump(lookups->fd, RTM_GETNETCONF, &settings, sizeof settings,
                                    take_forwarding, reach);
        if (error == EOPNOTSUPP && families[i] == AF_INET6) /* a kernel without IPv6 */
            error = 0;
    }
    ipvs_prefixes_sort(&reach->local);
    ipvs_prefixes_sort(&reach->unlinked);
    ipvs_prefixes_sort(&reach->parked);
    return error;
}

bool ipvs_reach_is_local(const struct ipvs_reach *reach, const struct ip_address *address)
{
    return ipvs_prefixes_have(&reach->local, address) ||
           ipvs_prefixes_have(&reach->unlinked, address);
}

/* Looking up one address. */

/* Return whether an interface forwards packets. Interface 0 means any interface. */
static bool forwards(const struct ipvs_reach *reach, uint8_t family, uint32_t interface)
{
    const struct ipvs_lookups *lookups = reach->lookups;
    if (!interface && family == AF_INET)
        return reach->some_forward_ipv4;
    for (size_t i = 0; i < lookups->forwarder_count; i++) {
        const struct forwarder *forwarder = &lookups->forwarders[i];
        if (forwarder->family == family &&
            (!interface || forwarder->interface < 0 || (uint32_t)forwarder->interface == interface))
            return true;
    }
    return false;
}

struct answer {
    struct ipvs_route route;
    uint32_t interface;
    struct ipvs_interface *last;
};

static int take_answer(int fd, const struct nlmsghdr *msg, void *data)
{
    struct answer *answer = data;
    struct ipvs_route *route = &answer->route;
    struct nlattr *attrs[RTA_LAST_READ + 1];
    struct ip_address prefix;
    const struct rtmsg *body = nlmsg_data(msg);
    if (msg->nlmsg_type != RTM_NEWROUTE || !parse_route(msg, attrs, &prefix) || !attrs[RTA_OIF] ||
        body->rtm_type == RTN_BLACKHOLE || body->rtm_type == RTN_UNREACHABLE ||
        body->rtm_type == RTN_PROHIBIT)
        return 0;
    answer->interface = nla_get_u32(attrs[RTA_OIF]);
    if (body->rtm_type == RTN_LOCAL) {
        route->kind = IPVS_ROUTE_LOCAL;
        return 0;
    }
    ipvs_interface_read(fd, answer->interface, answer->last);
    memcpy(route->interface, answer->last->name, IF_NAMESIZE);
    if (!(answer->last->flags & IFF_RUNNING))
        route->kind = IPVS_ROUTE_UNLINKED;
    else
        route->kind = attrs[RTA_GATEWAY] || attrs[RTA_VIA] ? IPVS_ROUTE_GATEWAY : IPVS_ROUTE_DIRECT;
    return 0;
}

/* Return whether an errno means no route, or a route of type unreachable, prohibit or blackhole. */
static bool means_no_route(int error)
{
    return error == ENETUNREACH || error == EHOSTUNREACH || error == EACCES || error == EINVAL;
}

static int look_up(const struct ipvs_reach *reach, const struct ip_address *address,
                   struct ipvs_route *route)
{
    struct rtmsg body = {.rtm_family = address->family, .rtm_dst_len = address->length};
    struct answer answer = {.route.kind = IPVS_ROUTE_NONE, .last = &reach->lookups->interface};
    struct nl_msg *msg = ipvs_route_request(RTM_GETROUTE, NLM_F_ACK, &body, sizeof body);
    nla_put(msg, RTA_DST, address->length / 8, address->octets);
    const int error = ipvs_route_ask(reach->lookups->fd, msg, take_answer, &answer);
    if (error && !means_no_route(error))
        return error;
    answer.route.forwards = forwards(reach, address->family, answer.interface);
    *route = answer.route;
    return 0;
}

/* Looking up many addresses. */

static int take_target(int fd, const struct nlmsghdr *msg, void *data)
{
    struct ipvs_prefixes *targets = data;
    struct nlattr *attrs[RTA_LAST_READ + 1];
    struct ip_address prefix;
    const struct rtmsg *body = nlmsg_data(msg);
    if ((msg->nlmsg_type != RTM_NEWROUTE && msg->nlmsg_type != RTM_NEWRULE) ||
        !parse_route(msg, attrs, &prefix) ||
        (body->rtm_table == RT_TABLE_LOCAL && body->rtm_type == RTN_LOCAL))
        return 0;
    if (targets->count == TARGETS_MOST)
        return E2BIG;
    ipvs_prefixes_add(targets, &prefix);
    return 0;
}

/*
 * Read the prefixes of all routes and rules. If that fails, each address is later looked up
 * individually. A separate socket is used, since an abandoned dump leaves a socket unusable.
 */
static void read_targets(struct ipvs_lookups *lookups)
{
    static const int types[] = {RTM_GETROUTE, RTM_GETRULE};
    int fd, error = ipvs_route_open(lookups->path, 0, &fd);
    lookups->targets_read = true;
    if (error)
        return;
    for (size_t i = 0; i < 2 * sizeof families && !error; i++) {
        struct rtmsg body = {.rtm_family = families[i / 2]};
        error =
            ipvs_route_dump(fd, types[i % 2], &body, sizeof body, take_target, &lookups->targets);
        if (error == EOPNOTSUPP || error == EAFNOSUPPORT) /* a kernel without IPv6 or rules */
            error = 0;
    }
    close(fd);
    ipvs_prefixes_sort(&lookups->targets);
    if (!error)
        lookups->target_routes =
            xcalloc(lookups->targets.count + 2, sizeof *lookups->target_routes);
}

/* Return the cache slot for an address's route, or NULL if it cannot be cached. */
static struct ipvs_route *find_place(struct ipvs_lookups *lookups, const struct ip_address *address)
{
    for (size_t i = 0; i < lookups->single_count && !lookups->target_routes; i++)
        if (!memcmp(&lookups->singles[i], address, sizeof *address))
            return &lookups->single_routes[i];
    if (lookups->single_count < IPVS_REACH_SINGLES) {
        lookups->singles[lookups->single_count] = *address;
        return &lookups->single_routes[lookups->single_count++];
    }
    if (!lookups->targets_read)
        read_targets(lookups);
    if (!lookups->target_routes)
        return NULL;
    const size_t at = ipvs_prefixes_match(&lookups->targets, address);
    return &lookups
                ->target_routes[at + (at == lookups->targets.count && address->family != AF_INET)];
}

int ipvs_reach_route(struct ipvs_reach *reach, const struct ip_address *address,
                     struct ipvs_route *route)
{
    if (ipvs_reach_is_local(reach, address)) {
        *route = (struct ipvs_route){.kind = IPVS_ROUTE_LOCAL};
        return 0;
    }
    struct ipvs_route *place = find_place(reach->lookups, address);
    if (!place)
        return look_up(reach, address, route);
    const int error = place->kind == IPVS_ROUTE_UNKNOWN ? look_up(reach, address, place) : 0;
    *route = *place;
    return error;
}

void ipvs_reach_clear(struct ipvs_reach *reach)
{
    struct ipvs_lookups *lookups = reach->lookups;
    if (lookups) {
        if (lookups->fd >= 0)
            close(lookups->fd);
        free(lookups->forwarders);
        ipvs_prefixes_clear(&lookups->targets);
        free(lookups->target_routes);
        free(lookups);
    }
    ipvs_prefixes_clear(&reach->local);
    ipvs_prefixes_clear(&reach->unlinked);
    ipvs_prefixes_clear(&reach->parked);
    *reach = (struct ipvs_reach){0};
}
