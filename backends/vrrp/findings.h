/*
 * What VRRP instances give to the node's verdict.
 */
#ifndef NORIA_VRRP_FINDINGS_H
#define NORIA_VRRP_FINDINGS_H

#include "agent/core/backend.h"

/** The findings() of the backend. Any thread. */
void vrrp_findings(struct backend *backend, const struct snapshot *running,
                   struct findings *findings);

#endif
