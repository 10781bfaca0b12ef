/*
 * NORIA-MIB: noriaClusterResourceTable.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/mib/tables.h"

static uint32_t number(const struct entry *entry, const struct lyd_node *row)
{
    const char *text = leaf_value(row, "number");
    return text ? (uint32_t)strtoul(text, NULL, 10) : 0;
}

static bool is_place(const struct lyd_node *node)
{
    return node->schema && !strcmp(node->schema->name, "on-node");
}

static bool instances(const struct lyd_node *row, struct snmp_value *value)
{
    const struct lyd_node *child;
    value->number = 0;
    LY_LIST_FOR(lyd_child(row), child)
    {
        if (is_place(child))
            value->number += strcmp(leaf_value(child, "state"), "stopped") != 0;
    }
    return true;
}

static bool fail_count(const struct lyd_node *row, struct snmp_value *value)
{
    const struct lyd_node *child;
    value->number = 0;
    LY_LIST_FOR(lyd_child(row), child)
    {
        if (is_place(child))
            value->number += leaf_number(child, "fail-count");
    }
    return true;
}

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "agent", NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "member-of", NULL, NULL},
    {5, READ_ONLY, KIND_ENUM, "state", NULL, NULL},
    {6, READ_ONLY, KIND_TRUTH, "disabled", NULL, NULL},
    {7, READ_ONLY, KIND_TRUTH, "managed", NULL, NULL},
    {8, READ_ONLY, KIND_TRUTH, "failed", NULL, NULL},
    {9, READ_ONLY, KIND_TRUTH, "blocked", NULL, NULL},
    {10, READ_ONLY, KIND_GAUGE, NULL, NULL, instances},
    {11, READ_ONLY, KIND_GAUGE, NULL, NULL, fail_count},
};

const struct snmp_table cluster_resource_table = {
    .name = "noriaClusterResourceTable",
    .oid = {1, 5, 3},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-cluster:cluster/status/resource",
    .number = number,
    .columns = columns,
    .column_count = COUNT(columns),
};
