/*
 * Metrics as a part of the agent: their configuration, their state, and the HTTP server.
 */
#ifndef NORIA_METRICS_BACKEND_H
#define NORIA_METRICS_BACKEND_H

#include "agent/core/backend.h"

struct own_commands;

/** The backend_ops of the metrics part. */
extern const struct backend_ops metrics_backend;

/**
 * Start sampling metrics, and serve them if that is configured. If the address cannot be bound,
 * binding is retried. Core thread. Call it after all backends have started, because their metrics
 * are read from then on.
 */
void metrics_start(struct agent *agent);

/**
 * Return the set of commands by which the operator defines custom metrics. Any thread, while
 * sources are being read.
 */
struct own_commands *metrics_own_commands(struct agent *agent);

/**
 * Stop sampling and serving metrics, and wait for reads in progress. Core thread. Call it before
 * any backend is stopped.
 */
void metrics_stop(struct agent *agent);

#endif
