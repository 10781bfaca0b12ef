/*
 * The findings of volume groups for the node's verdict.
 */
#ifndef NORIA_STORAGE_FINDINGS_H
#define NORIA_STORAGE_FINDINGS_H

#include "agent/core/backend.h"

/** The findings() of the backend. Any thread. */
void storage_findings(struct backend *backend, const struct snapshot *running,
                      struct findings *findings);

#endif
