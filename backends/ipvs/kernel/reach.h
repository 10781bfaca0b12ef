/*
 * What decides whether packets get to IPVS and on to real servers, and whether replies get back:
 * local addresses, routes, links and forwarding of a network namespace.
 *
 * A reach is for one look, by one thread: it keeps the kernel's answers. Errors are errnos.
 */
#ifndef NORIA_IPVS_REACH_H
#define NORIA_IPVS_REACH_H

#include <net/if.h>

#include "backends/ipvs/kernel/prefixes.h"

/** So many addresses are looked up one by one; of further ones, one for each route. */
#define IPVS_REACH_SINGLES 64

/** How an address is reached. */
enum ipvs_route_kind {
    IPVS_ROUTE_UNKNOWN,  /**< It has not been looked up; never a result. */
    IPVS_ROUTE_LOCAL,    /**< It is the node's own. */
    IPVS_ROUTE_DIRECT,   /**< It is on a link. */
    IPVS_ROUTE_GATEWAY,  /**< By a router. */
    IPVS_ROUTE_UNLINKED, /**< By an interface without a carrier. */
    IPVS_ROUTE_NONE,     /**< There is no route, or one that drops or rejects packets. */
};

/** The way to an address. */
struct ipvs_route {
    enum ipvs_route_kind kind;
    bool forwards;               /**< Packets that come back this way are forwarded. */
    char interface[IF_NAMESIZE]; /**< "" without a route. */
};

/** What is known of a namespace; {0} is nothing. All is owned, and the sets are sorted. */
struct ipvs_reach {
    struct ipvs_prefixes local;    /**< What the table 'local' delivers, by interfaces that run. */
    struct ipvs_prefixes unlinked; /**< The same by interfaces that are down or have no carrier. */
    struct ipvs_prefixes parked;   /**< Those of unlinked whose interface has no neighbours. */
    bool some_forward_ipv4;        /**< At least one interface forwards. */
    struct ipvs_lookups *lookups;  /**< The socket, and the answers so far. */
};

/**
 * Read local addresses and the settings of forwarding (RTM_GETROUTE, RTM_GETNETCONF).
 * @param path Of the namespace, as of ipvs_route_open(). Borrowed until the reach is cleared.
 * @param[out] reach Empty before; to be cleared, also after an error.
 */
int ipvs_reach_read(const char *path, struct ipvs_reach *reach);

/** Whether an address is the node's own, on any interface. */
bool ipvs_reach_is_local(const struct ipvs_reach *reach, const struct ipvs_prefix *address);

/** Find the way to an address as IPVS does, by the kernel's rules and routes. After a reading. */
int ipvs_reach_route(struct ipvs_reach *reach, const struct ipvs_prefix *address,
                     struct ipvs_route *route);

/** Free what a reach owns, and empty it. */
void ipvs_reach_clear(struct ipvs_reach *reach);

#endif
