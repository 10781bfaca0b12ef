/*
 * NORIA-MIB: noriaMetricTable, noriaMetricValueTable and noriaThresholdTable.
 *
 * Metrics and their resources have names but no numbers, so a hash of the name is the index. The
 * index thus stays the same after a restart, on other nodes, and when other rows come or go.
 */
#include "agent/metrics/mib/tables.h"

#include <math.h>
#include <stdlib.h>

#include "base/hash_table.h"

#define METRIC "/noria-metrics:metrics/metric"
#define INDEX_BITS 31 /* NoriaIndex has only this many bits, and is never 0 */
#define MILLI 1000
#define LARGEST 9e15 /* about the largest integer that a double holds exactly */

static uint32_t index_of_name(const char *name)
{
    uint32_t index = (uint32_t)(hash_text(0, name) & ((UINT32_C(1) << INDEX_BITS) - 1));
    return index ? index : 1;
}

static size_t metric_index(const struct lyd_node *row, const uint32_t *numbers, uint32_t *index)
{
    index[0] = index_of_name(leaf_value(row, "name"));
    return 1;
}

static size_t value_index(const struct lyd_node *row, const uint32_t *numbers, uint32_t *index)
{
    metric_index(lyd_parent(row), numbers, index);
    index[1] = index_of_name(leaf_value(row, "resource"));
    return 2;
}

/* Get the value in thousandths, for managers that can graph only integers. */
static bool thousandths(const struct lyd_node *row, struct snmp_value *value)
{
    const char *text = leaf_value(row, "number");
    double number = text ? strtod(text, NULL) * MILLI : -1;
    if (number < 0 || number > LARGEST)
        return false;
    value->number = (uint64_t)llrint(number);
    return true;
}

static const struct snmp_column metrics[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_ENUM, "kind", NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "unit", NULL, NULL},
    {5, READ_ONLY, KIND_STRING, "description", NULL, NULL},
};

static const struct snmp_table metric_table = {
    .name = "noriaMetricTable",
    .oid = {1, 13, 1},
    .oid_length = 3,
    .index_count = 1,
    .row = METRIC,
    .index = metric_index,
    .columns = metrics,
    .column_count = COUNT(metrics),
};

static const struct snmp_column values[] = {
    {1, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "../name", NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "resource", NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "../unit", NULL, NULL},
    {5, READ_ONLY, KIND_STRING, "number", NULL, NULL},
    {6, READ_ONLY, KIND_COUNTER64, NULL, NULL, thousandths},
};

static const struct snmp_table value_table = {
    .name = "noriaMetricValueTable",
    .oid = {1, 13, 2},
    .oid_length = 3,
    .index_count = 2,
    .row = METRIC "/sample",
    .index = value_index,
    .columns = values,
    .column_count = COUNT(values),
};

static const struct snmp_column thresholds[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "metric", NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "resource", NULL, NULL},
    {5, READ_ONLY, KIND_ENUM, "judge", NULL, NULL},
    {6, READ_ONLY, KIND_STRING, "over", NULL, NULL},
    {7, READ_ONLY, KIND_STRING, "under", NULL, NULL},
    {8, READ_ONLY, KIND_STRING, "clear", NULL, NULL},
    {9, READ_ONLY, KIND_GAUGE, "for", NULL, NULL},
    {10, READ_ONLY, KIND_ENUM, "severity", NULL, NULL},
};

static const struct snmp_table threshold_table = {
    .name = "noriaThresholdTable",
    .oid = {1, 13, 3},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-metrics:metrics/threshold",
    .columns = thresholds,
    .column_count = COUNT(thresholds),
};

const struct snmp_table *const metrics_tables[] = {&metric_table, &value_table, &threshold_table,
                                                   NULL};
