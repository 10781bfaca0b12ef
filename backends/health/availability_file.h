/*
 * Stores the availability of services across restarts.
 *
 * The file `availability` in the state folder records, for each checked service, when its checks
 * began and its outages. It is written every hour, a few minutes after a quorum has changed, and at
 * shutdown. Core thread, unless a function says otherwise. The file has these lines:
 *
 *     clock AT AHEAD BOOT          the time of writing, and the offset of health_time() from
 *                                  uv_hrtime(), which is valid until the node reboots
 *     pause BEGIN END              a period when the node was off
 *     service LENGTH NAME SINCE    a service checked since SINCE; if its quorum has changed, also:
 *         AT OUT [BUCKET MS]...    the fields of struct availability
 */
#ifndef NORIA_HEALTH_AVAILABILITY_FILE_H
#define NORIA_HEALTH_AVAILABILITY_FILE_H

#include "backends/health/service.h"

/** The open availability file. */
struct availability_file;

/** Read the stored data. Close the result with availability_file_close(). */
struct availability_file *availability_file_open(struct health_engine *engine);

/** Return the milliseconds of a monotonic clock that continues across restarts. Any thread. */
uint64_t health_time(const struct health_engine *engine);

/** Return the periods when the node was off. They are constant after start-up. Any thread. */
const struct availability_pauses *health_pauses(const struct health_engine *engine);

/**
 * Restore a service's availability statistics from the file, when the service's checks start. The
 * caller holds the health engine's lock.
 */
void availability_file_recall(struct availability_file *file, struct health_service *service);

/**
 * Call this once all configured services have started. It discards the stored data of other
 * services, and starts the periodic writing.
 */
void availability_file_begin(struct availability_file *file);

/** Schedule a write of the file, because a quorum has changed. */
void availability_file_changed(struct availability_file *file);

/** Write and close the file. Call it before the services are freed. */
void availability_file_close(struct availability_file *file);

#endif
