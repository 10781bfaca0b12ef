/*
 * Virtual servers with extra ports. IPVS has no lists of ports, so such a virtual server is the
 * service of a firewall mark, which the agent's rules set. Pure functions over validated data; any
 * thread.
 */
#ifndef NORIA_IPVS_PORTS_H
#define NORIA_IPVS_PORTS_H

#include "backends/ipvs/kernel/service.h"

/** The name of the leaf-list. */
#define IPVS_EXTRA_PORT "extra-port"

/** Ports from the first to the last, in host order. */
struct ipvs_port_range {
    uint16_t first, last;
};

/**
 * Walk the leaf port of a virtual server, and then its extra ports.
 * @param leaf The previous one, or NULL.
 * @param[out] range Its ports.
 * @return The next leaf, or NULL.
 */
const struct lyd_node *ipvs_ports_next(const struct lyd_node *server, const struct lyd_node *leaf,
                                       struct ipvs_port_range *range);

/** A port of a range that a virtual server has as its port or as an extra port; 0: none. */
uint16_t ipvs_ports_find(const struct lyd_node *server, struct ipvs_port_range range);

/**
 * The mark for an address, a protocol and a port. It is the same on each node and in each version,
 * as the synchronisation of connections needs.
 */
uint32_t ipvs_ports_mark(const struct ipvs_service_id *id);

/** Whether an identity from the configuration is that of a virtual server with extra ports. */
static inline bool ipvs_has_extra_ports(const struct ipvs_service_id *id)
{
    return id->mark && id->protocol;
}

#endif
