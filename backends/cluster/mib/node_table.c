/*
 * NORIA-MIB: noriaClusterNodeTable.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/mib/tables.h"

/* Return the row's index, which is the node's ID in the cluster. */
static uint32_t number(const struct entry *entry, const struct lyd_node *row)
{
    const char *id = leaf_value(row, "id");
    return id ? (uint32_t)strtoul(id, NULL, 10) : 0;
}

static bool count_links(const struct lyd_node *row, bool connected, struct snmp_value *value)
{
    const struct lyd_node *child;
    value->number = 0;
    LY_LIST_FOR(lyd_child(row), child)
    {
        if (child->schema && !strcmp(child->schema->name, "link"))
            value->number += !connected || leaf_flag(child, "connected");
    }
    return true;
}

static bool links(const struct lyd_node *row, struct snmp_value *value)
{
    return count_links(row, false, value);
}

static bool links_up(const struct lyd_node *row, struct snmp_value *value)
{
    return count_links(row, true, value);
}

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_ENUM, "state", NULL, NULL},
    {4, READ_ONLY, KIND_TRUTH, "member", NULL, NULL},
    {5, READ_ONLY, KIND_TRUTH, "local", NULL, NULL},
    {6, READ_ONLY, KIND_GAUGE, "votes", NULL, NULL},
    {7, READ_ONLY, KIND_GAUGE, "resources", NULL, NULL},
    {8, READ_ONLY, KIND_GAUGE, NULL, NULL, links},
    {9, READ_ONLY, KIND_GAUGE, NULL, NULL, links_up},
    {10, READ_ONLY, KIND_STRING, "order/owner", NULL, NULL},
    {11, READ_ONLY, KIND_STRING, "order/reason", NULL, NULL},
};

const struct snmp_table cluster_node_table = {
    .name = "noriaClusterNodeTable",
    .oid = {1, 5, 2},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-cluster:cluster/status/node",
    .number = number,
    .columns = columns,
    .column_count = COUNT(columns),
};
