/*
 * Reads which service, destination or director a configuration node refers to. The functions are
 * pure, and expect configuration that has passed YANG validation. Any thread.
 */
#ifndef NORIA_IPVS_NAMED_H
#define NORIA_IPVS_NAMED_H

#include <libyang/libyang.h>

#include "backends/ipvs/kernel/service.h"

/**
 * Read an IPVS service's identity from configuration leaves. `node` is a single virtual server, or
 * one member of a virtual server group.
 * @return Whether the node names a service. If not, *id is undefined.
 */
bool ipvs_service_id_read(const struct lyd_node *node, struct ipvs_service_id *id);

/**
 * Read the identity of a real server's destination. Port 0 becomes the port of the service.
 * @param node The real-server instance, from the datastore or from a copy.
 * @return Whether the node names a destination. If not, *id is undefined.
 */
bool ipvs_desired_destination_id(const struct lyd_node *node, const struct ipvs_service_id *service,
                                 struct ipvs_destination_id *id);

/** Like ipvs_desired_destination_id(), from an address and a port. */
bool ipvs_destination_id_parse(const char *address, uint16_t port,
                               const struct ipvs_service_id *service,
                               struct ipvs_destination_id *id);

/**
 * Return the name of the director that serves a virtual server.
 * @param node The virtual-server instance, from the datastore or from a copy. The returned string
 *     belongs to this node.
 */
const char *ipvs_desired_director(const struct lyd_node *node);

/** Return whether a virtual-server or real-server instance is enabled. */
bool ipvs_desired_enabled(const struct lyd_node *node);

/**
 * Return the path of a node, with key predicates, for an error.
 * @param below A suffix such as "/scheduler", or "".
 * @return The path, which the caller frees.
 */
char *ipvs_path(const struct lyd_node *node, const char *below);

#endif
