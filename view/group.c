/*
 * Describe the tables that show a device group's members and services.
 */
#include "view/data.h"
#include "view/table.h"

/* Write a member's version, but only if the members have different versions. */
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
    {"STATUS", "{verdict}", .ink = INK_STATUS},
    {"MASTER OF", "{master-of}{master-of:more}", .shrinks = SHRINK_CUT},
    {"PRIMARY OF", "{primary-of}{primary-of:more}", .shrinks = SHRINK_CUT},
    {"VERSION", .cell = write_version},
    {"ADDRESS", .cell = write_links, .shrinks = SHRINK_LATE},
    {"WHY", "{reason}|{verdict=well}|{summary}", .shrinks = SHRINK_BELOW},
    {0},
};

/*
 * Write the names of those group members in a service's row whose leaf `leaf` has this value.
 * Return how many were written.
 */
static size_t write_members(FILE *out, const struct view_row *row, const char *leaf,
                            const char *value)
{
    size_t count = 0;
    DATA_FOR(row->object, "member", member)
        if (data_is(member, leaf, value))
            fprintf(out, "%s%s", count++ ? ", " : "", data_text(member, "name"));
    return count;
}

static void write_serving(FILE *out, const struct view_row *row)
{
    if (!write_members(out, row, "serves", "true"))
        fputs("-", out);
}

static void write_ready(FILE *out, const struct view_row *row)
{
    if (!write_members(out, row, "readiness", "ready"))
        fputs("-", out);
}

static void write_unready(FILE *out, const struct view_row *row)
{
    size_t count = 0;
    DATA_FOR(row->object, "member", member)
        if (!data_is(member, "readiness", "ready"))
            fprintf(out, "%s%s%s: %s", count++ ? " " : "", data_text(member, "name"),
                    data_is(member, "readiness", "not-yet") ? " (not yet)" : "",
                    data_find(member, "reason") ? data_text(member, "reason")
                                                : "It does not tell.");
}

static const struct view_column service_columns[] = {
    {"SERVICE", "{name}", .ink = INK_NAME},
    {"KIND", .text = "{kind}"},
    {"STATE", "{*}", .ink = INK_STATE},
    {"SERVES", .cell = write_serving, .shrinks = SHRINK_WRAP},
    {"READY", .cell = write_ready, .shrinks = SHRINK_WRAP},
    {"NOT READY", .cell = write_unready, .shrinks = SHRINK_BELOW},
    {0},
};

#define DUTY "[{duty=handed-over}, handed over][{duty=maintenance}, maintenance]"

static const struct view_table tables[] = {
    {.objects = "device-group/status/member[name]",
     .state = "{state=level}in sync" DUTY "|{state}" DUTY,
     .wording = WORD_FOLLOWS,
     .columns = columns,
     .name = "{name}",
     .about = "{local=true}this node[, master of {master-of:all}]|master of {master-of:all}",
     .why = "{#WHY}"},
    {.objects = "device-group/status/service[kind][name]",
     .state = "{state=no-standby}no standby|{state=two-masters}two masters|{state}",
     .well = "{state=redundant}",
     .more = " services",
     .detail = true,
     .columns = service_columns,
     .name = "{name}",
     .about = "{kind}; serves: {#SERVES}; ready: {#READY}",
     .why = "{#NOT READY}"},
    {.objects = "device-group",
     .when = "{status/services-omitted?}",
     .line = "{status/services-omitted} more services are not shown."},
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
