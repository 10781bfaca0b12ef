/*
 * Reads which service, destination or director a configuration node refers to. The functions are
 * pure, and take validated data. Any thread.
 */
#ifndef NORIA_IPVS_NAMED_H
#define NORIA_IPVS_NAMED_H

#include <libyang/libyang.h>

#include "backends/ipvs/kernel/service.h"

/**
 * Read a service's identity from the leaves of a group member, or of a virtual server that is not a
 * group.
 * @return Whether the node names a service. If not, *id is undefined.
 */
bool ipvs_service_id_read(const struct lyd_node *node, struct ipvs_service_id *id);

/**
 * Read the identity of a real server's destination. Port 0 becomes the port of the service.
 * @param node The real-server instance, from an entry or a copy.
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
 * @param node The virtual-server instance, from an entry or a copy. It owns the returned string.
 */
const char *ipvs_desired_director(const struct lyd_node *node);

/** Whether a virtual-server or real-server instance is enabled. */
bool ipvs_desired_enabled(const struct lyd_node *node);

/**
 * Return the path of a node, with key predicates, for an error.
 * @param below A suffix such as "/scheduler", or "".
 * @return The path, which the caller frees, or NULL if out of memory.
 */
char *ipvs_path(const struct lyd_node *node, const char *below);

#endif
