/*
 * The device group in NORIA-MIB.
 */
#ifndef NORIA_GROUP_MIB_MEMBER_TABLE_H
#define NORIA_GROUP_MIB_MEMBER_TABLE_H

struct snmp_table;

/** The group's MIB tables, ended by NULL. The only one is noriaGroupMemberTable. */
extern const struct snmp_table *const group_tables[];

#endif
