/*
 * The compute pool's tables and notifications in NORIA-MIB, defined as data in tables.c.
 */
#ifndef NORIA_COMPUTE_MIB_TABLES_H
#define NORIA_COMPUTE_MIB_TABLES_H

#include "agent/mib/notification.h"
#include "agent/mib/table.h"

/** All of the tables below, as a NULL-terminated array. */
extern const struct snmp_table *const compute_tables[];

extern const struct snmp_table compute_scalars;
extern const struct snmp_table compute_node_table;
extern const struct snmp_table compute_partition_table;

/** The pool's notifications. The array ends with an element whose module is NULL. */
extern const struct snmp_notification compute_notifications[];

#endif
