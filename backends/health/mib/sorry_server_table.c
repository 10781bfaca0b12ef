/*
 * NORIA-MIB: noriaSorryServerTable.
 */
#include "backends/health/mib/tables.h"

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "../name", NULL, NULL},
    {4, READ_ONLY, KIND_ENDPOINT, "address", NULL, NULL},
    {5, READ_ONLY, KIND_ENUM, "health/status/state", NULL, NULL},
    {6, READ_ONLY, KIND_TRUTH, "in-use", NULL, NULL},
    {7, READ_ONLY, KIND_GAUGE, "active-connections", NULL, NULL},
    {8, READ_ONLY, KIND_ENUM, "removal", NULL, NULL},
};

const struct snmp_table sorry_server_table = {
    .name = "noriaSorryServerTable",
    .oid = {1, 3, 2},
    .oid_length = 3,
    .index_count = 2,
    .row = "/noria-virtual-server:virtual-servers/virtual-server/sorry-server",
    .columns = columns,
    .column_count = COUNT(columns),
};
