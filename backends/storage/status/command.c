/*
 * noria storage: volume groups and their volumes.
 */
#include <string.h>

#include "cli/look/look.h"
#include "view/data.h"
#include "view/format.h"

static const char filter_storage[] =
    "<storage xmlns=\"urn:noria:yang:noria-storage\"><volume-group/>"
    "</storage>";

#define MEBIBYTE 1048576

/* What is not known leaves the cell empty. */
static void add_size(struct table *table, const struct lyd_node *node, const char *leaf)
{
    const bool known = *data_text(node, leaf);
    table_cell(table, PLAIN, "%s",
               known ? format_octets(data_number(node, leaf) * MEBIBYTE).text : "");
}

/* How a volume's file system is; one that is inactive may be meant so. */
static enum status judge_volume(const struct lyd_node *volume)
{
    const struct lyd_node *files = data_find(volume, "file-system");
    if (data_is(files, "condition", "withdrawn"))
        return STATUS_CRITICAL;
    return data_is(files, "condition", "frozen") || data_is(files, "condition", "recovering")
               ? STATUS_WARNING
               : STATUS_WELL;
}

static enum status add_volume(struct table *table, const struct lyd_node *group,
                              const struct lyd_node *volume)
{
    const struct lyd_node *files = data_find(volume, "file-system");
    const uint64_t capacity = data_number(files, "capacity");
    const char *holder = data_text(volume, "exclusive-holder");
    const enum status status = judge_volume(volume);
    table_cell(table, STRONG, "%s", data_text(group, "name"));
    table_cell(table, PLAIN, "%s", data_text(volume, "name"));
    add_size(table, volume, "present-size");
    table_cell(table, PLAIN, "%s",
               data_is(volume, "active", "true") ? "active"
               : *holder                         ? holder
                                                 : "inactive");
    table_cell(table, PLAIN, "%s", data_text(files, "type"));
    table_cell(table, look_colour(status), "%s", data_text(files, "condition"));
    table_cell(table, PLAIN, "%s", data_text(files, "mount-point"));
    if (capacity)
        table_cell(table, PLAIN, "%u %%", (unsigned)(data_number(files, "used") * 100 / capacity));
    else
        table_cell(table, PLAIN, "%s", "");
    return status;
}

static enum status show_every_volume(const struct lyd_node *storage)
{
    static const struct column columns[] = {
        {"GROUP", false, SHRINK_CUT},      {"VOLUME", false, SHRINK_CUT},
        {"SIZE", true, SHRINK_NOT},        {"USED BY", false, SHRINK_NOT},
        {"TYPE", false, SHRINK_NOT},       {"STATE", false, SHRINK_NOT},
        {"MOUNTED AT", false, SHRINK_CUT}, {"FULL", true, SHRINK_NOT},
        {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    enum status status = STATUS_WELL;
    DATA_FOR(storage, "volume-group", group)
        DATA_FOR(group, "logical-volume", volume)
            status = look_worse(status, add_volume(table, group, volume));
    table_show(table, 0);
    return status;
}

static enum status add_group(struct table *table, const struct lyd_node *group)
{
    const bool faulty = *data_text(group, "fault");
    enum status status = faulty || *data_text(group, "order/kind") ? STATUS_WARNING : STATUS_WELL;
    size_t mounted = 0;
    DATA_FOR(group, "logical-volume", volume) {
        const char *condition = data_text(volume, "file-system/condition");
        mounted += *condition && strcmp(condition, "inactive") != 0;
        status = look_worse(status, judge_volume(volume));
    }
    table_cell(table, STRONG, "%s", data_text(group, "name"));
    add_size(table, group, "size");
    add_size(table, group, "free");
    table_cell(table, PLAIN, "%zu", data_count(group, "logical-volume"));
    table_cell(table, PLAIN, "%zu", mounted);
    table_cell(table, look_colour(status), "%s",
               *data_text(group, "order/kind") ? "stopped by order"
               : faulty                        ? "not as configured"
               : status != STATUS_WELL         ? "see its volumes"
                                               : "well");
    return status;
}

static enum status show_storage(const struct lyd_node *storage)
{
    static const struct column columns[] = {{"VOLUME GROUP", false, SHRINK_CUT},
                                            {"SIZE", true, SHRINK_NOT},
                                            {"FREE", true, SHRINK_NOT},
                                            {"VOLUMES", true, SHRINK_NOT},
                                            {"MOUNTED", true, SHRINK_NOT},
                                            {"STATE", false, SHRINK_NOT},
                                            {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    enum status status = STATUS_WELL;
    DATA_FOR(storage, "volume-group", group)
        status = look_worse(status, add_group(table, group));
    table_show(table, 0);
    DATA_FOR(storage, "volume-group", group) {
        const char *fault = data_text(group, "fault");
        if (*fault)
            terminal_print(BAD, "%s: %s\n", data_text(group, "name"), fault);
    }
    return status;
}

static enum status show_all(const struct lyd_node *data, void *verdict)
{
    const struct lyd_node *storage = data_sibling(data, "storage");
    if (!data_find(storage, "volume-group")) {
        terminal_print(PLAIN, "No volume group is configured.\n");
        return show_area(verdict, "storage", STATUS_WELL);
    }
    enum status status = show_storage(storage);
    terminal_print(PLAIN, "\n");
    return show_area(verdict, "storage", look_worse(status, show_every_volume(storage)));
}

static enum status look_storage(struct session *session, int argc, char **argv)
{
    return look_with_verdict(session, filter_storage, show_all);
}

static bool has_content(const struct lyd_node *container)
{
    return data_find(container, "volume-group");
}

static const struct command command = {
    .name = "storage",
    .usage = "",
    .summary = "Volume groups",
    .run = look_storage,
};

const struct look_section storage_look_section = {
    .container = "storage",
    .filter = filter_storage,
    .has_content = has_content,
    .show = show_storage,
    .command = &command,
};
