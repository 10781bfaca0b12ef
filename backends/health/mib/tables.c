#include "backends/health/mib/tables.h"

const struct snmp_table *const health_tables[] = {
    &health_check_table,
    &sorry_server_table,
    NULL,
};
