/*
 * NORIA-MIB: noriaHealthCheckTable.
 */
#include "backends/health/mib/tables.h"

static bool give_none(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 1;
    return true;
}

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_INDEX_SECOND, NULL, NULL, NULL},
    {3, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "../../../../name", NULL, NULL},
    {5, READ_ONLY, KIND_ADDRESS_TYPE, "../../../address", NULL, NULL},
    {6, READ_ONLY, KIND_ADDRESS, "../../../address", NULL, NULL},
    {7, READ_ONLY, KIND_UNSIGNED, "../../../port", NULL, NULL},
    {8, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {9, READ_ONLY, KIND_ENUM, "state", NULL, NULL},
    {10, READ_ONLY, KIND_GAUGE, "latency", NULL, NULL},
    {11, READ_ONLY, KIND_GAUGE, "average-latency", NULL, NULL},
    {12, READ_ONLY, KIND_STRING, "last-error", NULL, NULL},
    {13, READ_ONLY, KIND_DATE_AND_TIME, "last-run", NULL, NULL},
    {14, READ_ONLY, KIND_DATE_AND_TIME, "since", NULL, NULL},
    {15, READ_ONLY, KIND_COUNTER64, "runs", NULL, NULL},
    {16, READ_ONLY, KIND_COUNTER64, "failures", NULL, NULL},
    {17, READ_ONLY, KIND_TIME_STAMP, "discontinuity-time", NULL, NULL},
    {18, READ_ONLY, KIND_ENDPOINT, "../../../address", NULL, NULL},
    {19, READ_ONLY, KIND_ENUM_OR_NONE, "reason", NULL, give_none},
};

const struct snmp_table health_check_table = {
    .name = "noriaHealthCheckTable",
    .oid = {1, 3, 1},
    .oid_length = 3,
    .index_count = 3,
    .row = "/noria-virtual-server:virtual-servers/virtual-server/real-server/"
           "noria-health:health/status/check",
    .columns = columns,
    .column_count = COUNT(columns),
};
