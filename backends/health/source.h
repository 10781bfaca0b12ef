/*
 * Detects health checks that get no reply because their source address is a virtual IP address.
 * Linux picks a virtual address as the source if the node has no other address towards a real
 * server. With the forwarding methods dr and tun, the real server has that address too, so its
 * reply never leaves the server. With nat this does not happen, because the real server does not
 * have the address; it may even use it as its gateway.
 *
 * Core thread.
 */
#ifndef NORIA_HEALTH_SOURCE_H
#define NORIA_HEALTH_SOURCE_H

#include "backends/health/probe.h"

/**
 * A cache that lists, for each source address of health checks, the real servers that have the same
 * address as a virtual IP address. It is derived from the configuration. A NULL pointer is an empty
 * cache.
 */
struct health_sources;

/**
 * The source address that a health check used when it last got a reply. It is all zero at first. If
 * the real server has replied to a virtual address before, for example because it redirects that
 * address with its packet filter, a later failure is not blamed on the source address.
 */
struct answered_source {
    union socket_address address;
    uint64_t noted_at; /**< When the address was recorded, from uv_hrtime(). */
};

/**
 * Change a check result to CHECK_UNABLE if no reply came because the check's source is a virtual IP
 * address that the real server has too.
 * @param error A buffer for the result's new error message.
 */
void health_source_excuse(struct health_engine *engine, const struct check_job *job,
                          struct answered_source *answered, struct probe_result *result,
                          char error[CHECK_ERROR_SIZE]);

/** Free the cache of source addresses. NULL is allowed. */
void health_sources_free(struct health_sources *sources);

#endif
