/*
 * Registers some of a director's routes and addresses with noria-guard, the process that removes
 * them if the agent dies or hangs (agent/readiness/guard.h). This applies to those that are
 * configured with track-readiness. Core thread.
 */
#ifndef NORIA_IPVS_GUARD_H
#define NORIA_IPVS_GUARD_H

#include "agent/readiness/guard.h"

struct ipvs_engine;

/** Start the noria-guard process for a director. This is a wrapper around guard_begin(). */
struct guard *ipvs_guard_begin(struct ipvs_engine *engine);

#endif
