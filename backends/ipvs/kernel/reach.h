/*
 * Reads the local addresses, routes, links and forwarding settings of a network namespace. These
 * decide whether packets reach IPVS and the real servers, and whether replies get back.
 *
 * A struct ipvs_reach caches the kernel's replies and never refreshes them, so use it for one
 * inspection only, on one thread. Errors are returned as errnos.
 */
#ifndef NORIA_IPVS_REACH_H
#define NORIA_IPVS_REACH_H

#include <net/if.h>

#include "backends/ipvs/kernel/prefixes.h"

/**
 * The routes of up to this many addresses are looked up individually. Further addresses share one
 * lookup if they match the same route prefix.
 */
#define IPVS_REACH_SINGLES 64

/** How an address is reached. */
enum ipvs_route_kind {
    IPVS_ROUTE_UNKNOWN,  /**< Not looked up yet. Never returned as a result. */
    IPVS_ROUTE_LOCAL,    /**< The address is the node's own. */
    IPVS_ROUTE_DIRECT,   /**< The address is on a directly connected link. */
    IPVS_ROUTE_GATEWAY,  /**< The route goes through a router. */
    IPVS_ROUTE_UNLINKED, /**< The route's interface has no carrier. */
    IPVS_ROUTE_NONE,     /**< There is no route, or one that drops or rejects packets. */
};

/** The route to an address. */
struct ipvs_route {
    enum ipvs_route_kind kind;
    bool forwards;               /**< Packets that come back on this interface are forwarded. */
    char interface[IF_NAMESIZE]; /**< "" if there is no route. */
};

/**
 * The addresses and routing of a namespace. {0} is empty. The struct owns all its data, and the
 * prefix sets are sorted.
 */
struct ipvs_reach {
    /** The prefixes in the routing table 'local' whose interface is running. */
    struct ipvs_prefixes local;
    /** The local prefixes whose interface is down or has no carrier. */
    struct ipvs_prefixes unlinked;
    /** The subset of `unlinked` whose interface has no neighbours (IFF_NOARP). */
    struct ipvs_prefixes parked;
    bool some_forward_ipv4;       /**< At least one interface forwards IPv4. */
    struct ipvs_lookups *lookups; /**< The socket, and the cached lookups. */
};

/**
 * Read the local addresses and the forwarding settings (RTM_GETROUTE, RTM_GETNETCONF).
 * @param path The path of the namespace, as for ipvs_route_open(). Borrowed until `reach` is
 *     cleared.
 * @param[out] reach Must be empty. Call ipvs_reach_clear() afterwards, even after an error.
 */
int ipvs_reach_read(const char *path, struct ipvs_reach *reach);

/** Whether an address is the node's own, on any interface. */
bool ipvs_reach_is_local(const struct ipvs_reach *reach, const struct ip_address *address);

/**
 * Look up the route to an address as IPVS does, using both the routing rules and the routing
 * tables. Call ipvs_reach_read() first.
 */
int ipvs_reach_route(struct ipvs_reach *reach, const struct ip_address *address,
                     struct ipvs_route *route);

/** Free the contents of `reach`, and leave it empty. */
void ipvs_reach_clear(struct ipvs_reach *reach);

#endif
