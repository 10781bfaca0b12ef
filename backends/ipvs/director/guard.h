/*
 * Registers a director's routes and addresses that have track-readiness with a guard, the process
 * that gives them up if the agent dies or hangs (agent/readiness/guard.h). Core thread.
 */
#ifndef NORIA_IPVS_GUARD_H
#define NORIA_IPVS_GUARD_H

#include "agent/readiness/guard.h"

struct ipvs_engine;

/** Start the guard of a director, with guard_begin(). */
struct guard *ipvs_guard_begin(struct ipvs_engine *engine);

#endif
