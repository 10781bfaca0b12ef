/*
 * Fetches the agent's instructions one by one, and carries them out.
 */
#ifndef NORIA_SNMP_CHILD_INSTRUCTIONS_H
#define NORIA_SNMP_CHILD_INSTRUCTIONS_H

#include "agent/snmp/manager.h"

/**
 * Fetch and carry out all instructions that the agent has queued, if any.
 * @param engine The agent's engine ID.
 */
void instructions_do(const struct snmp_engine_id *engine);

#endif
