/*
 * The SNMP agent, which runs Net-SNMP's agent library on a thread of its own.
 *
 * Net-SNMP is not thread-safe, so it is called only on that thread, and only from this folder.
 */
#ifndef NORIA_SNMP_AGENT_H
#define NORIA_SNMP_AGENT_H

#include "agent/core/agent.h"

/** The backend that applies /noria-agent:snmp-agent: addresses, communities, mode. */
extern const struct backend_ops snmp_agent_backend;

/** Start serving SNMP as the running configuration specifies. Core thread. */
enum outcome snmp_agent_start(struct agent *agent, struct error *err);

/** Stop the SNMP thread and free everything. Core thread. */
void snmp_agent_stop(struct agent *agent);

#endif
