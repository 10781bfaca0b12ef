/*
 * Virtual servers with extra ports. IPVS has no lists of ports, so such a virtual server becomes a
 * firewall mark service, and the agent's nftables rules set the mark. The functions are pure, and
 * take validated data. Any thread.
 */
#ifndef NORIA_IPVS_PORTS_H
#define NORIA_IPVS_PORTS_H

#include "backends/ipvs/kernel/service.h"

/** The name of the leaf-list with a virtual server's extra ports. */
#define IPVS_EXTRA_PORT "extra-port"

/** An inclusive range of ports, in host byte order. */
struct ipvs_port_range {
    uint16_t first, last;
};

/**
 * Iterate over a virtual server's leaf "port", and then its extra ports.
 * @param leaf The previous leaf, or NULL to start.
 * @param[out] range The ports of the returned leaf.
 * @return The next leaf, or NULL at the end.
 */
const struct lyd_node *ipvs_ports_next(const struct lyd_node *server, const struct lyd_node *leaf,
                                       struct ipvs_port_range *range);

/**
 * Return a port in `range` that is a virtual server's port or extra port, or 0 if there is none.
 */
uint16_t ipvs_ports_find(const struct lyd_node *server, struct ipvs_port_range range);

/**
 * Return the firewall mark for a virtual server with extra ports, computed from its address,
 * protocol and port. The mark is the same on every node and in every version, which connection
 * synchronisation requires.
 */
uint32_t ipvs_ports_mark(const struct ipvs_service_id *id);

/**
 * Return whether a service id that was read from the configuration belongs to a virtual server with
 * extra ports.
 */
static inline bool ipvs_has_extra_ports(const struct ipvs_service_id *id)
{
    return id->mark && id->protocol;
}

#endif
