/*
 * The notifications of the agent itself, as data.
 */
#ifndef NORIA_SNMP_NOTIFICATIONS_H
#define NORIA_SNMP_NOTIFICATIONS_H

#include "agent/mib/notification.h"

/** The agent's own notifications. An entry whose module is NULL terminates the array. */
extern const struct snmp_notification snmp_notifications[];

#endif
