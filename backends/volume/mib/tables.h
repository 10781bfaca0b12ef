/*
 * The MIB tables of replicated volumes. Each has its own file, and is defined as data.
 */
#ifndef NORIA_VOLUME_MIB_TABLES_H
#define NORIA_VOLUME_MIB_TABLES_H

#include "agent/mib/notification.h"
#include "agent/mib/table.h"

/** The NULL-terminated list of all tables below. */
extern const struct snmp_table *const volume_tables[];

extern const struct snmp_table volume_table;
extern const struct snmp_table volume_peer_table;
extern const struct snmp_table linbit_drbd_scalars;
extern const struct snmp_table linbit_drbd_table;

/** The SNMP notifications of volumes. The list ends with an entry whose module is NULL. */
extern const struct snmp_notification volume_notifications[];

#endif
