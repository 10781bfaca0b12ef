/*
 * The internal IPVS services that route a health check of a virtual address through one particular
 * real server. Such a path is called a "way" (agent/steering/ways.h). Each firewall mark that a
 * check uses gets a service whose only destination is that real server. These services are not
 * virtual servers: they appear in neither the configuration nor the state, and are never imported
 * as configuration.
 *
 * They can be recognised in the kernel's table itself. They have a firewall mark and a special
 * persistence timeout, which has no effect because they are not persistent.
 */
#ifndef NORIA_IPVS_WAYS_H
#define NORIA_IPVS_WAYS_H

#include "backends/ipvs/kernel/service.h"

struct ipvs_directors;
struct ipvs_engine;

/** The persistence timeout, in seconds, that identifies a service as internal to health checks. */
#define IPVS_WAY_TIMEOUT 268435u

/**
 * Return whether a kernel service is one of the agent's internal services for health checks. Any
 * thread.
 */
bool ipvs_is_way(const struct ipvs_service *service);

/**
 * Build the internal IPVS service that routes a health check through one real server. The function
 * is pure. Any thread.
 * @param model The desired service of the virtual server.
 * @param to The real server, as a destination of `model`.
 * @param[out] service The new service, without destinations. It is identified by `mark` and the
 *     family of `model`.
 * @param[out] destination Its only destination. It is reached like `to`, but keeps the port of each
 *     packet.
 */
void ipvs_way_service(const struct ipvs_service *model, const struct ipvs_destination *to,
                      uint32_t mark, struct ipvs_service *service,
                      struct ipvs_destination *destination);

/**
 * Create, update and remove the internal IPVS services that route health checks through particular
 * real servers. Core thread.
 * @param names The virtual servers whose checks are examined.
 */
void ipvs_ways_pass(struct ipvs_directors *directors, const char *const *names, size_t count);

/** Remove the checks' internal services from a table, and return their number. Any thread. */
size_t ipvs_ways_leave_out(struct ipvs_table *held);

/**
 * If a virtual server needs a firewall mark that a health check's internal service is using, give
 * that internal service another mark. Core thread.
 * @param desired The services that are about to be created.
 */
void ipvs_ways_make_room(const struct ipvs_engine *engine, const struct ipvs_table *desired);

/**
 * Have the internal IPVS services of all health checks verified again, since a director's table may
 * have been replaced. Core thread.
 */
void ipvs_ways_doubt(const struct ipvs_engine *engine);

/**
 * Return how many of a director's internal IPVS services for health checks are ready. Core thread.
 */
size_t ipvs_ways_ready(const struct ipvs_engine *engine);

/**
 * Have the internal IPVS services of all health checks verified again if some are missing from the
 * kernel. Core thread.
 * @param held How many of these services the kernel had.
 * @param ready How many of them were ready just before the kernel was read.
 */
void ipvs_ways_compare(const struct ipvs_engine *engine, size_t held, size_t ready);

#endif
