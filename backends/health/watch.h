/*
 * Passes observations of the health checks to their judge (judge.h), and publishes the resulting
 * conditions. Each real server and each quorum is published separately. Core thread, except for
 * health_judge_results().
 */
#ifndef NORIA_HEALTH_WATCH_H
#define NORIA_HEALTH_WATCH_H

#include "backends/health/service.h"

/** Publish whether a real server is down or flapping. */
void watch_server(const struct health_server *server);

/** Publish whether the quorum of a service is lost. */
void watch_quorum(struct health_service *service);

/** Publish the conditions of all real servers of a service, and of its quorum. */
void watch_service(struct health_service *service);

/**
 * Clear the conditions of a real server that is not checked any more.
 * @param server NULL clears the conditions of the service's quorum instead.
 */
void watch_end(const struct health_service *service, const struct health_server *server);

/** Publish whether checks can be run. `lack` says why they cannot, and is NULL if they can. */
void watch_engine(struct health_engine *engine, const char *lack);

/** Clear old alarms of objects that are not checked. Call it once all services have started. */
void watch_begin(struct health_engine *engine);

/**
 * Implements backend_ops.judge: report the real servers that lack fresh results. It runs on the
 * reader's thread, so it also detects a stalled core thread.
 */
void health_judge_results(struct backend *backend, const struct snapshot *running,
                          struct judgement *judgement);

#endif
