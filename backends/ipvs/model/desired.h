/*
 * Converts the configuration into the table that the kernel should have. The functions are pure,
 * and take validated entries. Any thread.
 */
#ifndef NORIA_IPVS_DESIRED_H
#define NORIA_IPVS_DESIRED_H

#include "agent/datastore/entry.h"
#include "backends/ipvs/model/named.h"

/**
 * Get the identity of a virtual server's service, even if it is disabled. For a group, this is the
 * first service (group.h gives all).
 * @param node The virtual-server instance, from an entry or a copy.
 * @return Whether it names a service. If not, *id is undefined.
 */
bool ipvs_desired_service_id(const struct lyd_node *node, struct ipvs_service_id *id);

/**
 * Add an entry's service, with its sorry servers, to a table. A group adds all its services, and a
 * disabled entry adds nothing.
 * @param entry A valid entry of the list virtual-server. The table borrows its nodes.
 * @param table Is changed only if DONE is returned.
 * @return FAILED if out of memory. REFUSED, with the path, for what the kernel cannot do and YANG
 *     cannot rule out: mixed address families with a method other than tun, a gue tunnel without a
 *     port, or real servers that are identical to the kernel.
 */
enum outcome ipvs_desired(const struct entry *entry, struct ipvs_table *table, struct error *err);

/** Like ipvs_desired(), but even for a disabled entry, since an order may enable it. */
enum outcome ipvs_desired_services(const struct entry *entry, struct ipvs_table *table,
                                   struct error *err);

#endif
