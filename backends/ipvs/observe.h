/*
 * What each status reads from the kernel: the services, addresses and routes of all virtual
 * servers. That costs too much to be watched all the time. Any thread.
 */
#ifndef NORIA_IPVS_OBSERVE_H
#define NORIA_IPVS_OBSERVE_H

#include "agent/core/backend.h"

/** The backend_ops.judge: observe each director and virtual server, and give them to judge.h. */
void ipvs_observe(struct backend *backend, const struct snapshot *running,
                  struct judgement *judgement);

#endif
