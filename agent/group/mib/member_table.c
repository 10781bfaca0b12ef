#include "agent/group/mib/member_table.h"

#include "agent/datastore/lookup.h"
#include "agent/mib/table.h"

static uint32_t id_of(const struct entry *entry, const struct lyd_node *row)
{
    return (uint32_t)leaf_number(row, "id");
}

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_ENUM, "state", NULL, NULL},
    {4, READ_ONLY, KIND_TRUTH, "local", NULL, NULL},
    {5, READ_ONLY, KIND_DATE_AND_TIME, "since", NULL, NULL},
    {6, READ_ONLY, KIND_STRING, "reason", NULL, NULL},
    {7, READ_ONLY, KIND_ENUM, "verdict", NULL, NULL},
    {8, READ_ONLY, KIND_STRING, "summary", NULL, NULL},
    {9, READ_ONLY, KIND_GAUGE, "alarms", NULL, NULL},
    {10, READ_ONLY, KIND_STRING, "version", NULL, NULL},
    {11, READ_ONLY, KIND_ENUM, "duty", NULL, NULL},
    {12, READ_ONLY, KIND_TIME_SINCE, "maintenance/since", NULL, NULL},
};

static const struct snmp_table member_table = {
    .name = "noriaGroupMemberTable",
    .oid = {1, 14, 1},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-device-group:device-group/status/member",
    .number = id_of,
    .columns = columns,
    .column_count = COUNT(columns),
};

static const struct snmp_column duty_columns[] = {
    {13, READ_ONLY, KIND_ENUM, "duty", NULL, NULL},
    {14, READ_ONLY, KIND_TIME_SINCE, "maintenance/since", NULL, NULL},
};

/* This node's duty is among the scalars of noriaAgent, since a node without a group has one too. */
static const struct snmp_table duty_scalars = {
    .name = "noriaAgentDuty",
    .oid = {1, 1},
    .oid_length = 2,
    .row = "/noria-device-group:device-group/status",
    .columns = duty_columns,
    .column_count = COUNT(duty_columns),
};

const struct snmp_table *const group_tables[] = {&member_table, &duty_scalars, NULL};
