/*
 * The MIB tables and notifications of the cluster. Each table is defined as data, in a file of its
 * own.
 */
#ifndef NORIA_CLUSTER_MIB_TABLES_H
#define NORIA_CLUSTER_MIB_TABLES_H

#include "agent/mib/foreign_notification.h"
#include "agent/mib/notification.h"
#include "agent/mib/table.h"

/** All of the tables below, as a NULL-terminated array. */
extern const struct snmp_table *const cluster_tables[];

extern const struct snmp_table cluster_scalars;
extern const struct snmp_table cluster_node_table;
extern const struct snmp_table cluster_resource_table;

/**
 * The cluster's notifications in NORIA-MIB. The array ends with an element whose module is NULL.
 */
extern const struct snmp_notification cluster_notifications[];

/** The cluster's notifications in PCMK-MIB. The array ends with an element whose module is NULL. */
extern const struct snmp_foreign_notification cluster_foreign_notifications[];

#endif
