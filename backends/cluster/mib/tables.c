/*
 * NORIA-MIB: the tables of the cluster, and the scalars noriaClusterStatus.
 */
#include "backends/cluster/mib/tables.h"

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_ENUM, "engine", NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_ENUM, "membership", NULL, NULL},
    {4, READ_ONLY, KIND_ENUM, "manager", NULL, NULL},
    {5, READ_ONLY, KIND_TRUTH, "quorate", NULL, NULL},
    {6, READ_ONLY, KIND_GAUGE, "votes/expected", NULL, NULL},
    {7, READ_ONLY, KIND_GAUGE, "votes/total", NULL, NULL},
    {8, READ_ONLY, KIND_GAUGE, "votes/needed", NULL, NULL},
    {9, READ_ONLY, KIND_STRING, "coordinator", NULL, NULL},
    {10, READ_ONLY, KIND_TRUTH, "maintenance", NULL, NULL},
    {11, READ_ONLY, KIND_TRUTH, "fencing", NULL, NULL},
    {12, READ_ONLY, KIND_STRING, "votes/device", NULL, NULL},
    {13, READ_ONLY, KIND_ENUM, "votes/device-state", NULL, NULL},
};

const struct snmp_table cluster_scalars = {
    .name = "noriaClusterStatus",
    .oid = {1, 5, 1},
    .oid_length = 3,
    .row = "/noria-cluster:cluster/status",
    .columns = columns,
    .column_count = COUNT(columns),
};

const struct snmp_table *const cluster_tables[] = {
    &cluster_scalars,
    &cluster_node_table,
    &cluster_resource_table,
    NULL,
};
