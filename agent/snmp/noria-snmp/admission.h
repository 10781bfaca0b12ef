/*
 * Decides whether a host may send requests at all, according to TCP wrappers (hosts_access(5)).
 *
 * This process, noria-snmp, does not read /etc/hosts.allow and /etc/hosts.deny itself. It queries
 * the agent, and caches the agent's decision about a host for a second.
 */
#ifndef NORIA_SNMP_CHILD_ADMISSION_H
#define NORIA_SNMP_CHILD_ADMISSION_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

/**
 * Decide whether to parse an incoming message. This is the hook fpre_parse of snmp_sess_add_ex().
 * @param ends A struct transport_ends.
 * @return 0 to drop the message.
 */
int admission_check(netsnmp_session *session, netsnmp_transport *transport, void *ends, int length);

#endif
