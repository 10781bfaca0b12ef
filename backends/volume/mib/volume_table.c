/*
 * NORIA-MIB: noriaVolumeTable.
 */
#include <stdlib.h>
#include <string.h>

#include "backends/volume/mib/tables.h"

/* Set `value` to the size in MiB. In KiB, a Gauge32 would overflow at 4 TiB. */
static bool size(const struct lyd_node *row, struct snmp_value *value)
{
    const char *text = leaf_value(row, "size");

    value->number = text ? strtoull(text, NULL, 10) / 1024 : 0;
    return text;
}

/*
 * Set `value` to whether I/O is suspended for any reason. Return false, for no value, if the DRBD
 * device does not exist.
 */
static bool suspended(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = leaf_value(lyd_parent(row), "suspended") ? 1 : 2;
    return leaf_value(row, "disk-state") || leaf_value(row, "device");
}

static bool text_of(const struct lyd_node *row, const char *leaf, struct snmp_value *value)
{
    const char *text = leaf_value(lyd_parent(row), leaf);

    if (!text)
        return false;
    value->length = strnlen(text, SNMP_TEXT_MAX);
    memcpy(value->text, text, value->length);
    return true;
}

static bool order_owner(const struct lyd_node *row, struct snmp_value *value)
{
    return text_of(row, "order/owner", value);
}

static bool order_reason(const struct lyd_node *row, struct snmp_value *value)
{
    return text_of(row, "order/reason", value);
}

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "../name", NULL, NULL},
    {4, READ_ONLY, KIND_UNSIGNED, "number", NULL, NULL},
    {5, READ_ONLY, KIND_UNSIGNED, "minor", NULL, NULL},
    {6, READ_ONLY, KIND_TRUTH, "../enabled", NULL, NULL},
    {7, READ_ONLY, KIND_ENUM, "../role", NULL, NULL},
    {8, READ_ONLY, KIND_ENUM, "disk-state", NULL, NULL},
    {9, READ_ONLY, KIND_TRUTH, "../split-brain", NULL, NULL},
    {10, READ_ONLY, KIND_INTEGER, NULL, NULL, suspended},
    {11, READ_ONLY, KIND_TRUTH, "quorum", NULL, NULL},
    {12, READ_ONLY, KIND_TRUTH, "client", NULL, NULL},
    {13, READ_ONLY, KIND_GAUGE, NULL, NULL, size},
    {14, READ_ONLY, KIND_COUNTER64, "statistics/read", NULL, NULL},
    {15, READ_ONLY, KIND_COUNTER64, "statistics/written", NULL, NULL},
    {16, READ_ONLY, KIND_COUNTER64, "statistics/al-writes", NULL, NULL},
    {17, READ_ONLY, KIND_COUNTER64, "statistics/bm-writes", NULL, NULL},
    {18, READ_ONLY, KIND_GAUGE, "statistics/upper-pending", NULL, NULL},
    {19, READ_ONLY, KIND_GAUGE, "statistics/lower-pending", NULL, NULL},
    {20, READ_ONLY, KIND_TRUTH, "file-system/mounted", NULL, NULL},
    {21, READ_ONLY, KIND_ENUM, "last-verification/result", NULL, NULL},
    {22, READ_ONLY, KIND_DATE_AND_TIME, "last-verification/ended", NULL, NULL},
    {23, READ_ONLY, KIND_GAUGE, "last-verification/differences", NULL, NULL},
    {24, READ_ONLY, KIND_STRING, NULL, NULL, order_owner},
    {25, READ_ONLY, KIND_STRING, NULL, NULL, order_reason},
    {26, READ_ONLY, KIND_STRING, "../fault", NULL, NULL},
};

const struct snmp_table volume_table = {
    .name = "noriaVolumeTable",
    .oid = {1, 6, 1},
    .oid_length = 3,
    .index_count = 2,
    .row = "/noria-volume:volumes/resource/volume",
    .columns = columns,
    .column_count = COUNT(columns),
};
