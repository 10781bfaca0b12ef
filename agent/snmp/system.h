/*
 * The objects that every SNMP agent serves: the system group of SNMPv2-MIB (RFC 3418), and
 * Net-SNMP's objects about itself. Call the functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_SYSTEM_H
#define NORIA_SNMP_SYSTEM_H

#include "agent/snmp/child.h"

/**
 * Register the system objects with Net-SNMP. Call it between init_agent() and init_snmp().
 * @param settings Points to the current settings. *settings is NULL while there are none.
 * @param clock The engine's boot count and start time. Borrowed.
 */
void snmp_system_register(struct snmp_settings *const *settings, const struct snmp_clock *clock);

/**
 * List Noria's MIBs in sysORTable. A subagent lists them in the master agent's sysORTable. Call it
 * between init_agent() and init_snmp().
 */
void snmp_system_register_mibs(bool subagent);

/**
 * Unregister those system objects that Net-SNMP does not unregister itself. Call it before Net-SNMP
 * is shut down.
 */
void snmp_system_forget(void);

#endif
