/*
 * The SNMP notifications for alarms, as data.
 */
#ifndef NORIA_ALARM_NOTIFICATIONS_H
#define NORIA_ALARM_NOTIFICATIONS_H

#include "agent/mib/notification.h"

/** The SNMP notifications for alarms, ended by an element without a module. */
extern const struct snmp_notification alarm_notifications[];

#endif
