/*
 * Adoption converts an existing IPVS table into the configuration that would produce it. The
 * functions are pure, and work on a table that has already been read. Any thread.
 */
#ifndef NORIA_IPVS_ADOPT_H
#define NORIA_IPVS_ADOPT_H

#include "agent/datastore/snapshot.h"
#include "backends/ipvs/kernel/service.h"
#include "backends/ipvs/model/settings.h"

/** The buffer size for the name of an adopted virtual server, including the terminating NUL. */
#define IPVS_NAME_SIZE 65

/** Make the name of an adopted service, such as "tcp-192.0.2.1-80", "mark-7" or "mark-ipv6-7". */
void ipvs_adopt_name(const struct ipvs_service_id *id, char name[IPVS_NAME_SIZE]);

/**
 * Convert IPVS services into virtual servers. Services that are already configured are skipped.
 * @param running The current configuration, or NULL if there is none.
 * @param director The director that the table belongs to.
 * @param[out] tree The container with the virtual servers, or NULL if there are none. The caller
 *     frees it.
 * @param[out] count The number of virtual servers.
 * @return FAILED if something cannot be configured, such as a real server with an unknown
 *     forwarding method. The error names it.
 */
enum outcome ipvs_adopt(const struct schema *schema, const struct snapshot *running,
                        const char *director, const struct ipvs_table *table,
                        struct lyd_node **tree, size_t *count, struct error *err);

/**
 * Convert a director's non-default kernel settings and its running sync daemons into configuration.
 * Those that are already configured are skipped.
 * @param running The current configuration, or NULL if there is none.
 * @param[in,out] tree The top-level nodes, or NULL. The container of the directors is added to
 *     them.
 */
enum outcome ipvs_adopt_settings(const struct schema *schema, const struct snapshot *running,
                                 const char *director, const struct ipvs_settings *held,
                                 struct lyd_node **tree, struct error *err);

/** Implements backend_ops.adopt for the table and settings of the agent's own network namespace. */
enum outcome ipvs_adopt_own(const struct schema *schema, struct lyd_node **tree, struct error *err);

#endif
