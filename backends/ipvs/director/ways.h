/*
 * The IPVS services for "ways" (agent/steering/ways.h), which route a check of a virtual address
 * through one real server. Each firewall mark that a check uses gets a service whose only
 * destination is that real server. These services are internal to the agent. They are not virtual
 * servers, appear in neither the configuration nor the state, and are never adopted.
 *
 * They can be recognised in the kernel's table itself: they have a mark, and a persistence timeout
 * although they are not persistent, so that the timeout has no effect.
 */
#ifndef NORIA_IPVS_WAYS_H
#define NORIA_IPVS_WAYS_H

#include "backends/ipvs/kernel/service.h"

struct ipvs_directors;
struct ipvs_engine;

/** The persistence timeout, in seconds, that identifies a service as internal to health checks. */
#define IPVS_WAY_TIMEOUT 268435u

/** Return whether a kernel service is an internal one for a health check (a way). Any thread. */
bool ipvs_is_way(const struct ipvs_service *service);

/**
 * Build the service for a way. The function is pure. Any thread.
 * @param model The desired service of the virtual server.
 * @param to The real server, as a destination of `model`.
 * @param[out] service Has no destinations. It is identified by `mark` and the family of `model`.
 * @param[out] destination Is reached like `to`, but keeps the port of each packet.
 */
void ipvs_way_service(const struct ipvs_service *model, const struct ipvs_destination *to,
                      uint32_t mark, struct ipvs_service *service,
                      struct ipvs_destination *destination);

/**
 * Create the services of new or changed ways, and remove those of unwanted ways. Core thread.
 * @param names The virtual servers whose ways are examined.
 */
void ipvs_ways_pass(struct ipvs_directors *directors, const char *const *names, size_t count);

/** Remove the checks' internal services from a table, and return their number. Any thread. */
size_t ipvs_ways_leave_out(struct ipvs_table *held);

/**
 * Give another firewall mark to each way whose mark a virtual server needs. Core thread.
 * @param desired The services that are about to be created.
 */
void ipvs_ways_make_room(const struct ipvs_engine *engine, const struct ipvs_table *desired);

/** Have all ways re-examined, since a director's table may have been replaced. Core thread. */
void ipvs_ways_doubt(const struct ipvs_engine *engine);

/** Return how many of a director's ways are ready. Core thread. */
size_t ipvs_ways_ready(const struct ipvs_engine *engine);

/**
 * Have all ways re-examined if some of their services are missing from the kernel. Core thread.
 * @param held How many services of ways the kernel had.
 * @param ready How many ways were ready just before the kernel was read.
 */
void ipvs_ways_compare(const struct ipvs_engine *engine, size_t held, size_t ready);

#endif
