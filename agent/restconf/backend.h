/*
 * The backend that runs the RESTCONF server as /noria-restconf:restconf configures it. While
 * RESTCONF is disabled, it has no socket, process, thread or timer. Core thread.
 */
#ifndef NORIA_RESTCONF_BACKEND_H
#define NORIA_RESTCONF_BACKEND_H

#include "agent/core/backend.h"

/** The backend for /noria-restconf:restconf. */
extern const struct backend_ops restconf_backend;

/** Start serving. Call it after everything else has started. A failure is reported and retried. */
void restconf_start(struct agent *agent);

/**
 * Stop serving. Call it before anything else stops. It is safe without restconf_start().
 * @return false if a request is still running. The caller must then not free the agent's data,
 *     which that request may still read.
 */
bool restconf_stop(struct agent *agent);

/** Return the set of revoked tokens (revoked.h), which the backend owns. Any thread. */
struct revoked *restconf_revoked(const struct agent *agent);

#endif
