/*
 * noria volumes: replicated volumes, with a line for each peer.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/volume/status/judge.h"
#include "base/path_name.h"
#include "cli/look/look.h"
#include "view/data.h"
#include "view/format.h"

static const char filter_volumes[] =
    "<volumes xmlns=\"urn:noria:yang:noria-volume\"><resource><name/><enabled/><role/><fault/>"
    "<split-brain/><suspended/><force-io-failures/><order/><peer/><volume/>"
    "<service><name/><state/></service></resource></volumes>";

static const char filter_backends[] =
    "<agent xmlns=\"urn:noria:yang:noria-agent\"><backend/></agent>";

/* A line of the table. */
struct row {
    const struct lyd_node *resource, *volume;
    const struct lyd_node *connection; /* the resource's entry of a peer, or NULL */
    const char *role;
    bool first; /* of its volume */
};

static const struct lyd_node *find_named(const struct lyd_node *parent, const char *list,
                                         const char *name)
{
    DATA_FOR(parent, list, entry)
        if (data_is(entry, "name", name))
            return entry;
    return NULL;
}

static const char *text_or(const struct lyd_node *node, const char *leaf, const char *otherwise)
{
    return data_find(node, leaf) ? data_text(node, leaf) : otherwise;
}

/* Judging. */

static bool is_up(const struct lyd_node *resource)
{
    return data_find(resource, "role");
}

static enum status judge_disk(const struct lyd_node *volume)
{
    if (data_is(volume, "quorum", "false"))
        return STATUS_CRITICAL;
    return judge_has_good_disk(volume) ? STATUS_WELL : STATUS_WARNING;
}

static enum status judge_service(const struct lyd_node *resource, const struct lyd_node *service)
{
    if (data_is(service, "state", "failed"))
        return STATUS_CRITICAL;
    return data_is(service, "state", judge_service_state(resource)) || judge_is_disabled(resource)
               ? STATUS_WELL
               : STATUS_WARNING;
}

/* The table of volumes. */

static enum status add_row(struct table *table, const struct row *row)
{
    const struct lyd_node *volume = row->first ? row->volume : NULL;
    const char *name = data_text(row->connection, "name");
    const struct lyd_node *peer = judge_find_replica(row->volume, row->connection);
    bool up = is_up(row->resource), disabled = judge_is_disabled(row->resource);
    bool connected = data_is(row->connection, "connection-state", "Connected");
    enum status disk = judge_disk(row->volume);
    enum status way = judge_replica(row->volume, row->connection) == REPLICA_CURRENT
                          ? STATUS_WELL
                          : STATUS_WARNING;
    enum status role = judge_has_role(row->resource) || disabled ? STATUS_WELL : STATUS_WARNING;
    const char *absent = !strcmp(row->role, "down") || disabled ? "none" : "unknown";
    uint64_t size = data_number(volume, "size") * 1024;
    table_cell(table, STRONG, "%s", volume ? data_text(row->resource, "name") : "");
    table_cell(table, PLAIN, "%s", data_text(volume, "number"));
    table_cell(table, role == STATUS_WELL ? PLAIN : WARNING, "%s", volume ? row->role : "");
    table_cell(table, look_colour(disk), "%s",
               volume && up ? text_or(volume, "disk-state", "unknown") : "");
    table_cell(table, PLAIN, "%s", size ? format_octets(size).text : "");
    table_cell(table, PLAIN, "%s", name);
    table_cell(table, disabled ? PLAIN : look_colour(way), "%s",
               text_or(row->connection, "connection-state", absent));
    table_cell(table, look_colour(way), "%s",
               text_or(peer, "disk-state", connected ? "unknown" : ""));
    table_cell(table, PLAIN, "%s%s", data_text(peer, "done"), *data_text(peer, "done") ? " %" : "");
    return disabled ? STATUS_WELL : look_worse(role, look_worse(disk, way));
}

/* @param watched Whether the agent knows what DRBD holds: a resource without a role is down then.
 */
