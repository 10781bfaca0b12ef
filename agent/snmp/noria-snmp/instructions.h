/*
 * Fetches the instructions that the agent has queued for noria-snmp, such as new settings or a
 * notification to send, and carries them out one by one.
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
