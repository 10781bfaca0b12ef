/*
 * The MIB tables of the agent itself. Each is defined as pure data, in a file of its own.
 */
#ifndef NORIA_SNMP_MIB_TABLES_H
#define NORIA_SNMP_MIB_TABLES_H

#include "agent/mib/table.h"

/** A NULL-terminated array of the tables that are declared below. */
extern const struct snmp_table *const snmp_tables[];

extern const struct snmp_table agent_scalars;
extern const struct snmp_table session_scalars;
extern const struct snmp_table backend_table;
extern const struct snmp_table keepalived_global_scalars;
extern const struct snmp_table keepalived_traps;

#endif
