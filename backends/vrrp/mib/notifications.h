/*
 * The tables that describe the SNMP notifications of VRRP.
 */
#ifndef NORIA_VRRP_NOTIFICATIONS_H
#define NORIA_VRRP_NOTIFICATIONS_H

#include "agent/mib/foreign_notification.h"
#include "agent/mib/notification.h"

/** The VRRP notifications of NORIA-MIB. An entry without a module ends the array. */
extern const struct snmp_notification vrrp_notifications[];

/** The VRRP notifications of other MIBs. An entry without a module ends the array. */
extern const struct snmp_foreign_notification vrrp_foreign_notifications[];

#endif
