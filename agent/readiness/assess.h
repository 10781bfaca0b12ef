/*
 * Computes whether this node is ready to serve each service (a VRRP instance, virtual address,
 * route or volume), from the configuration and the current faults. The functions are pure. Any
 * thread.
 */
#ifndef NORIA_READINESS_ASSESS_H
#define NORIA_READINESS_ASSESS_H

#include <jansson.h>

#include "agent/event/findings.h"

/** The schema paths of the configured VRRP instances and replicated volumes. */
#define INSTANCES "/noria-vrrp:vrrp/instance"
#define RESOURCES "/noria-volume:volumes/resource"

/**
 * Whether a configuration has any service whose readiness is assessed: a VRRP instance, a volume,
 * or a virtual server that binds an address or announces a route.
 */
bool assess_has_services(const struct schema *schema, const struct snapshot *running);

/**
 * Assess whether this node is ready to serve each of its services.
 * @param findings The node's current faults and other conditions, or NULL if there are none.
 * @param[out] settling Whether any service is in the state READINESS_NOT_YET.
 * @return The sections of a report that conditions decide (report_format.h), or NULL if out of
 * memory.
 */
json_t *assess_services(const struct schema *schema, const struct snapshot *running,
                        const struct findings *findings, bool *settling);

/**
 * Return SERVICE_ROUTE if the virtual server announces a route, and otherwise SERVICE_ADDRESS if it
 * binds an address. Return SERVICE_KINDS if it does neither.
 */
enum service_kind assess_kind_of_server(const struct lyd_node *server);

/**
 * Whether `target` listens on one of a VRRP instance's addresses. A target with a firewall mark
 * always counts, because the mark may match any address.
 * @param target A virtual server, or an entry of its list "member".
 */
bool assess_is_reached_by(const struct lyd_node *target, const struct lyd_node *instance);

#endif