static enum status add_resource(struct table *table, const struct lyd_node *resource, bool watched)
{
    const char *absent = judge_is_disabled(resource) ? "disabled" : watched ? "down" : "unknown";
    struct row row = {.resource = resource, .role = text_or(resource, "role", absent)};
    enum status status = STATUS_WELL;
    DATA_FOR(resource, "volume", volume) {
        row.volume = volume;
        row.connection = data_find(resource, "peer");
        row.first = true;
        do {
            status = look_worse(status, add_row(table, &row));
            row.first = false;
            row.connection = row.connection ? data_next(row.connection) : NULL;
        } while (row.connection);
    }
    return status;
}

/* What the table has no column for. */

static enum status show_services(const struct lyd_node *volumes)
{
    static const struct column columns[] = {{"VOLUME", false, SHRINK_CUT},
                                            {"SERVICE", false, SHRINK_CUT},
                                            {"STATE", false, SHRINK_NOT},
                                            {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    enum status status = STATUS_WELL;
    DATA_FOR(volumes, "resource", resource)
        DATA_FOR(resource, "service", service) {
            enum status own = judge_service(resource, service);
            table_cell(table, STRONG, "%s", data_text(resource, "name"));
            table_cell(table, PLAIN, "%s", data_text(service, "name"));
            table_cell(table, look_colour(own), "%s", text_or(service, "state", "unknown"));
            status = look_worse(status, own);
        }
    if (table && table_rows(table))
        terminal_print(PLAIN, "\n");
    table_show(table, 0);
    return status;
}

static enum status show_volume_faults(const struct lyd_node *resource,
                                      const struct lyd_node *volume)
{
    const char *name = data_text(resource, "name"), *number = data_text(volume, "number");
    enum status status = STATUS_WELL;
    if (data_is(volume, "quorum", "false")) /* judge_disk() has the status */
        terminal_print(BAD, "%s/%s: no quorum\n", name, number);
    if (judge_lacks_mount(resource, volume)) {
        terminal_print(WARNING, "%s/%s: not mounted at %s\n", name, number,
                       data_text(volume, "file-system/mount-point"));
        status = STATUS_WARNING;
    }
    return status;
}

static enum status show_critical_faults(const struct lyd_node *resource)
{
    const char *name = data_text(resource, "name");
    enum status status = STATUS_WELL;
    if (data_is(resource, "split-brain", "true")) {
        terminal_print(BAD, "%s: split brain\n", name);
        status = STATUS_CRITICAL;
    }
    DATA_FOR(resource, "suspended", reason) {
        terminal_print(BAD, "%s: reads and writes are suspended (%s)\n", name,
                       lyd_get_value(reason));
        status = STATUS_CRITICAL;
    }
    if (data_is(resource, "force-io-failures", "true")) {
        terminal_print(BAD, "%s: reads and writes fail, as the node was demoted by force\n", name);
        status = STATUS_CRITICAL;
    }
    return status;
}

static enum status show_faults(const struct lyd_node *resource)
{
    const char *name = data_text(resource, "name"), *fault = data_text(resource, "fault");
    const struct lyd_node *order = data_find(resource, "order");
    enum status status = show_critical_faults(resource);
    DATA_FOR(resource, "volume", volume)
        status = look_worse(status, show_volume_faults(resource, volume));
    if (*fault) {
        terminal_print(BAD, "%s: %s\n", name, fault);
        status = look_worse(status, STATUS_WARNING);
    }
    if (data_find(order, "kind")) {
        const char *owner = data_text(order, "owner"), *reason = data_text(order, "reason");
        terminal_print(WARNING, "%s: order %s%s%s%s%s\n", name, data_text(order, "kind"),
                       *owner ? " by " : "", owner, *reason ? ": " : "", reason);
        status = look_worse(status, judge_is_disabled(resource) ? STATUS_WELL : STATUS_WARNING);
    }
    return status;
}

static enum status show_resources(const struct lyd_node *volumes, const struct lyd_node *agent)
{
    static const struct column columns[] = {
        {"VOLUME", false, SHRINK_CUT},      {"NUMBER", true, SHRINK_NOT},
        {"ROLE", false, SHRINK_NOT},        {"DISK", false, SHRINK_NOT},
        {"SIZE", true, SHRINK_NOT},         {"PEER", false, SHRINK_CUT},
        {"CONNECTION", false, SHRINK_NOT},  {"PEER'S DISK", false, SHRINK_NOT},
        {"SYNCHRONISED", true, SHRINK_NOT}, {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    bool watched = data_is(find_named(agent, "backend", "volume"), "oper-status", "up");
    enum status status = STATUS_WELL;
    DATA_FOR(volumes, "resource", resource)
        status = look_worse(status, add_resource(table, resource, watched));
    table_show(table, 0);
    DATA_FOR(volumes, "resource", resource)
        status = look_worse(status, show_faults(resource));
    return look_worse(status, show_services(volumes));
}

static enum status show_volumes(const struct lyd_node *volumes)
{
    return show_resources(volumes, data_sibling(lyd_first_sibling(volumes), "agent"));
}

/* The command. */

/* Whether an alarm is about a resource, a part of one, or the backend. */
static bool is_of_volumes(const struct lyd_node *alarm)
{
    char *resource = path_name(data_text(alarm, "resource"), true);
    bool of_backend = resource && !strcmp(resource, "backend volume");
    free(resource);
    return of_backend || !strncmp(data_identity(alarm, "alarm-type-id"), "volume-", 7) ||
           (!strcmp(data_identity(alarm, "alarm-type-id"), "rollback-failed") &&
            data_is(alarm, "alarm-type-qualifier", "volume"));
}

/* @param alarms The container; the alarms of other things are taken out of it. */
static enum status show_own_alarms(struct lyd_node *alarms)
{
    for (struct lyd_node *next, *alarm = data_find(alarms, "alarm-list/alarm"); alarm;
         alarm = next) {
        next = data_next(alarm);
        if (!is_of_volumes(alarm))
            lyd_free_tree(alarm);
    }
    if (!data_find(alarms, "alarm-list/alarm"))
        return STATUS_WELL;
    terminal_print(PLAIN, "\n");
    return show_alarms(alarms, 0);
}

/* @param arg The agent's backends, alarms and verdict. */
static enum status show_all(const struct lyd_node *data, void *arg)
{
    const struct lyd_node *volumes = data_sibling(data, "volumes");
    if (!data_find(volumes, "resource"))
        terminal_print(PLAIN, "No volume is configured.\n");
    enum status status = show_resources(volumes, data_sibling(arg, "agent"));
    status = look_worse(status, show_own_alarms(data_sibling(arg, "alarms")));
    return show_area(data_sibling(arg, "verdict"), "volumes", status);
}

/* Two requests, so that --json prints the volumes alone. */
static enum status look_volumes(struct session *session, int argc, char **argv)
{
    struct lyd_node *context = NULL;
    char *filter = NULL;
    if (asprintf(&filter, "%s%s%s", filter_backends, filter_alarms, filter_verdict) < 0)
        return STATUS_UNKNOWN;
    enum status status = look_read(session, filter, &context)
                             ? look_at(session, filter_volumes, show_all, context)
                             : STATUS_UNKNOWN;
    lyd_free_all(context);
    free(filter);
    return status;
}

static bool has_content(const struct lyd_node *container)
{
    return data_find(container, "resource");
}

static const struct command command = {
    .name = "volumes",
    .usage = "",
    .summary = "Replicated volumes",
    .run = look_volumes,
};

static const struct event_sentence sentences[] = {
    {"volume-role-change", NULL, NULL, "Volume {resource} changed from {former-state} to {state}"},
    {"volume-connection-change", NULL, NULL,
     "The connection of volume {resource} to {peer} changed from {former-state} to {state}"},
    {"volume-disk-change", NULL, NULL,
     "The disk of volume {resource}/{volume} on {node} changed from {former-state} to {state}"},
    {"volume-replication-change", NULL, NULL,
     "The replication of volume {resource}/{volume} to {peer} changed from {former-state} to "
     "{state}"},
    {"volume-verified", NULL, NULL,
     "Volume {resource}/{volume} was compared with {peer}; differences: {differences}"},
    {0},
};

const struct look_section volume_look_section = {
    .container = "volumes",
    .filter = filter_volumes,
    .has_content = has_content,
    .show = show_volumes,
    .command = &command,
    .sentences = sentences,
};
