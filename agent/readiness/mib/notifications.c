#include "agent/readiness/mib/notifications.h"

const struct snmp_notification readiness_notifications[] = {
    {15,
     "noria-device-group",
     "planned-move",
     "state", /* A refusal has none. */
     "!",
     {{NORIA_ORDER_KIND, KIND_STRING, "kind", NULL},
      {NORIA_MOVE_STATE, KIND_STRING, "state", NULL},
      {NORIA_USER, KIND_STRING, "owner", NULL},
      {NORIA_REASON, KIND_STRING, "reason", NULL},
      {NORIA_VRRP_NAME, KIND_STRING, "instance", NULL}}},
    {.module = NULL},
};
