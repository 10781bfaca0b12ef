/*
 * Queries LVM for its metadata. One query covers the disks of all configured groups, and takes no
 * LVM lock.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/storage/storage.h"
#include "base/clock.h"
#include "base/text.h"

static bool is_listed(const char *list, const char *device)
{
    size_t length = strlen(device);
    for (const char *at = list; (at = strstr(at, device)); at += length)
        if ((at == list || at[-1] == ',') && (!at[length] || at[length] == ','))
            return true;
    return false;
}

static void list_device(void *arg, const char *device)
{
    struct text *list = arg;

    if (!is_listed(text_string(list), device))
        text_printf(list, "%s%s", list->length ? "," : "", device);
}

/* Return a comma-separated list of the disks of all groups. The caller frees it. */
static char *list_devices(struct storage *storage, const struct storage_part *part)
{
    /*
     * Use the applied configuration, not the running one: the disks of a commit in progress are not
     * in the running configuration yet.
     */
    AUTO_SNAPSHOT struct snapshot *applied = storage_applied(storage);
    struct text list = {0};

    EACH_ENTRY(storage->backend->schema, applied, STORAGE_GROUP, entry)
        CHILDREN(entry->node, "physical-volume", disk)
            list_device(&list, leaf_value(disk, "device"));
    for (size_t i = 0; part && i < part->wide.disk_count; i++)
        list_device(&list, part->wide.disks[i].device);
    storage_strays_list(storage, list_device, &list);
    return text_take(&list);
}

/*
 * Run 'lvm fullreport' and parse its output. On failure, return NULL with the reason in `silence`.
 */
static struct lvm_report *ask(struct storage *storage, const struct storage_part *part,
                              char silence[512])
{
    AUTO_FREE char *devices = list_devices(storage, part);
    struct lvm_report *report = NULL;
    struct command tool = {0};
    snprintf(silence, 512, "there is no memory");
    if (!*devices)
        return lvm_report_read("{\"report\":[]}", clock_now());
    command_add(&tool, "lvm", "fullreport", "--nolocking", "--readonly", "--devices", devices);
    arguments_add_all(&tool.arguments, lvm_report_options);
    if (tool_run(&tool, TOOL_READS_MS, &storage->ending))
        report = lvm_report_read(tool.output, clock_now());
    snprintf(silence, 512, "%s", *tool.text ? tool.text : "its report is not understood");
    free(tool.output);
    return report;
}

/*
 * Search for the disks that LVM reports as missing. Such a disk may exist, and only be absent from
 * the configuration, so that the query has not covered it. Return whether any was found.
 */
static bool find_strays(struct storage *storage, const struct storage_part *part,
                        const struct lvm_report *report)
{
    AUTO_SNAPSHOT struct snapshot *applied = storage_applied(storage);
    bool found = false;
    for (size_t i = 0; i < report->group_count; i++) {
        const struct lvm_group *there = &report->groups[i];
        if (!there->missing)
            continue;
        AUTO_GROUP struct storage_group *group =
            storage_group_read(storage, applied, storage_group_find(storage, applied, there->name));
        const bool own = !group && part && !strcmp(part->wide.name, there->name);
        found = storage_strays_find(storage, there, own ? &part->wide : group) || found;
    }
    return found;
}

struct lvm_report *storage_report_read(struct storage *storage, const struct storage_part *part)
{
    char silence[512];
    uv_mutex_lock(&storage->lock);
    const unsigned steps = storage->steps;
    uv_mutex_unlock(&storage->lock);
    const uint64_t asked = uv_hrtime();
    struct lvm_report *report = ask(storage, part, silence);
    if (report)
        storage_strays_prune(storage, report, asked);
    if (report && find_strays(storage, part, report)) {
        lvm_report_unref(report);
        report = ask(storage, part, silence);
    }
    if (report)
        *silence = 0;
    uv_mutex_lock(&storage->lock);
    const bool news = strcmp(storage->silence, silence) != 0;
    memcpy(storage->silence, silence, sizeof(silence));
    lvm_report_unref(storage->report);
    storage->report = lvm_report_ref(report);
    /* The report is stale if the worker thread has changed LVM's metadata during the query. */
    storage->stale = steps != storage->steps;
    uv_mutex_unlock(&storage->lock);
    if (news && *silence)
        log_warning(AREA_STORAGE, "the state of volume groups is not known: %s", silence);
    return report;
}

struct lvm_report *storage_report_take(struct storage *storage)
{
    uv_mutex_lock(&storage->lock);
    struct lvm_report *report = lvm_report_ref(storage->report);
    uv_mutex_unlock(&storage->lock);
    return report;
}

void storage_report_put(struct storage *storage, struct lvm_report *report)
{
    uv_mutex_lock(&storage->lock);
    lvm_report_unref(storage->report);
    storage->report = report;
    /* Make any query that is running now count as stale, since its report may lack this change. */
    storage->steps++;
    uv_mutex_unlock(&storage->lock);
}
