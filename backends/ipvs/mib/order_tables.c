/*
 * NORIA-MIB: noriaTagOrderTable and noriaServerOrderTable.
 */
#include <stdio.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/mib/tables.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

static bool no(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 2;
    return true;
}

/* Format a team's virtual servers as in "web,mail", with as many as fit. */
static bool virtual_servers(const struct lyd_node *row, struct snmp_value *value)
{
    value->length = 0;
    CHILDREN(row, "virtual-server", leaf) {
        const size_t room = sizeof value->text - value->length;
        const size_t length = (size_t)snprintf((char *)value->text + value->length, room, "%s%s",
                                               value->length ? "," : "", lyd_get_value(leaf));
        if (length >= room)
            break;
        value->length += length;
    }
    return value->length;
}

/* A tag has no number, so a hash of its name stands in: FNV-1a, cut to a positive Integer32. */
static size_t index_by_tag(const struct lyd_node *row, const uint32_t *numbers, uint32_t *index)
{
    uint32_t hash = 2'166'136'261;
    for (const char *at = leaf_value(lyd_parent(row), "name"); *at; at++)
        hash = (hash ^ (unsigned char)*at) * 16'777'619;
    index[0] = hash % INT32_MAX + 1;
    index[1] = numbers[1];
    return 2;
}

static const struct snmp_column tag_columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, nullptr, nullptr, nullptr},
    {2, READ_ONLY, KIND_INDEX_LAST, nullptr, nullptr, nullptr},
    {3, READ_ONLY, KIND_STRING, "../name", nullptr, nullptr},
    {4, READ_ONLY, KIND_GAUGE, "../real-servers", nullptr, nullptr},
    {5, READ_ONLY, KIND_ENUM, "kind", nullptr, nullptr},
    {6, READ_ONLY, KIND_UNSIGNED, "weight", nullptr, nullptr},
    {7, READ_ONLY, KIND_STRING, "owner", nullptr, nullptr},
    {8, READ_ONLY, KIND_STRING, "reason", nullptr, nullptr},
    {9, READ_ONLY, KIND_TIME_SINCE, "since", nullptr, nullptr},
    {10, READ_ONLY, KIND_DATE_AND_TIME, "until", nullptr, nullptr},
    {11, READ_ONLY, KIND_TRUTH, "team", nullptr, no},
    {12, READ_ONLY, KIND_STRING, nullptr, nullptr, virtual_servers},
};

const struct snmp_table tag_order_table = {
    .name = "noriaTagOrderTable",
    .oid = {1, 15, 1},
    .oid_length = 3,
    .index_count = 2,
    .row = "/noria-operations:tag-orders/tag/order",
    .index = index_by_tag,
    .columns = tag_columns,
    .column_count = COUNT(tag_columns),
};

static const struct snmp_column server_columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, nullptr, nullptr, nullptr},
    {2, READ_ONLY, KIND_INDEX_SECOND, nullptr, nullptr, nullptr},
    {3, READ_ONLY, KIND_INDEX_LAST, nullptr, nullptr, nullptr},
    {4, READ_ONLY, KIND_STRING, "../../name", nullptr, nullptr},
    {5, READ_ONLY, KIND_ENDPOINT, "../address", nullptr, nullptr},
    {6, READ_ONLY, KIND_ENUM, "kind", nullptr, nullptr},
    {7, READ_ONLY, KIND_UNSIGNED, "weight", nullptr, nullptr},
    {8, READ_ONLY, KIND_STRING, "owner", nullptr, nullptr},
    {9, READ_ONLY, KIND_STRING, "reason", nullptr, nullptr},
    {10, READ_ONLY, KIND_TIME_SINCE, "since", nullptr, nullptr},
    {11, READ_ONLY, KIND_DATE_AND_TIME, "until", nullptr, nullptr},
    {12, READ_ONLY, KIND_ENUM, "source", nullptr, nullptr},
    {13, READ_ONLY, KIND_STRING, "tag", nullptr, nullptr},
    {14, READ_ONLY, KIND_TRUTH, "team", nullptr, no},
};

const struct snmp_table server_order_table = {
    .name = "noriaServerOrderTable",
    .oid = {1, 15, 2},
    .oid_length = 3,
    .index_count = 3,
    .row = SERVERS "/real-server/noria-operations:covering-order",
    .other_row = SERVERS "/sorry-server/noria-operations:covering-order",
    .columns = server_columns,
    .column_count = COUNT(server_columns),
};
