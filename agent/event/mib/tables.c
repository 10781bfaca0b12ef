#include "agent/event/mib/tables.h"

const struct snmp_table *const alarm_tables[] = {
    &alarm_table,
    &alarm_history_table,
    &status_scalars,
    NULL,
};
