/*
 * NORIA-MIB: the notification about planned moves.
 */
#ifndef NORIA_READINESS_MIB_NOTIFICATIONS_H
#define NORIA_READINESS_MIB_NOTIFICATIONS_H

#include "agent/mib/notification.h"

/** The value of backend_ops.notifications. */
extern const struct snmp_notification readiness_notifications[];

#endif
