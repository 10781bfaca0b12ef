/*
 * The tables that define the SNMP notifications of health checks.
 */
#ifndef NORIA_HEALTH_NOTIFICATIONS_H
#define NORIA_HEALTH_NOTIFICATIONS_H

#include "agent/mib/foreign_notification.h"
#include "agent/mib/notification.h"

/** The notifications of NORIA-MIB, terminated by an entry without a module. */
extern const struct snmp_notification health_notifications[];

/** The notifications of other MIBs, terminated by an entry without a module. */
extern const struct snmp_foreign_notification health_foreign_notifications[];

#endif
