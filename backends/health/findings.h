/*
 * What health checks give to the node's verdict.
 */
#ifndef NORIA_HEALTH_FINDINGS_H
#define NORIA_HEALTH_FINDINGS_H

#include "agent/core/backend.h"

/** The findings() of the backend: real servers that are down, or unchecked. Any thread. */
void health_findings(struct backend *backend, const struct snapshot *running,
                     struct findings *findings);

#endif
