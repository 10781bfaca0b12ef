/*
 * The tables of volume groups and their volumes, for the command noria and the status page.
 */
#include "view/data.h"
#include "view/table.h"

static void write_mounted(FILE *out, const struct view_row *row)
{
    size_t mounted = 0;
    DATA_FOR(row->object, "logical-volume", volume)
        mounted += data_find(volume, "file-system/condition") &&
                   !data_is(volume, "file-system/condition", "inactive");
    fprintf(out, "%zu", mounted);
}

static void write_group(FILE *out, const struct view_row *row)
{
    fputs(data_text(lyd_parent(row->object), "name"), out);
}

static void write_full(FILE *out, const struct view_row *row)
{
    const uint64_t capacity = data_number(row->object, "file-system/capacity");
    if (capacity)
        fprintf(out, "%u %%",
                (unsigned)(data_number(row->object, "file-system/used") * 100 / capacity));
}

static const struct view_column group_columns[] = {
    {"VOLUME GROUP", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"SIZE", "{size:MiB}", .right = true},
    {"FREE", "{free:MiB}", .right = true},
    {"VOLUMES", "{logical-volume:count}|0", .right = true},
    {"MOUNTED", .cell = write_mounted, .right = true},
    {"STATE", "{*}", .ink = INK_STATE},
    {0},
};

static const struct view_column volume_columns[] = {
    {"GROUP", .cell = write_group, .ink = INK_NAME, .shrinks = SHRINK_CUT},
    {"VOLUME", "{name}", .shrinks = SHRINK_CUT},
    {"SIZE", "{present-size:MiB}", .right = true},
    {"USED BY", .text = "{active=true}active|{exclusive-holder}|inactive"},
    {"TYPE", .text = "{file-system/type}"},
    {"STATE", "{*}", .ink = INK_STATE},
    {"MOUNTED AT", "{file-system/mount-point}", .shrinks = SHRINK_CUT},
    {"FULL", .cell = write_full, .right = true},
    {0},
};

static const struct view_table tables[] = {
    {.objects = "storage/volume-group[name]",
     .state = "{order/kind?}stopped by order|{!}well|unknown",
     .wording = WORD_OF_PARTS,
     .columns = group_columns,
     .name = "{name}",
     .about = "{free:MiB} of {size:MiB} free",
     .why = "{fault}"},
    {.objects = "storage/volume-group[name]/logical-volume[name]",
     .state = "{file-system/condition}",
     .wording = WORD_OF_PARTS,
     .detail = true,
     .columns = volume_columns},
    {0},
};

const struct view_section storage_view = {
    .container = "/noria-storage:storage",
    .areas = {"storage"},
    .id = "storage",
    .title = "Storage",
    .command = "storage",
    .summary = "Volume groups",
    .nothing = "No volume group is configured.",
    .filter = "<storage xmlns=\"urn:noria:yang:noria-storage\"><volume-group/>"
              "</storage>",
    .tables = tables,
};
