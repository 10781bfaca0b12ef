/*
 * The KEEPALIVED-MIB notifications about real servers and quorums, for compatibility with
 * keepalived.
 */
#ifndef NORIA_SNMP_KEEPALIVED_TRAP_H
#define NORIA_SNMP_KEEPALIVED_TRAP_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "agent/core/agent.h"

/**
 * Convert an event to realServerStateChange or virtualServerQuorumStateChange. The objects are
 * exactly those that keepalived 2.2.7 sends, without instance suffixes. SNMP thread.
 * @return snmpTrapOID and the objects, which the caller frees. NULL for any other event, or if the
 *     virtual server has been deleted meanwhile.
 */
netsnmp_variable_list *keepalived_trap(struct agent *agent, const struct lyd_node *event);

#endif
