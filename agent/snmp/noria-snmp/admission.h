/*
 * Admission: whether a host may ask at all, as TCP wrappers have it (hosts_access(5)).
 *
 * The agent reads /etc/hosts.allow and /etc/hosts.deny. What it said of a host holds for a second.
 */
#ifndef NORIA_SNMP_CHILD_ADMISSION_H
#define NORIA_SNMP_CHILD_ADMISSION_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

/**
 * Look whether a message is to be read; the hook fpre_parse of snmp_sess_add_ex().
 * @param ends A struct transport_ends.
 * @return 0: it is dropped.
 */
int admission_check(netsnmp_session *session, netsnmp_transport *transport, void *ends, int length);

#endif
