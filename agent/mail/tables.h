/*
 * The MIB tables for e-mail. Each is plain data in a file of its own.
 */
#ifndef NORIA_MAIL_MIB_TABLES_H
#define NORIA_MAIL_MIB_TABLES_H

#include "agent/mib/table.h"

/** All of the tables below, ended by NULL. */
extern const struct snmp_table *const mail_tables[];

extern const struct snmp_table keepalived_mail_scalars;
extern const struct snmp_table keepalived_email_table;

#endif
