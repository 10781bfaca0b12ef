/*
 * The checks of the services on replicated volumes. A check runs while its service should
 * answer (STANDING_SERVICE). Its result is only a condition: nothing is
 * restarted or moved. Core thread.
 */
#ifndef NORIA_HEALTH_VOLUME_CHECKS_H
#define NORIA_HEALTH_VOLUME_CHECKS_H

#include <jansson.h>

#include "backends/health/engine.h"

/** The container of the volumes, and their list. A build may lack that module. */
#define HEALTH_VOLUMES "/noria-volume:volumes"
#define HEALTH_VOLUME HEALTH_VOLUMES "/resource"

/**
 * Build the checks of all volumes in a configuration. They do not run yet.
 * @param[out] result For volume_checks_free(), also after a failure.
 */
enum outcome volume_checks_new(struct health_engine *engine, const struct snapshot *running,
                               struct volume_checks **result, struct error *err);

/**
 * Put `*checks` in force, and replace the pointer by the former checks. An unchanged check keeps
 * its result. Does nothing if `*checks` is NULL.
 */
void volume_checks_swap(struct health_engine *engine, struct volume_checks **checks);

/** Tell a watched commit which services are within the time of their start. `checks` may be NULL.
 */
void volume_checks_add_evidence(const struct volume_checks *checks, json_t *findings);

/** Stop and free checks, which may be NULL. Their alarms stay as they are. */
void volume_checks_free(struct volume_checks *checks);

#endif
