/*
 * Finds the configured objects that no judgement covers, and reports them as unknown. Any thread
 * that may read the operational state.
 */
#ifndef NORIA_EVENT_UNOBSERVED_H
#define NORIA_EVENT_UNOBSERVED_H

#include "agent/event/findings.h"

/**
 * For this long after its start or a commit, a backend need not have reported an object's state.
 */
#define UNOBSERVED_GRACE_MS 10000

/**
 * Add a condition to findings->own for each stale judgement, each backend that has not reported
 * yet, and each object of backend_ops.objects that no judgement covers. An object below a resource
 * that is already unknown gets no condition.
 * @param findings Must already hold the published judgements and those of backend_ops.judge.
 */
void unobserved_find(struct findings *findings, const struct snapshot *running);

#endif
