/*
 * The findings of replicated volumes for the node's verdict.
 */
#ifndef NORIA_VOLUME_FINDINGS_H
#define NORIA_VOLUME_FINDINGS_H

#include "agent/core/backend.h"

/** The findings() of the backend. Any thread. */
void volume_findings(struct backend *backend, const struct snapshot *running,
                     struct findings *findings);

#endif
