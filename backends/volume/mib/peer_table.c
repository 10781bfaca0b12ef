/*
 * NORIA-MIB: noriaVolumePeerTable.
 */
#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/mib/tables.h"

/*
 * Look up the peer of the MIB row `row` by name in its resource's list `list` ("node" or "peer").
 * Return NULL if the list lacks the peer.
 */
static const struct lyd_node *of_resource(const struct lyd_node *row, const char *list)
{
    const char *name = leaf_value(row, "name");
    return name ? lookup_child(lyd_parent(lyd_parent(row)), list, name) : NULL;
}

/*
 * Return the index of a peer in the MIB table. It is the number of the peer's entry in the
 * configured list "node".
 */
static uint32_t number(const struct entry *entry, const struct lyd_node *row)
{
    const struct lyd_node *node = of_resource(row, "node");

    return node && entry ? entry_row_number(entry, node) : 0;
}

/* Get the value of an enumeration leaf of the connection to the peer. */
static bool of_connection(const struct lyd_node *row, const char *leaf, struct snmp_value *value)
{
    const struct lyd_node *child = child_node(of_resource(row, "peer"), leaf);
    return child && snmp_value_of(KIND_ENUM, child, value);
}

static bool connection_state(const struct lyd_node *row, struct snmp_value *value)
{
    return of_connection(row, "connection-state", value);
}

static bool role(const struct lyd_node *row, struct snmp_value *value)
{
    return of_connection(row, "role", value);
}

/* Set `value` to the progress, in hundredths of a per cent. */
static bool done(const struct lyd_node *row, struct snmp_value *value)
{
    const char *text = leaf_value(row, "done");

    value->number = text ? (uint64_t)(strtod(text, NULL) * 100 + 0.5) : 0;
    return text;
}

/*
 * Set `value` to whether the synchronisation is paused. Return false, for no value, if the
 * replication state is unknown.
 */
static bool paused(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = leaf_value(row, "resync-suspended") ? 1 : 2;
    return leaf_value(row, "replication-state");
}

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_INDEX_SECOND, NULL, NULL, NULL},
    {3, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "../../name", NULL, NULL},
    {5, READ_ONLY, KIND_UNSIGNED, "../number", NULL, NULL},
    {6, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {7, READ_ONLY, KIND_INTEGER, NULL, NULL, connection_state},
    {8, READ_ONLY, KIND_INTEGER, NULL, NULL, role},
    {9, READ_ONLY, KIND_ENUM, "disk-state", NULL, NULL},
    {10, READ_ONLY, KIND_ENUM, "replication-state", NULL, NULL},
    {11, READ_ONLY, KIND_INTEGER, NULL, NULL, paused},
    {12, READ_ONLY, KIND_GAUGE, NULL, NULL, done},
    {13, READ_ONLY, KIND_GAUGE, "rate", NULL, NULL},
    {14, READ_ONLY, KIND_GAUGE, "time-left", NULL, NULL},
    {15, READ_ONLY, KIND_GAUGE, "out-of-sync", NULL, NULL},
    {16, READ_ONLY, KIND_COUNTER64, "statistics/received", NULL, NULL},
    {17, READ_ONLY, KIND_COUNTER64, "statistics/sent", NULL, NULL},
    {18, READ_ONLY, KIND_GAUGE, "statistics/pending", NULL, NULL},
    {19, READ_ONLY, KIND_GAUGE, "statistics/unacked", NULL, NULL},
};

const struct snmp_table volume_peer_table = {
    .name = "noriaVolumePeerTable",
    .oid = {1, 6, 2},
    .oid_length = 3,
    .index_count = 3,
    .row = "/noria-volume:volumes/resource/volume/peer",
    .number = number,
    .columns = columns,
    .column_count = COUNT(columns),
};
