/*
 * The MIB tables of health checks. Each is defined as pure data in its own file.
 */
#ifndef NORIA_HEALTH_MIB_TABLES_H
#define NORIA_HEALTH_MIB_TABLES_H

#include "agent/mib/table.h"

/** All MIB tables of health checks, terminated by NULL. */
extern const struct snmp_table *const health_tables[];

extern const struct snmp_table health_check_table, sorry_server_table;

#endif
