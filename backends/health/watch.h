/*
 * Passes the state of the health checks to health_judge() (judge.h), and publishes the resulting
 * conditions, such as "real server down". Each real server and each quorum is published separately.
 * Core thread, except for health_judge_results().
 */
#ifndef NORIA_HEALTH_WATCH_H
#define NORIA_HEALTH_WATCH_H

#include "backends/health/service.h"

/** Publish whether a real server is down or flapping, and whether its certificate ends soon. */
void publish_server_conditions(struct health_server *server);

/** Publish whether the quorum of a service is lost, with the last `answer`. */
void publish_quorum_conditions(struct health_service *service);

/** Likewise, but first ask who serves. While the quorum is lost, that reads all servers. */
void review_quorum_conditions(struct health_service *service);

/** Publish the conditions of all real servers of a service, and of its quorum. */
void publish_service_conditions(struct health_service *service);

/**
 * Clear the conditions of a real server that is not checked any more.
 * @param server NULL clears the conditions of the service's quorum instead.
 */
void withdraw_conditions(const struct health_service *service, const struct health_server *server);

/** Publish whether checks can be run. `lack` says why they cannot, and is NULL if they can. */
void publish_engine_conditions(struct health_engine *engine, const char *lack);

/**
 * Clear the alarms that an earlier run of the agent has left for objects that are no longer
 * checked. Call it once all services have started.
 */
void watch_begin(struct health_engine *engine);

/**
 * Report the real servers that lack fresh check results. This implements backend_ops.judge. It runs
 * on the thread that reads the status, so it works even if the core thread is stalled.
 */
void health_judge_results(struct backend *backend, const struct snapshot *running,
                          struct judgement *judgement);

/** Return whether a server's alarm of being down is active, perhaps from before a restart. */
bool server_has_alarm(const struct health_server *server);

#endif
