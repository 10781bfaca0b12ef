/*
 * Collects the MIB tables to serve: those of the agent itself, and those of the backends.
 */
#ifndef NORIA_SNMP_TABLES_H
#define NORIA_SNMP_TABLES_H

#include "agent/mib/table.h"

/**
 * Collect the tables of all backends.
 * @return A NULL-terminated array. Free it with free().
 */
const struct snmp_table **snmp_tables_gather(void);

#endif
