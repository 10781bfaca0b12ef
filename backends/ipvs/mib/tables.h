/*
 * The MIB tables of virtual servers and directors. Each is defined as pure data in its own file.
 */
#ifndef NORIA_IPVS_MIB_TABLES_H
#define NORIA_IPVS_MIB_TABLES_H

#include "agent/mib/table.h"

/** All MIB tables of the backend, terminated by NULL. */
extern const struct snmp_table *const ipvs_tables[];

extern const struct snmp_table virtual_server_table;
extern const struct snmp_table real_server_table;
extern const struct snmp_table packet_filter_table;
extern const struct snmp_table director_table;
extern const struct snmp_table tag_order_table;
extern const struct snmp_table server_order_table;
extern const struct snmp_table keepalived_group_table;
extern const struct snmp_table keepalived_member_table;
extern const struct snmp_table keepalived_virtual_server_table;
extern const struct snmp_table keepalived_real_server_table;
extern const struct snmp_table keepalived_sync_daemon_scalars;
extern const struct snmp_table keepalived_timeouts;

#endif
