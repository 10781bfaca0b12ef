/*
 * NORIA-MIB: notifications about operators' orders, which are temporary overrides such as drains.
 */
#include "agent/steering/mib/notifications.h"

const struct snmp_notification steering_notifications[] = {
    {13,
     "noria-operations",
     "resource-order",
     NULL,
     NULL,
     {{NORIA_ORDER_RESOURCE, KIND_STRING, "resource", NULL},
      {NORIA_ORDER_KIND, KIND_STRING, "kind", NULL},
      {NORIA_USER, KIND_STRING, "owner", NULL},
      {NORIA_REASON, KIND_STRING, "reason", NULL},
      {NORIA_ORDER_UNTIL, KIND_STRING, "until", NULL},
      {NORIA_RESOURCE_NAME, KIND_PATH_NAME, "resource", NULL}}},
    {.module = NULL},
};
