#include "backends/storage/lvm/report.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/alloc.h"
#include "base/string_match.h"

/* The sections pvseg and seg are not needed, so each gets a selection (-S) that matches nothing. */
const char *const lvm_report_options[] = {
    "--shared", /* Without it, LVM hides shared groups unless lvm.conf sets use_lvmlockd. */
    "--reportformat",
    "json",
    "--config", /* Without it, LVM 2.03.26 moves its errors from stderr into the report. */
    "log/report_command_log=0",
    "--units",
    "b",
    "--nosuffix",
    "--configreport",
    "vg",
    "-o",
    "vg_name,vg_uuid,vg_size,vg_free,vg_extent_size,vg_lock_type,vg_lock_args,vg_missing_pv_count",
    "--configreport",
    "pv",
    "-o",
    "pv_name,pv_major,pv_minor,pv_used",
    "--configreport",
    "lv",
    "-o",
    "lv_name,lv_uuid,lv_size,lv_tags,pool_lv,origin",
    "--configreport",
    "pvseg",
    "-o",
    "pvseg_size",
    "-S",
    "pvseg_size=0",
    "--configreport",
    "seg",
    "-o",
    "seg_size",
    "-S",
    "seg_size=0",
    NULL,
};

static void read_text(const json_t *row, const char *field, char *text, size_t size)
{
    const char *value = json_string_value(json_object_get(row, field));
    snprintf(text, size, "%s", value ? value : "");
}

static uint64_t read_number(const json_t *row, const char *field)
{
    const char *value = json_string_value(json_object_get(row, field));
    return value ? strtoull(value, NULL, 10) : 0;
}

static void read_disk(struct lvm_disk *disk, const json_t *row)
{
    read_text(row, "pv_name", disk->device, sizeof(disk->device));
    disk->number =
        makedev((unsigned)read_number(row, "pv_major"), (unsigned)read_number(row, "pv_minor"));
    disk->used = read_number(row, "pv_used");
}

/*
 * Read the agent's tags. The tag that names the exclusive user looks like "noria.holder=node-1:1".
 */
static void read_tags(struct lvm_volume *volume, const json_t *row)
{
    const char *tags = json_string_value(json_object_get(row, "lv_tags"));
    const char *tag = tags ? strstr(tags, LVM_HOLDER_TAG) : NULL;
    volume->formatted = tags && strstr(tags, LVM_FORMATTED_TAG);
    if (tag)
        sscanf(tag + strlen(LVM_HOLDER_TAG), "%64[^:,]:%u", volume->holder, &volume->holder_node);
}

static void read_volume(struct lvm_volume *volume, const json_t *row)
{
    read_text(row, "lv_name", volume->name, sizeof(volume->name));
    read_text(row, "lv_uuid", volume->uuid, sizeof(volume->uuid));
    volume->size = read_number(row, "lv_size");
    read_text(row, "pool_lv", volume->pool, sizeof(volume->pool));
    read_text(row, "origin", volume->origin, sizeof(volume->origin));
    read_tags(volume, row);
}

/*
 * Parse the report of one volume group. Return false if out of memory, or if the report is not
 * understood.
 */
static bool read_group(struct lvm_group *group, const json_t *report)
{
    const json_t *row = json_array_get(json_object_get(report, "vg"), 0);
    const json_t *disks = json_object_get(report, "pv"), *volumes = json_object_get(report, "lv");
    const char *lock = json_string_value(json_object_get(row, "vg_lock_type"));
    if (!row)
        return false;
    read_text(row, "vg_name", group->name, sizeof(group->name));
    read_text(row, "vg_uuid", group->uuid, sizeof(group->uuid));
    group->size = read_number(row, "vg_size");
    group->free = read_number(row, "vg_free");
    group->extent = read_number(row, "vg_extent_size");
    group->missing = (unsigned)read_number(row, "vg_missing_pv_count");
    group->sanlock = same_string(lock, "sanlock");
    group->shared = group->sanlock || same_string(lock, "dlm");
    group->other_locks = !group->shared && lock && *lock && strcmp(lock, "none") != 0;
    const char *arguments = json_string_value(json_object_get(row, "vg_lock_args"));
    if (arguments && same_string(lock, "dlm"))
        sscanf(arguments, "%*[^:]:%64s", group->cluster); /* like "1.0.0:shop" */
    group->disks = calloc(json_array_size(disks) + 1, sizeof(*group->disks));
    group->volumes = calloc(json_array_size(volumes) + 1, sizeof(*group->volumes));
    if (!group->disks || !group->volumes)
        return false;
    for (size_t i = 0; i < json_array_size(disks); i++)
        read_disk(&group->disks[group->disk_count++], json_array_get(disks, i));
    for (size_t i = 0; i < json_array_size(volumes); i++)
        read_volume(&group->volumes[group->volume_count++], json_array_get(volumes, i));
    return group->extent && *group->name;
}

