/*
 * The operational state of the health checks.
 */
#ifndef NORIA_HEALTH_STATE_H
#define NORIA_HEALTH_STATE_H

#include "agent/core/backend.h"
#include "agent/steering/steering.h"

/** Add the state of checks (backend_ops.operational). Any thread. */
enum outcome health_operational(struct backend *backend, const struct state_request *request,
                                struct error *err);

#endif
