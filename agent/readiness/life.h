/*
 * Starts and stops agent/readiness. Core thread.
 */
#ifndef NORIA_READINESS_LIFE_H
#define NORIA_READINESS_LIFE_H

#include "agent/core/agent.h"

/** The backend of agent/readiness. It starts after the group's backend. */
extern const struct backend_ops readiness_backend;

/**
 * Load the stored maintenance state, and set agent->services. Call it before the backends start.
 */
void readiness_start(struct agent *agent);

/** Answer the calls that wait for a planned move. Call it once agent->ending is set. */
void readiness_end_waits(struct agent *agent);

/**
 * Wait for a running readiness assessment to finish, and start no more. Call it before the backends
 * stop.
 */
void readiness_end_assessments(struct agent *agent);

/** Shut agent/readiness down. Call it after the backends have stopped. */
void readiness_stop(struct agent *agent);

#endif
