/*
 * Provides the columns of KEEPALIVED-MIB that show which events are reported by e-mail.
 *
 * The rows of these MIB tables are built from virtual servers, whose configuration does not include
 * the e-mail settings. The settings are therefore read separately. SNMP thread.
 */
#ifndef NORIA_SNMP_KEEPALIVED_MAIL_H
#define NORIA_SNMP_KEEPALIVED_MAIL_H

#include "agent/datastore/snapshot.h"
#include "agent/mib/value.h"

/**
 * Load the e-mail settings that the functions below and the MIB's e-mail objects use. This is the
 * `look` callback of struct snmp_table.
 */
void keepalived_mail_look(const struct schema *schema, const struct snapshot *running);

/** Get whether e-mail is sent about a virtual server's quorum, as enabled(1) or disabled(2). */
bool keepalived_mail_of_quorum(const struct lyd_node *virtual_server, struct snmp_value *value);

/**
 * Get whether e-mail is sent about a real server or a sorry server, as enabled(1) or disabled(2).
 */
bool keepalived_mail_of_server(const struct lyd_node *server, struct snmp_value *value);

#endif
