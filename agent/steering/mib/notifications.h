/*
 * NORIA-MIB: notifications about operators' orders.
 */
#ifndef NORIA_STEERING_MIB_NOTIFICATIONS_H
#define NORIA_STEERING_MIB_NOTIFICATIONS_H

#include "agent/mib/notification.h"

/** The notifications about orders. An entry whose module is NULL terminates the array. */
extern const struct snmp_notification steering_notifications[];

#endif
