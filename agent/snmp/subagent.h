/*
 * The code that Noria needs to run as an AgentX subagent (RFC 2741), apart from the MIB tables.
 * Call the functions on the SNMP thread.
 *
 * A master agent requests one variable at a time, even if its manager requests many, and Net-SNMP's
 * subagent passes each request through pipes internally. To save that cost, a request that concerns
 * only Noria's tables is answered directly. All other requests are left to Net-SNMP.
 */
#ifndef NORIA_SNMP_SUBAGENT_H
#define NORIA_SNMP_SUBAGENT_H

#include "agent/snmp/table.h"
#include "base/outcome.h"

/**
 * Set the master agent's socket. Call it after init_agent() and before init_snmp(), which connects.
 */
void snmp_subagent_configure(const char *socket);

/** Return DONE if a master agent is connected. Otherwise return FAILED, with advice in `err`. */
enum outcome snmp_subagent_check(const char *socket, struct error *err);

/**
 * Start answering the master agent's requests for Noria's tables directly, bypassing Net-SNMP's
 * slower dispatch. Do nothing if no master agent is connected.
 */
void snmp_subagent_adopt(struct snmp_tables *tables);

/** Return the connection to the master agent, or NULL if there is none. */
struct netsnmp_transport_s *snmp_subagent_transport(void);

/**
 * Return whether the master agent's last request was answered directly, bypassing Net-SNMP. If not,
 * Net-SNMP may still have work pending.
 */
bool snmp_subagent_answered(void);

/** Stop waiting for the master agent. Call it before Net-SNMP is shut down. */
void snmp_subagent_forget(void);

/** Clean up the subagent's state. Call it after Net-SNMP has been shut down. */
void snmp_subagent_end(void);

#endif
