/*
 * What virtual servers give to the node's verdict.
 */
#ifndef NORIA_IPVS_FINDINGS_H
#define NORIA_IPVS_FINDINGS_H

#include "agent/core/backend.h"

/** The findings() of the backend. Any thread. */
void ipvs_findings(struct backend *backend, const struct snapshot *running,
                   struct findings *findings);

#endif
