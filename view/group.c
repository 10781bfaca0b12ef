/*
 * The table of the device group's members.
 */
#include "view/data.h"
#include "view/table.h"

/* Versions are shown only if they differ. */
static void write_version(FILE *out, const struct view_row *row)
{
    const char *version = data_text(row->object, "version");
    DATA_FOR(lyd_parent(row->object), "member", other)
        if (*data_text(other, "version") && !data_is(other, "version", version)) {
            fputs(version, out);
            return;
        }
}

static void write_links(FILE *out, const struct view_row *row)
{
    DATA_FOR(row->object, "link", link)
        fprintf(out, "%s%s%s", data_text(link, "address"),
                data_is(link, "up", "false") && !data_is(row->object, "state", "away") ? " (down)"
                                                                                       : "",
                data_next(link) ? ", " : "");
}

static const struct view_column columns[] = {
    {"MEMBER", "{name}[{local=true} (this)]", .ink = INK_NAME},
    {"STATE", "{*}", .ink = INK_STATE},
    {"FOR", .text = "{since:age}"},
    {"VERDICT", "{verdict}", .ink = INK_VERDICT},
    {"MASTER OF", "{master-of}{master-of:more}", .shrinks = SHRINK_CUT},
    {"PRIMARY OF", "{primary-of}{primary-of:more}", .shrinks = SHRINK_CUT},
    {"VERSION", .cell = write_version},
    {"ADDRESS", .cell = write_links, .shrinks = SHRINK_LATE},
    {"WHY", "{reason}|{verdict=well}|{summary}", .shrinks = SHRINK_BELOW},
    {0},
};

static const struct view_table tables[] = {
    {.objects = "device-group/status/member[name]",
     .state = "{state}",
     .wording = WORD_FOLLOWS,
     .columns = columns,
     .name = "{name}",
     .about = "{local=true}this node[, master of {master-of:all}]|master of {master-of:all}",
     .why = "{#WHY}"},
    {.objects = "device-group",
     .when = "{status/ring-fault?}",
     .line = "The ring is down. {status/ring-fault}"},
    {0},
};

const struct view_section view_group = {
    .container = "/noria-device-group:device-group",
    .areas = {"device-group", "group-sync"},
    .filter = "<device-group xmlns=\"urn:noria:yang:noria-device-group\"/>",
    .tables = tables,
    .id = "group",
    .title = "Device group",
    .command = "group",
    .nothing = "This node is in no device group. 'noria group invite' founds one.",
};
