#include "agent/event/mib/tables.h"

const struct snmp_table *const alarm_tables[] = {
    &alarm_table,
    &alarm_history_table,
    &verdict_scalars,
    NULL,
};
