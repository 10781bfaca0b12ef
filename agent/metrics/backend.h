/*
 * The built-in backend for metrics: their configuration, their state, and the HTTP server.
 */
#ifndef NORIA_METRICS_BACKEND_H
#define NORIA_METRICS_BACKEND_H

#include "agent/core/backend.h"

struct own_commands;

/** The callbacks of the built-in backend for metrics. */
extern const struct backend_ops metrics_backend;

/**
 * Start sampling metrics, and serve them if that is configured. If the address cannot be bound,
 * binding is retried. Core thread. Call it after all backends have started, because their metrics
 * are read from then on.
 */
void metrics_start(struct agent *agent);

/**
 * Return the commands that the operator has configured to produce custom metrics. Any thread may
 * call this while it reads a metric source.
 */
struct own_commands *metrics_own_commands(struct agent *agent);

/**
 * Stop sampling and serving metrics, and wait for reads in progress. Core thread. Call it before
 * any backend is stopped.
 */
void metrics_stop(struct agent *agent);

#endif