struct lvm_report *lvm_report_read(const char *text, int64_t now)
{
    json_t *root = json_loads(text, 0, NULL), *reports = json_object_get(root, "report");
    struct lvm_report *report = json_is_array(reports) ? xcalloc(1, sizeof(*report)) : NULL;
    if (report) {
        atomic_init(&report->refs, 1);
        report->read = now;
        report->groups = calloc(json_array_size(reports) + 1, sizeof(*report->groups));
    }
    bool whole = report && report->groups;
    for (size_t i = 0; whole && i < json_array_size(reports); i++)
        /* Skip the report of the disks that are in no group. */
        if (json_object_get(json_array_get(reports, i), "vg"))
            whole = read_group(&report->groups[report->group_count++], json_array_get(reports, i));
    json_decref(root);
    if (whole)
        return report;
    lvm_report_unref(report);
    return NULL;
}

static struct lvm_report *copy_report(const struct lvm_report *report)
{
    struct lvm_report *other = xcalloc(1, sizeof(*other));

    atomic_init(&other->refs, 1);
    other->read = report->read;
    other->group_count = report->group_count;
    other->groups = xmemdup(report->groups, report->group_count * sizeof(*other->groups));
    for (size_t i = 0; i < other->group_count; i++) {
        struct lvm_group *group = &other->groups[i];
        group->disks = xmemdup(group->disks, group->disk_count * sizeof(*group->disks));
        group->volumes = xmemdup(group->volumes, group->volume_count * sizeof(*group->volumes));
    }
    return other;
}

struct lvm_report *lvm_report_resized(const struct lvm_report *report, const char *group,
                                      const char *volume, uint64_t size)
{
    struct lvm_report *other = report ? copy_report(report) : NULL;
    struct lvm_group *in = (struct lvm_group *)lvm_group_find(other, group);
    struct lvm_volume *of = (struct lvm_volume *)lvm_volume_find(in, volume);
    const uint64_t taken = !of || lvm_volume_is_thin(of) ? 0 : size - of->size;
    if (of && size >= of->size && taken <= in->free) {
        in->free -= taken;
        of->size = size;
        return other;
    }
    lvm_report_unref(other);
    return NULL;
}

struct lvm_report *lvm_report_ref(struct lvm_report *report)
{
    if (report)
        atomic_fetch_add(&report->refs, 1);
    return report;
}

void lvm_report_unref(struct lvm_report *report)
{
    if (!report || atomic_fetch_sub(&report->refs, 1) > 1)
        return;
    for (size_t i = 0; i < report->group_count; i++) {
        free(report->groups[i].disks);
        free(report->groups[i].volumes);
    }
    free(report->groups);
    free(report);
}

const struct lvm_group *lvm_group_find(const struct lvm_report *report, const char *name)
{
    for (size_t i = 0; report && i < report->group_count; i++)
        if (!strcmp(report->groups[i].name, name))
            return &report->groups[i];
    return NULL;
}

const struct lvm_volume *lvm_volume_find(const struct lvm_group *group, const char *name)
{
    for (size_t i = 0; group && i < group->volume_count; i++)
        if (!strcmp(group->volumes[i].name, name))
            return &group->volumes[i];
    return NULL;
}

bool lvm_volume_needs(const struct lvm_volume *volume, const struct lvm_volume *other)
{
    const bool is_thin_snapshot = *volume->pool && !strcmp(volume->pool, other->pool);
    return !strcmp(volume->pool, other->name) ||
           (!strcmp(volume->origin, other->name) && !is_thin_snapshot);
}

bool lvm_volume_is_thin(const struct lvm_volume *volume)
{
    return *volume->pool && *volume->pool != '['; /* The pool of a cache is internal. */
}

bool lvm_volume_is_internal(const struct lvm_volume *volume)
{
    return *volume->name == '[' || !strcmp(volume->name, "lvmlock");
}

const struct lvm_disk *lvm_disk_find(const struct lvm_group *group, dev_t number)
{
    for (size_t i = 0; group && i < group->disk_count; i++)
        if (group->disks[i].number == number)
            return &group->disks[i];
    return NULL;
}

const struct lvm_group *lvm_group_of_disk(const struct lvm_report *report, dev_t number)
{
    for (size_t i = 0; number && report && i < report->group_count; i++)
        if (lvm_disk_find(&report->groups[i], number))
            return &report->groups[i];
    return NULL;
}
