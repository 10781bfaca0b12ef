/*
 * Converts the configuration into the IPVS table that the kernel should have. The functions are
 * pure, and expect configuration that has passed YANG validation. Any thread.
 */
#ifndef NORIA_IPVS_DESIRED_H
#define NORIA_IPVS_DESIRED_H

#include "agent/datastore/entry.h"
#include "backends/ipvs/model/named.h"

/**
 * Get the identity of a virtual server's IPVS service, even if the server is disabled. For a group
 * of services, this is the first one (group.h lists them all).
 * @param node The virtual-server instance, from the datastore or from a copy.
 * @return Whether `node` names a service. If not, *id is undefined.
 */
bool ipvs_desired_service_id(const struct lyd_node *node, struct ipvs_service_id *id);

/**
 * Add a virtual server's IPVS service, with its sorry servers, to a table. A group adds all its
 * services, and a disabled virtual server adds nothing.
 * @param entry A valid configuration entry of the list virtual-server. The table borrows its nodes.
 * @param table Is changed only if DONE is returned.
 * @return REFUSED, with the path, for what the kernel cannot do and YANG cannot rule out: mixed
 *     address families with a method other than tun, a gue tunnel without a port, or two real
 *     servers that the kernel cannot tell apart.
 */
enum outcome ipvs_desired(const struct entry *entry, struct ipvs_table *table, struct error *err);

/**
 * Like ipvs_desired(), but also for a virtual server that the configuration disables, since an
 * operator may enable it at run time.
 */
enum outcome ipvs_desired_services(const struct entry *entry, struct ipvs_table *table,
                                   struct error *err);

/** Return those flags of a virtual server's services that ipvs_service_reschedules() reads. */
[[nodiscard]] uint32_t ipvs_desired_client_flags(const struct lyd_node *server);

/**
 * Return whether another server of `server` takes the destination of a removed one. To the kernel,
 * the port 0 and the service's port are the same.
 */
[[nodiscard]] bool ipvs_desired_has_rival(const struct lyd_node *server,
                                          const struct lyd_node *node,
                                          const struct ipvs_service_id *service);

#endif
