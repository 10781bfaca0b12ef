/*
 * Reads the table from /proc/net/ip_vs. That gives all services with their destinations in a few
 * hundred system calls, where netlink needs two or three for each service. The file does not show
 * all settings, so it can only confirm that plain services, without such settings, are as desired.
 *
 * Any thread. Errors are returned as errnos, and 0 is success.
 */
#ifndef NORIA_IPVS_LISTING_H
#define NORIA_IPVS_LISTING_H

#include "backends/ipvs/kernel/service.h"

/**
 * Read /proc/net/ip_vs of a network namespace.
 * @param path The path of the namespace (namespace.h), or NULL for the agent's own.
 * @param[out] listed To be freed with ipvs_table_clear(), even after an error. Services with a
 *     mark, or with a protocol other than TCP, UDP and SCTP, get no id. A service with non-zero
 *     flags has settings that are not plain.
 */
int ipvs_listing_read(const char *path, struct ipvs_table *listed);

/** Parse the text of /proc/net/ip_vs. Return EBADMSG if it is malformed. */
int ipvs_listing_parse(const char *text, struct ipvs_table *listed);

/**
 * Return whether the listing shows all of a service's settings, and they are exactly as desired.
 * @param listed Its destinations get sorted.
 */
bool ipvs_listing_shows(struct ipvs_service *listed, const struct ipvs_service *desired);

#endif
