/*
 * Tells a guard (agent/readiness/guard.h) a director's routes and addresses with track-readiness.
 * Core thread.
 */
#ifndef NORIA_IPVS_GUARD_H
#define NORIA_IPVS_GUARD_H

#include "agent/readiness/guard.h"

struct ipvs_engine;

/** guard_begin() for a director. */
struct guard *ipvs_guard_begin(struct ipvs_engine *engine);

#endif
