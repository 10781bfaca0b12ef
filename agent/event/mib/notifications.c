/*
 * NORIA-MIB: notifications of alarms, and of the node's status.
 */
#include "agent/event/mib/notifications.h"

#define ALARM                                                                                      \
    {NORIA_ALARM_RESOURCE, KIND_STRING, "resource", NULL},                                         \
        {NORIA_ALARM_TYPE, KIND_IDENTITY, "alarm-type-id", NULL},                                  \
        {NORIA_ALARM_QUALIFIER, KIND_STRING, "alarm-type-qualifier", NULL},                        \
        {NORIA_ALARM_SEVERITY, KIND_ENUM, "perceived-severity", NULL},                             \
        {NORIA_REASON, KIND_STRING, "alarm-text", NULL},                                           \
    {                                                                                              \
        NORIA_RESOURCE_NAME, KIND_PATH_NAME, "resource", NULL                                      \
    }

const struct snmp_notification alarm_notifications[] = {
    {9, "ietf-alarms", "alarm-notification", "perceived-severity", "!cleared", {ALARM}},
    {10, "ietf-alarms", "alarm-notification", "perceived-severity", "cleared", {ALARM}},
    {14,
     "noria-alarms",
     "status-change",
     NULL,
     NULL,
     {{NORIA_STATUS, KIND_ENUM, "status", NULL},
      {NORIA_FORMER_STATUS, KIND_ENUM, "former-status", NULL},
      {NORIA_REASON, KIND_STRING, "summary", NULL}}},
    {.module = NULL},
};
