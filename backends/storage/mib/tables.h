/*
 * The MIB tables of volume groups and of the lock manager, defined purely as data.
 */
#ifndef NORIA_STORAGE_MIB_TABLES_H
#define NORIA_STORAGE_MIB_TABLES_H

#include "agent/mib/table.h"

/** The NULL-terminated list of the storage backend's MIB tables. */
extern const struct snmp_table *const storage_tables[];

#endif
