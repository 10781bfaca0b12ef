/*
 * Creates, starts and stops the backends, and records which backend claims which part of the
 * configuration.
 */
#ifndef NORIA_BACKENDS_H
#define NORIA_BACKENDS_H

#include "agent/core/agent.h"

/**
 * Load the YANG modules of the core and of all backends.
 * @param folders The folders to search, ended by NULL.
 * @param with_tests Also load the modules of the backends that exist only for tests.
 * @param[out] schema To be freed with schema_free().
 */
enum outcome backends_load_schema(const char *const *folders, bool with_tests,
                                  struct schema **schema, struct error *err);

/** Register the log areas of all backends. Call this before the first thread is started. */
void backends_add_log_areas(void);

/**
 * Create a struct backend for each backend whose YANG module is loaded, and record which part of
 * the configuration each backend owns. This starts no backend.
 */
enum outcome backends_make(struct agent *agent, struct error *err);

/** Start all backends with the running configuration. Core thread. */
enum outcome backends_start(struct agent *agent, struct error *err);

/**
 * Stop the backends that were started, in reverse order. Core thread. The event loop must still run
 * afterwards.
 */
void backends_stop(struct agent *agent);

/** Free all backends. */
void backends_free(struct agent *agent);

#endif
