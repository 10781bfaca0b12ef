/*
 * Implements LINBIT-DRBD-MIB, so that monitoring set up for drbd-reactor's SNMP agent keeps
 * working.
 *
 * Objects, types and values are the same as in drbd-reactor 1.4: sizes are in kibibytes, whatever
 * the MIB says, and scalars have no instance suffix .0. drbd-reactor does not support DRBD 8.4; for
 * that version, the table has the values that 8.4 reports.
 */
#include <net-snmp/net-snmp-config.h>

#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/mib/tables.h"

/* LINBIT's enterprise OID, { enterprises 23302 }. */
static const oid linbit[] = {1, 3, 6, 1, 4, 1, 23302};

static const struct snmp_column scalars[] = {
    {1, READ_ONLY, KIND_STRING, "module-version", NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "utilities-version", NULL, NULL},
};

const struct snmp_table linbit_drbd_scalars = {
    .name = "drbdMeta",
    .root = linbit,
    .root_length = COUNT(linbit),
    .oid = {1, 1},
    .oid_length = 2,
    .bare = true,
    .row = "/noria-volume:volumes/drbd",
    .columns = scalars,
    .column_count = COUNT(scalars),
};

/* Index the rows by minor. A volume has a row only while its DRBD device exists. */
static size_t by_minor(const struct lyd_node *row, const uint32_t *numbers, uint32_t *index)
{
    const char *minor = leaf_value(row, "minor");

    if (!minor || (!leaf_value(row, "disk-state") && !leaf_value(row, "device")))
        return 0;
    index[0] = (uint32_t)strtoul(minor, NULL, 10);
    return 1;
}

/*
 * Return whether DRBD 8.4 is running, so that the leaves that it never reports need defaults. DRBD
 * 8.4 is recognised by the missing promotion score, which only DRBD 9 reports.
 */
static bool is_drbd_8(const struct lyd_node *row)
{
    return !leaf_value(lyd_parent(row), "promotion-score");
}

static bool yes(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 1;
    return is_drbd_8(row);
}

static bool no(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 2;
    return is_drbd_8(row);
}

static bool zero(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = 0;
    return is_drbd_8(row);
}

static bool suspended(const struct lyd_node *row, struct snmp_value *value)
{
    value->number = leaf_value(lyd_parent(row), "suspended") ? 1 : 2;
    return true;
}

/*
 * Set `value` to the volume's disk on this node, or else to the disk that is configured for all
 * nodes. For a diskless volume, set it to "none".
 */
static bool backing_device(const struct lyd_node *row, struct snmp_value *value)
{
    const char *disk = leaf_value(row, "disk"), *state = leaf_value(row, "disk-state");
    struct utsname node;

    CHILDREN(uname(&node) ? NULL : row, "on-node", child)
        if (leaf_is(child, "name", node.nodename))
            disk = leaf_value_or(child, "disk", disk);
    return state &&
           snmp_value_set_text(value, disk && strcmp(state, "Diskless") != 0 ? disk : "none");
}

/* Scale the size to a unit in which it fits into 32 bits, as hrStorageTable does. */
static void measure(const struct lyd_node *row, uint64_t *size, uint64_t *unit)
{
    *size = leaf_number(row, "size");
    for (*unit = 1024; *size > UINT32_MAX; *unit *= 1024)
        *size /= 1024;
}

static bool size(const struct lyd_node *row, struct snmp_value *value)
{
    uint64_t unit;

    measure(row, &value->number, &unit);
    return leaf_value(row, "size");
}

static bool size_units(const struct lyd_node *row, struct snmp_value *value)
{
    uint64_t measured;

    measure(row, &measured, &value->number);
    return true;
}

/* Count the peers whose `leaf` has the value `state`, or all peers if `leaf` is NULL. */
static bool count_peers(const struct lyd_node *row, const char *leaf, const char *state,
                        struct snmp_value *value)
{
    value->number = 0;
    CHILDREN(row, "peer", peer)
        value->number += !leaf || leaf_is(peer, leaf, state);
    return true;
}

static bool peers(const struct lyd_node *row, struct snmp_value *value)
{
    return count_peers(row, NULL, NULL, value);
}

