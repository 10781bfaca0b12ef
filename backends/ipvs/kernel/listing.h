/*
 * Reads the IPVS table from /proc/net/ip_vs. That takes a few hundred system calls for all services
 * and destinations, whereas netlink needs two or three for each service. The file omits some
 * settings, such as thresholds, so it can verify only the services that do not use them.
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
 *     mark, or with a protocol other than TCP, UDP and SCTP, get no id. A service's `flags` only
 *     tell whether it has any flags, not which ones.
 */
int ipvs_listing_read(const char *path, struct ipvs_table *listed);

/** Parse the text of /proc/net/ip_vs. Return EBADMSG if it is malformed. */
int ipvs_listing_parse(const char *text, struct ipvs_table *listed);

/**
 * Return whether a service read from /proc/net/ip_vs is exactly as desired. Return false if the
 * service has settings that the file does not show in full.
 * @param listed The service from the file. This function sorts its destinations.
 */
bool ipvs_listing_shows(struct ipvs_service *listed, const struct ipvs_service *desired);

#endif
