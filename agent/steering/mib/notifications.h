/*
 * NORIA-MIB: notifications about operators' orders, which are temporary overrides such as drains.
 */
#ifndef NORIA_STEERING_MIB_NOTIFICATIONS_H
#define NORIA_STEERING_MIB_NOTIFICATIONS_H

#include "agent/mib/notification.h"

/**
 * The SNMP notifications about operators' orders, such as drains. An entry whose module is NULL
 * terminates the array.
 */
extern const struct snmp_notification steering_notifications[];

#endif
