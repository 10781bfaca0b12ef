/*
 * Instructions: what the agent wants to be known or done is fetched one by one.
 */
#ifndef NORIA_SNMP_CHILD_INSTRUCTIONS_H
#define NORIA_SNMP_CHILD_INSTRUCTIONS_H

#include "agent/snmp/manager.h"

/** Fetch and do all, if there are any. @param engine The agent's. */
void instructions_do(const struct snmp_engine_id *engine);

#endif
