/*
 * Finds the configured objects on which no backend has reported, and gives them the status
 * "unknown". Any thread that may read the operational state.
 */
#ifndef NORIA_EVENT_UNOBSERVED_H
#define NORIA_EVENT_UNOBSERVED_H

#include "agent/event/findings.h"

/**
 * The grace period after a backend's start or commit. During it, an object that the backend has not
 * yet reported on counts as starting, not as unknown.
 */
#define UNOBSERVED_GRACE_MS 10000

/**
 * Report what is not being monitored. Add a condition to findings->own for each stale observation,
 * for each backend that has not reported yet, and for each object of backend_ops.objects that
 * nobody has observed. An object below a resource that is already unknown gets no condition.
 * @param findings Must already hold the published conditions, and the results of backend_ops.judge.
 */
void unobserved_find(struct findings *findings, const struct snapshot *running);

#endif
