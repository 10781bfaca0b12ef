/*
 * Finds the VRRP instances that a bound address depends on.
 *
 * With nat, replies go to the real servers' gateway. If VRRP moves that gateway, a bound address
 * works only on the master. The real servers' routes are unknown, so a VRRP address on their link
 * counts as their gateway. Any thread.
 */
#ifndef NORIA_READINESS_GATEWAYS_H
#define NORIA_READINESS_GATEWAYS_H

#include <stdbool.h>
#include <stddef.h>

struct lyd_node;

/**
 * A cache of the node's interfaces and subnets, which is filled on first use. Initialise it with
 * {0}.
 */
struct gateway_links {
    struct gateway_subnet *subnets; /**< Owned. */
    size_t count, room;
    bool read;
    bool failed; /**< The interfaces could not be read, so the results are invalid. */
};

/** Whether a virtual server binds an address, and gets its replies through a VRRP instance. */
bool gateway_is_of(struct gateway_links *links, const struct lyd_node *instance,
                   const struct lyd_node *server);

/** Free what the links own. */
void gateway_links_clear(struct gateway_links *links);

#endif
