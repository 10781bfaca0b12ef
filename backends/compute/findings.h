/*
 * What a compute pool gives to the node's verdict.
 */
#ifndef NORIA_COMPUTE_FINDINGS_H
#define NORIA_COMPUTE_FINDINGS_H

#include "agent/core/backend.h"

/** The findings() of the backend. Any thread. */
void compute_findings(struct backend *backend, const struct snapshot *running,
                      struct findings *findings);

#endif
