/*
 * A queue of reports (announcements) about changed health check results and service quorums. Each
 * report may involve a log line, an alarm, an event and a command. It is held back until the kernel
 * has been updated.
 *
 * When thousands of real servers fail at once, reporting a failure takes longer than acting on it.
 * So the event loop iteration that detects the changes only updates the forwarding. The reports
 * follow in order, in batches with pauses, so that clients are served meanwhile and event listeners
 * can keep up. Core thread.
 */
#ifndef NORIA_HEALTH_ANNOUNCEMENTS_H
#define NORIA_HEALTH_ANNOUNCEMENTS_H

#include "backends/health/service.h"

struct announcements;

/** Create the queue of announcements. */
struct announcements *announcements_new(uv_loop_t *loop);

/** Send all pending reports, and have the event loop free the queue. */
void announcements_free(struct announcements *announcements);

/** Queue a report of a real server's current check result. */
void queue_server_report(struct health_server *server, const struct health_occasion *occasion);

/** Queue a report of a service's current quorum. */
void queue_quorum_report(struct health_service *service);

/** Send a service's pending reports at once, so that the service can be freed. */
void flush_service_reports(struct health_service *service);

#endif
