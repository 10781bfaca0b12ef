/*
 * The MIB tables for alarms. Each is plain data in a file of its own.
 */
#ifndef NORIA_ALARM_MIB_TABLES_H
#define NORIA_ALARM_MIB_TABLES_H

#include "agent/mib/table.h"

/** All of the tables below, ended by NULL. */
extern const struct snmp_table *const alarm_tables[];

extern const struct snmp_table alarm_table;
extern const struct snmp_table alarm_history_table;
extern const struct snmp_table status_scalars;

#endif
