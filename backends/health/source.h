/*
 * Detect health checks that get no reply because their source is a virtual address. Linux picks a
 * virtual address as the source if the node has no other address towards a real server. With the
 * forwarding methods dr and tun, the real server has that address too, so its reply never leaves
 * the server. With nat, the real server lacks the address, which may even be its gateway.
 *
 * Core thread.
 */
#ifndef NORIA_HEALTH_SOURCE_H
#define NORIA_HEALTH_SOURCE_H

#include "backends/health/probe.h"

/**
 * A cache of the real servers that have each source address too, according to the configuration. A
 * NULL pointer is an empty cache.
 */
struct health_sources;

/**
 * The source address to which a health check's real server last replied; all zero at first. It is
 * recorded because a real server that redirects the virtual address with its packet filter does
 * reply to that address.
 */
struct answered_source {
    union check_address address;
    uint64_t noted_at; /**< By uv_hrtime(). */
};

/**
 * Change a check result to CHECK_UNABLE if no reply came and the check's source address explains
 * why.
 * @param error Buffer for the result's new error message.
 */
void health_source_excuse(struct health_engine *engine, const struct check_job *job,
                          struct answered_source *answered, struct probe_result *result,
                          char error[CHECK_ERROR_SIZE]);

/** Free the cache of source addresses. NULL is allowed. */
void health_sources_free(struct health_sources *sources);

#endif
