/*
 * The state of virtual servers and real servers, read from the kernel.
 */
#ifndef NORIA_IPVS_STATE_H
#define NORIA_IPVS_STATE_H

#include "agent/core/backend.h"

/** Implement backend_ops.operational for IPVS. Any thread; several calls may run concurrently. */
enum outcome ipvs_operational(struct backend *backend, const struct state_request *request,
                              struct error *err);

#endif
