/*
 * Metrics as operational state.
 */
#ifndef NORIA_METRICS_STATE_H
#define NORIA_METRICS_STATE_H

#include "agent/core/backend.h"

/** Add the list of metrics with their values (backend_ops.operational). Any thread. */
enum outcome metrics_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err);

struct access;

/** Whether a user may read the metrics. /metrics and the history need that right. Any thread. */
bool metrics_are_readable(struct agent *agent, const struct access *access);

#endif
