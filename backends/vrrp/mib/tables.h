/*
 * The MIB tables of VRRP. Each is defined as data in its own file.
 */
#ifndef NORIA_VRRP_MIB_TABLES_H
#define NORIA_VRRP_MIB_TABLES_H

#include "agent/mib/table.h"

/** All of the tables below, ended by NULL. */
extern const struct snmp_table *const vrrp_tables[];

extern const struct snmp_table keepalived_vrrp_group_table;
extern const struct snmp_table keepalived_vrrp_member_table;
extern const struct snmp_table keepalived_vrrp_instance_table;
extern const struct snmp_table keepalived_vrrp_address_table;
extern const struct snmp_table keepalived_vrrp_route_table;
extern const struct snmp_table keepalived_vrrp_rule_table;
extern const struct snmp_table keepalived_vrrp_script_table;
extern const struct snmp_table keepalived_vrrp_file_table;
extern const struct snmp_table keepalived_vrrp_bfd_table;
extern const struct snmp_table keepalived_vrrp_process_table;
extern const struct snmp_table keepalived_vrrp_tracked_interface_table;
extern const struct snmp_table keepalived_vrrp_tracked_script_table;
extern const struct snmp_table keepalived_vrrp_tracked_file_table;
extern const struct snmp_table keepalived_vrrp_tracked_bfd_table;
extern const struct snmp_table keepalived_vrrp_tracked_process_table;
extern const struct snmp_table keepalived_vrrp_group_interface_table;
extern const struct snmp_table keepalived_vrrp_group_script_table;
extern const struct snmp_table keepalived_vrrp_group_file_table;
extern const struct snmp_table keepalived_vrrp_group_bfd_table;
extern const struct snmp_table keepalived_vrrp_group_process_table;
extern const struct snmp_table vrrp_mib_scalars;
extern const struct snmp_table vrrp_mib_router_table;
extern const struct snmp_table vrrp_mib_address_table;
extern const struct snmp_table vrrp_mib_statistics_table;
extern const struct snmp_table vrrpv3_mib_router_table;
extern const struct snmp_table vrrpv3_mib_address_table;
extern const struct snmp_table vrrpv3_mib_statistics_table;
extern const struct snmp_table vrrp_instance_table;
extern const struct snmp_table vrrp_group_table;
extern const struct snmp_table keepalived_vrrp_hop_table;

#endif
