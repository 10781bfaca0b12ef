/*
 * The device group in NORIA-MIB.
 */
#ifndef NORIA_GROUP_MIB_MEMBER_TABLE_H
#define NORIA_GROUP_MIB_MEMBER_TABLE_H

struct snmp_table;

/** Its tables, ended by NULL: noriaGroupMemberTable. */
extern const struct snmp_table *const group_tables[];

#endif
