/*
 * Collects the MIB tables to serve from the agent's own parts and from the backends.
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
