/*
 * Collects the MIB tables to serve: those of the agent itself, and those of the backends.
 */
#ifndef NORIA_SNMP_TABLES_H
#define NORIA_SNMP_TABLES_H

#include "agent/mib/table.h"
#include "base/outcome.h"

/**
 * Collect the tables of all backends.
 * @param[out] tables A NULL-terminated array. Free it with free().
 */
enum outcome snmp_tables_gather(const struct snmp_table ***tables, struct error *err);

#endif
