/*
 * The start and the end of agent/readiness. Core thread.
 */
#ifndef NORIA_READINESS_LIFE_H
#define NORIA_READINESS_LIFE_H

#include "agent/core/agent.h"

/** Its part of the agent, which starts after that of the group. */
extern const struct backend_ops readiness_backend;

/** Read the stored maintenance, and set agent->services. Before the backends start. */
enum outcome readiness_start(struct agent *agent, struct error *err);

/** Wait for an assessment under way, and begin no other. Before the backends stop. */
void readiness_end_assessments(struct agent *agent);

/** End, after the backends have stopped. */
void readiness_stop(struct agent *agent);

#endif
