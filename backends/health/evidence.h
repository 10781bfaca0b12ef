/*
 * Tells a watched commit how its changed checks do. A check's first failure counts, so the commit
 * can be rolled back before the retries take the real server away. Core thread.
 */
#ifndef NORIA_HEALTH_EVIDENCE_H
#define NORIA_HEALTH_EVIDENCE_H

#include <jansson.h>

/** The callback readiness_follower.add_evidence. `arg` is the struct health_engine. */
void health_add_evidence(void *arg, json_t *findings);

#endif
