/*
 * Checks that start from a virtual address. Linux takes one as the source if the node has no other
 * address towards a real server. With dr and tun the real server has that address too, so its
 * answer never leaves it. A real server of nat lacks the address, which may be its gateway.
 *
 * Core thread.
 */
#ifndef NORIA_HEALTH_SOURCE_H
#define NORIA_HEALTH_SOURCE_H

#include "backends/health/probe.h"

/** The real servers that have each source address, by the configuration. NULL: none is known. */
struct health_sources;

/**
 * The source that a probe's server has last answered; zero at first. A real server that redirects
 * the virtual address by its packet filter does answer it.
 */
struct answered_source {
    union check_address address;
    uint64_t noted_at; /**< By uv_hrtime(). */
};

/**
 * Make a result CHECK_UNABLE if no answer has come, and the source of the run explains that.
 * @param error Room for the result's new error.
 */
void health_source_excuse(struct health_engine *engine, const struct check_job *job,
                          struct answered_source *answered, struct probe_result *result,
                          char error[CHECK_ERROR_SIZE]);

/** Free what is known. NULL is legal. */
void health_sources_free(struct health_sources *sources);

#endif
