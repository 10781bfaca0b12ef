/*
 * NORIA-MIB: the tables of the compute pool, its scalars, and its notification.
 */
#include "backends/compute/mib/tables.h"

#include <stdlib.h>

/* Return the row's index, which is the leaf 'number' in the operational state. */
static uint32_t number(const struct entry *entry, const struct lyd_node *row)
{
    const char *text = leaf_value(row, "number");
    return text ? (uint32_t)strtoul(text, NULL, 10) : 0;
}

static const struct snmp_column scalar_columns[] = {
    {1, READ_ONLY, KIND_STRING, "../cluster-name", NULL, NULL},
    {2, READ_ONLY, KIND_TRUTH, "known", NULL, NULL},
    {3, READ_ONLY, KIND_GAUGE, "scheduler/jobs-pending", NULL, NULL},
    {4, READ_ONLY, KIND_GAUGE, "scheduler/jobs-running", NULL, NULL},
    {5, READ_ONLY, KIND_GAUGE, "scheduler/last-cycle", NULL, NULL},
};

const struct snmp_table compute_scalars = {
    .name = "noriaComputeStatus",
    .oid = {1, 11, 1},
    .oid_length = 3,
    .row = "/noria-compute:compute-pool/status",
    .columns = scalar_columns,
    .column_count = COUNT(scalar_columns),
};

static const struct snmp_column node_columns[] = {
    {1, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "state", NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "reason", NULL, NULL},
    {5, READ_ONLY, KIND_GAUGE, "cpus", NULL, NULL},
    {6, READ_ONLY, KIND_GAUGE, "cpus-allocated", NULL, NULL},
    {7, READ_ONLY, KIND_GAUGE, "memory", NULL, NULL},
    {8, READ_ONLY, KIND_GAUGE, "memory-allocated", NULL, NULL},
    {9, READ_ONLY, KIND_TRUTH, "serves", NULL, NULL},
};

const struct snmp_table compute_node_table = {
    .name = "noriaComputeNodeTable",
    .oid = {1, 11, 2},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-compute:compute-pool/status/node",
    .number = number,
    .columns = node_columns,
    .column_count = COUNT(node_columns),
};

static const struct snmp_column partition_columns[] = {
    {1, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "state", NULL, NULL},
    {4, READ_ONLY, KIND_GAUGE, "total-nodes", NULL, NULL},
    {5, READ_ONLY, KIND_GAUGE, "cpus", NULL, NULL},
    {6, READ_ONLY, KIND_GAUGE, "cpus-allocated", NULL, NULL},
    {7, READ_ONLY, KIND_GAUGE, "cpus-idle", NULL, NULL},
    {8, READ_ONLY, KIND_GAUGE, "cpus-other", NULL, NULL},
};

const struct snmp_table compute_partition_table = {
    .name = "noriaComputePartitionTable",
    .oid = {1, 11, 3},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-compute:compute-pool/status/partition",
    .number = number,
    .columns = partition_columns,
    .column_count = COUNT(partition_columns),
};

const struct snmp_table *const compute_tables[] = {
    &compute_scalars,
    &compute_node_table,
    &compute_partition_table,
    NULL,
};

/* The OID numbers of the objects under noriaNotificationObjects. */
enum {
    NORIA_COMPUTE_NODE = 60,
    NORIA_COMPUTE_STATE,
    NORIA_COMPUTE_FORMER_STATE,
};

const struct snmp_notification compute_notifications[] = {
    {60,
     "noria-compute",
     "compute-node-change",
     NULL,
     NULL,
     {{NORIA_COMPUTE_NODE, KIND_STRING, "node", NULL},
      {NORIA_COMPUTE_STATE, KIND_STRING, "state", NULL},
      {NORIA_COMPUTE_FORMER_STATE, KIND_STRING, "former-state", NULL},
      {NORIA_REASON, KIND_STRING, "reason", NULL}}},
    {.module = NULL},
};
