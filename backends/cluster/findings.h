/*
 * A cluster's findings for the node's verdict.
 */
#ifndef NORIA_CLUSTER_FINDINGS_H
#define NORIA_CLUSTER_FINDINGS_H

#include "agent/core/backend.h"

/** The findings() of the backend. Any thread. */
void cluster_findings(struct backend *backend, const struct snapshot *running,
                      struct findings *findings);

#endif
