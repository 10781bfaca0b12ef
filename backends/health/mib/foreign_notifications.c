/*
 * Maps the events of health checks to the notifications of KEEPALIVED-MIB.
 */
#include "backends/health/mib/keepalived_trap.h"
#include "backends/health/mib/notifications.h"

const struct snmp_foreign_notification health_foreign_notifications[] = {
    {.kind = SNMP_FOREIGN_KEEPALIVED,
     .module = "noria-health",
     .event = "real-server-state-change",
     .make = keepalived_trap},
    {.kind = SNMP_FOREIGN_KEEPALIVED,
     .module = "noria-health",
     .event = "quorum-change",
     .make = keepalived_trap},
    {.module = NULL},
};
