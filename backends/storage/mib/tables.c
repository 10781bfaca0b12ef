/*
 * NORIA-MIB: noriaStorageGroupTable, noriaStorageVolumeTable, noriaStorageLockManager.
 */
#include "backends/storage/mib/tables.h"

#include <string.h>

static bool is_shared(const struct lyd_node *row, struct snmp_value *value)
{
    const char *type = leaf_value(row, "lock-type");
    value->number = type && strcmp(type, "none") != 0 ? 1 : 2;
    return type;
}

static const struct snmp_column group_columns[] = {
    {1, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {3, READ_ONLY, KIND_INTEGER, NULL, NULL, is_shared},
    {4, READ_ONLY, KIND_GAUGE, "size", NULL, NULL},
    {5, READ_ONLY, KIND_GAUGE, "free", NULL, NULL},
    {6, READ_ONLY, KIND_GAUGE, "missing-disks", NULL, NULL},
    {7, READ_ONLY, KIND_STRING, "fault", NULL, NULL},
};

static const struct snmp_table group_table = {
    .name = "noriaStorageGroupTable",
    .oid = {1, 12, 1},
    .oid_length = 3,
    .index_count = 1,
    .row = "/noria-storage:storage/volume-group",
    .columns = group_columns,
    .column_count = COUNT(group_columns),
};

static const struct snmp_column volume_columns[] = {
    {1, READ_ONLY, KIND_INDEX_FIRST, NULL, NULL, NULL},
    {2, READ_ONLY, KIND_INDEX_LAST, NULL, NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "../name", NULL, NULL},
    {4, READ_ONLY, KIND_STRING, "name", NULL, NULL},
    {5, READ_ONLY, KIND_ENUM, "activation", NULL, NULL},
    {6, READ_ONLY, KIND_TRUTH, "active", NULL, NULL},
    {7, READ_ONLY, KIND_GAUGE, "present-size", NULL, NULL},
    {8, READ_ONLY, KIND_ENUM, "lock", NULL, NULL},
    {9, READ_ONLY, KIND_STRING, "exclusive-holder", NULL, NULL},
    {10, READ_ONLY, KIND_ENUM, "file-system/type", NULL, NULL},
    {11, READ_ONLY, KIND_STRING, "file-system/mount-point", NULL, NULL},
    {12, READ_ONLY, KIND_ENUM, "file-system/condition", NULL, NULL},
    {13, READ_ONLY, KIND_GAUGE, "file-system/capacity", NULL, NULL},
    {14, READ_ONLY, KIND_GAUGE, "file-system/used", NULL, NULL},
    {15, READ_ONLY, KIND_GAUGE, "file-system/gfs2/journals", NULL, NULL},
    {16, READ_ONLY, KIND_GAUGE, "file-system/mounters", NULL, NULL},
};

static const struct snmp_table volume_table = {
    .name = "noriaStorageVolumeTable",
    .oid = {1, 12, 2},
    .oid_length = 3,
    .index_count = 2,
    .row = "/noria-storage:storage/volume-group/logical-volume",
    .columns = volume_columns,
    .column_count = COUNT(volume_columns),
};

static const struct snmp_column scalar_columns[] = {
    {1, READ_ONLY, KIND_ENUM, "dlm-controld", NULL, NULL},
    {2, READ_ONLY, KIND_ENUM, "lvmlockd", NULL, NULL},
    {3, READ_ONLY, KIND_STRING, "cluster-name", NULL, NULL},
};

static const struct snmp_table lock_manager = {
    .name = "noriaStorageLockManager",
    .oid = {1, 12, 3},
    .oid_length = 3,
    .row = "/noria-storage:storage/lock-manager",
    .columns = scalar_columns,
    .column_count = COUNT(scalar_columns),
};

const struct snmp_table *const storage_tables[] = {&group_table, &volume_table, &lock_manager,
                                                   NULL};