/* These macros define a function that counts the peers in the given state. */
#define COUNT_DISKS(state)                                                                         \
    static bool disk_##state(const struct lyd_node *row, struct snmp_value *value)                 \
    {                                                                                              \
        return count_peers(row, "disk-state", #state, value);                                      \
    }
#define COUNT_REPLICATION(state)                                                                   \
    static bool replication_##state(const struct lyd_node *row, struct snmp_value *value)          \
    {                                                                                              \
        return count_peers(row, "replication-state", #state, value);                               \
    }

COUNT_DISKS(Diskless)
COUNT_DISKS(Attaching)
COUNT_DISKS(Detaching)
COUNT_DISKS(Failed)
COUNT_DISKS(Negotiating)
COUNT_DISKS(Inconsistent)
COUNT_DISKS(Outdated)
COUNT_DISKS(DUnknown)
COUNT_DISKS(Consistent)
COUNT_DISKS(UpToDate)

COUNT_REPLICATION(Off)
COUNT_REPLICATION(Established)
COUNT_REPLICATION(StartingSyncS)
COUNT_REPLICATION(StartingSyncT)
COUNT_REPLICATION(WFBitMapS)
COUNT_REPLICATION(WFBitMapT)
COUNT_REPLICATION(WFSyncUUID)
COUNT_REPLICATION(SyncSource)
COUNT_REPLICATION(SyncTarget)
COUNT_REPLICATION(VerifyS)
COUNT_REPLICATION(VerifyT)
COUNT_REPLICATION(PausedSyncS)
COUNT_REPLICATION(PausedSyncT)
COUNT_REPLICATION(Ahead)
COUNT_REPLICATION(Behind)

static const struct snmp_column columns[] = {
    {1, READ_ONLY, KIND_INTEGER, "minor", NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "../name", NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "../role", NULL, NULL},
    {4, READ_ONLY, KIND_INTEGER, NULL, NULL, suspended},
    {5, READ_ONLY, KIND_STRING, "../write-ordering", NULL, NULL},
    {6, READ_ONLY, KIND_TRUTH, "../force-io-failures", NULL, no},
    {7, READ_ONLY, KIND_TRUTH, "../may-promote", NULL, NULL},
    {8, READ_ONLY, KIND_INTEGER, "../promotion-score", NULL, NULL},
    {9, READ_ONLY, KIND_INTEGER, "number", NULL, NULL},
    {10, READ_ONLY, KIND_STRING, "disk-state", NULL, NULL},
    {11, READ_ONLY, KIND_STRING, NULL, NULL, backing_device},
    {12, READ_ONLY, KIND_TRUTH, "client", NULL, no},
    {13, READ_ONLY, KIND_TRUTH, "quorum", NULL, yes},
    {14, READ_ONLY, KIND_GAUGE, NULL, NULL, size},
    {15, READ_ONLY, KIND_GAUGE, NULL, NULL, size_units},
    {16, READ_ONLY, KIND_COUNTER64, "statistics/read", NULL, zero},
    {17, READ_ONLY, KIND_COUNTER64, "statistics/written", NULL, zero},
    {18, READ_ONLY, KIND_COUNTER64, "statistics/al-writes", NULL, zero},
    {19, READ_ONLY, KIND_COUNTER64, "statistics/bm-writes", NULL, zero},
    {20, READ_ONLY, KIND_GAUGE, "statistics/upper-pending", NULL, zero},
    {21, READ_ONLY, KIND_GAUGE, "statistics/lower-pending", NULL, zero},
    {22, READ_ONLY, KIND_TRUTH, "statistics/al-suspended", NULL, no},
    {23, READ_ONLY, KIND_STRING, "statistics/blocked", NULL, NULL},
    {24, READ_ONLY, KIND_INTEGER, NULL, NULL, peers},
    {25, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Diskless},
    {26, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Attaching},
    {27, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Detaching},
    {28, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Failed},
    {29, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Negotiating},
    {30, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Inconsistent},
    {31, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Outdated},
    {32, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_DUnknown},
    {33, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_Consistent},
    {34, READ_ONLY, KIND_INTEGER, NULL, NULL, disk_UpToDate},
    {35, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_Off},
    {36, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_Established},
    {37, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_StartingSyncS},
    {38, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_StartingSyncT},
    {39, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_WFBitMapS},
    {40, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_WFBitMapT},
    {41, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_WFSyncUUID},
    {42, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_SyncSource},
    {43, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_SyncTarget},
    {44, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_VerifyS},
    {45, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_VerifyT},
    {46, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_PausedSyncS},
    {47, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_PausedSyncT},
    {48, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_Ahead},
    {49, READ_ONLY, KIND_INTEGER, NULL, NULL, replication_Behind},
};

const struct snmp_table linbit_drbd_table = {
    .name = "drbdTable",
    .root = linbit,
    .root_length = COUNT(linbit),
    .oid = {1, 2},
    .oid_length = 2,
    .index_count = 2,
    .row = "/noria-volume:volumes/resource/volume",
    .index = by_minor,
    .columns = columns,
    .column_count = COUNT(columns),
};
