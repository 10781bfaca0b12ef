/*
 * Observations of the health checks, for their judge (judge.h). Each real server and each quorum is
 * a scope of its own. Core thread, but for health_judge_results().
 */
#ifndef NORIA_HEALTH_WATCH_H
#define NORIA_HEALTH_WATCH_H

#include "backends/health/service.h"

/** Publish whether a real server is down or flapping. */
void watch_server(const struct health_server *server);

/** Publish whether the quorum of a service is lost. */
void watch_quorum(struct health_service *service);

/** Publish both for all of a service. */
void watch_service(struct health_service *service);

/** A real server is not checked any more. @param server NULL: the service has no quorum now. */
void watch_end(const struct health_service *service, const struct health_server *server);

/** Publish whether checks can be run. @param lack Why they cannot; NULL: they can. */
void watch_engine(struct health_engine *engine, const char *lack);

/** All services are published after the start: clear the alarms of what is not checked now. */
void watch_begin(struct health_engine *engine);

/**
 * The backend_ops.judge: which real servers lack fresh results. It runs on the reader's thread, so
 * it also tells when the core thread stands still.
 */
void health_judge_results(struct backend *backend, const struct snapshot *running,
                          struct judgement *judgement);

#endif
