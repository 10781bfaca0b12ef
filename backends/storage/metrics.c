/*
 * Metrics of volume groups and file systems, from the last LVM report and the kernel.
 */
#include "backends/storage/metrics.h"

#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "backends/storage/storage.h"

typedef void (*add_fn)(struct storage *storage, struct metric_table *table,
                       const struct storage_group *group, const struct lvm_group *there,
                       const struct kernel_view *view);

/* Add the metric rows for each volume group that is both configured and found by LVM. */
static enum outcome read_groups(struct backend *backend, const struct snapshot *running,
                                struct metric_table *table, add_fn add)
{
    struct storage *storage = backend->data;
    const struct entry_list list = lookup_list(backend->schema, running, STORAGE_GROUP);
    AUTO_REPORT struct lvm_report *report = list.count ? storage_report_take(storage) : NULL;
    struct kernel_view *view = report ? kernel_view_read() : NULL;
    atomic_store(&storage->wanted, true);
    for (size_t i = 0; view && i < list.count; i++) {
        AUTO_GROUP struct storage_group *group =
            storage_group_new(list.entries[i]->node, storage->host);
        const struct lvm_group *there = lvm_group_find(report, group->name);
        if (there)
            add(storage, table, group, there, view);
    }
    kernel_view_free(view);
    return DONE;
}

static void add_group(struct storage *storage, struct metric_table *table,
                      const struct storage_group *group, const struct lvm_group *there,
                      const struct kernel_view *view)
{
    double *row = metric_table_add(table, (const char *[]){group->name});
    row[0] = metric_whole(there->size);
    row[1] = metric_whole(there->free);
    row[2] = metric_whole(there->missing);
}

static void add_volumes(struct storage *storage, struct metric_table *table,
                        const struct storage_group *group, const struct lvm_group *there,
                        const struct kernel_view *view)
{
    for (size_t i = 0; i < group->volume_count; i++) {
        const struct storage_volume *volume = &group->volumes[i];
        const struct lvm_volume *found = lvm_volume_find(there, volume->name);
        const struct kernel_device *device = kernel_device_find(view, there, found);
        const struct kernel_mount *mount = kernel_mount_find(view, device);
        if (!found)
            continue;
        double *row = metric_table_add(table, (const char *[]){group->name, volume->name});
        row[0] = metric_whole(found->size);
        row[1] = metric_whole(device != NULL);
        if (!mount)
            continue;
        struct storage_usage usage;
        if (storage_usage_read(storage, mount->point, &usage)) {
            row[2] = metric_whole(usage.capacity);
            row[3] = metric_whole(usage.used);
        }
        row[4] = metric_whole(storage_has_stopped(storage, mount));
    }
}

static enum outcome read_sizes(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    return read_groups(backend, running, table, add_group);
}

static enum outcome read_volumes(struct backend *backend, const struct snapshot *running,
                                 struct metric_table *table, struct error *err)
{
    return read_groups(backend, running, table, add_volumes);
}

static const struct metric group_metrics[] = {
    {"size-bytes", "bytes", METRIC_GAUGE, "Space for logical volumes.", false},
    {"free-bytes", "bytes", METRIC_GAUGE, "What of it is free.", false},
    {"missing-disks", NULL, METRIC_GAUGE, "Disks that LVM does not find.", false},
    {0},
};

static const struct metric volume_metrics[] = {
    {"size-bytes", "bytes", METRIC_GAUGE, "Size of the logical volume.", false},
    {"active", NULL, METRIC_GAUGE, "1 while it has a device on this node, else 0.", false},
    {"capacity-bytes", "bytes", METRIC_GAUGE, "Space for files, while it is mounted.", false},
    {"used-bytes", "bytes", METRIC_GAUGE, "What of it is used.", false},
    {"withdrawn", NULL, METRIC_GAUGE, "1 after the file system has stopped by an error, else 0.",
     false},
    {0},
};

static const struct metric_source groups = {
    .resource = "volume-group",
    .labels = (const char *const[]){"group", NULL},
    .metrics = group_metrics,
    .read = read_sizes,
};

static const struct metric_source volumes = {
    .resource = "logical-volume",
    .labels = (const char *const[]){"group", "volume", NULL},
    .metrics = volume_metrics,
    .read = read_volumes,
};

const struct metric_source *const storage_metrics[] = {&groups, &volumes, NULL};
