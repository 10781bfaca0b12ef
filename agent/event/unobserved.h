/*
 * Each configured object begins as unknown: this finds the objects that no judgement covers.
 * Any thread that may read the operational state.
 */
#ifndef NORIA_EVENT_UNOBSERVED_H
#define NORIA_EVENT_UNOBSERVED_H

#include "agent/event/findings.h"

/** For so long after its start or a commit, an engine may be silent about an object. */
#define UNOBSERVED_GRACE_MS 10000

/**
 * Add conditions to findings->own: for each stale judgement, each backend that has not reported
 * yet, and each object of backend_ops.objects without a judgement. An object below a resource that
 * is unknown gets none.
 * @param findings Has the published judgements and those of backend_ops.judge.
 */
void unobserved_find(struct findings *findings, const struct snapshot *running);

#endif
