/*
 * NORIA-MIB: the node's status, among the scalars of noriaAgent.
 */
#include "agent/event/mib/tables.h"

static const struct snmp_column columns[] = {
    {11, READ_ONLY, KIND_ENUM, "status", NULL, NULL},
    {12, READ_ONLY, KIND_STRING, "summary", NULL, NULL},
    {15, READ_ONLY, KIND_STRING, "suspect-commit", NULL, NULL},
};

const struct snmp_table status_scalars = {
    .name = "noriaAgentVerdict",
    .oid = {1, 1},
    .oid_length = 2,
    .index_count = 0,
    .row = "/noria-alarms:verdict",
    .columns = columns,
    .column_count = COUNT(columns),
};
