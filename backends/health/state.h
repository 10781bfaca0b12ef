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

struct health_server;

/**
 * Return whether a resume has to wait for a server's checks. Core thread, or with the engine's
 * lock.
 * @param[out] milliseconds Then the time since all of them have passed, as in unconfirmed-for.
 */
bool health_find_unconfirmed(const struct health_server *server, uint64_t *milliseconds);

#endif
