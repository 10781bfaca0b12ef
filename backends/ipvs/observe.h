/*
 * Reads the services, addresses and routes of all virtual servers from the kernel, whenever the
 * status is queried. Watching them continuously would cost too much. Any thread.
 */
#ifndef NORIA_IPVS_OBSERVE_H
#define NORIA_IPVS_OBSERVE_H

#include "agent/core/backend.h"

/**
 * Read the state of each director and virtual server, and add the resulting conditions, such as
 * faults, to `judgement`. Implements backend_ops.judge.
 */
void ipvs_observe(struct backend *backend, const struct snapshot *running,
                  struct judgement *judgement);

#endif
