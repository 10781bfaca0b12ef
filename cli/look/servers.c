/*
 * noria servers: list the virtual servers, show one with its real servers, or list a tag's servers.
 */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/grammar/capture.h"
#include "cli/look/display.h"
#include "view/data.h"
#include "view/format.h"

/*
 * Print a line for each setting of the virtual server that is implemented by nftables rules, with
 * the rules' counter.
 */
static void show_rules(const struct lyd_node *server)
{
    static const char *const counters[][4] = {
        {"translated-connections", "Source NAT", "connection", "translated"},
        {"denied-packets", "Allowed clients", "packet", "of others dropped"},
        {"over-rate-packets", "Connection rate of a client", "attempt", "dropped"},
        {"over-limit-packets", "Open connections of a client", "attempt", "dropped"},
        {"marked-requests", "DSCP of requests", "packet", "marked"},
        {"marked-replies", "DSCP of replies", "packet", "marked"}};
    const struct lyd_node *rules = data_find(server, "packet-filter");
    if (!data_find(server, "packet-filter/oper-status"))
        return;
    terminal_print(PLAIN, "\n");
    if (data_find(rules, "firewall-mark"))
        terminal_print(PLAIN, "Firewall mark of its ports: %s\n",
                       data_text(rules, "firewall-mark"));
    if (data_find(server, "source-nat-address"))
        terminal_print(PLAIN, "Real servers see: %s%s%s\n", data_text(server, "source-nat-address"),
                       data_find(server, "source-nat-last-address") ? " to " : "",
                       data_text(server, "source-nat-last-address"));
    for (size_t i = 0; i < COUNT(counters); i++)
        if (data_find(rules, counters[i][0]))
            terminal_print(PLAIN, "%s: %s %s%s %s\n", counters[i][1],
                           data_text(rules, counters[i][0]), counters[i][2],
                           data_is(rules, counters[i][0], "1") ? "" : "s", counters[i][3]);
    if (!data_is(rules, "oper-status", "active"))
        terminal_print(BAD,
                       "Its rules in nftables are not as configured: 'noria alarms' says why.\n");
}

/* The argument of show_one(): the NAME of 'noria servers NAME', and the node's status. */
struct asked {
    const char *name, *tag;
    struct look_node_status node_status;
};

/* @param name The virtual server's name, or NULL to leave it out. */
static void show_sorry_servers(const struct lyd_node *server, const char *name)
{
    DATA_FOR(server, "sorry-server", sorry) {
        AUTO_FREE char *state = view_describe_sorry(sorry);
        terminal_print(PLAIN, "Sorry server %s%s%s%s\n", format_endpoint(sorry).text,
                       name ? " of " : "", name ? name : "", state);
    }
}

static void show_details(const struct view_row *row, const struct view_status *node_status)
{
    const struct lyd_node *server = row->object;
    struct view_rows reals = {0};
    show_rows(row->table->columns, row, 1);
    view_rows_add(&reals, &view_real_servers, lyd_parent(server), node_status);
    terminal_print(PLAIN, "\n");
    show_rows(view_real_servers.columns, reals.list, reals.count);
    free(reals.list);
    show_sorry_servers(server, NULL);
    show_rules(server);
    if (data_find(server, "announce/reason"))
        terminal_print(PLAIN, "\nIts address is not offered to the routing daemon: %s.\n",
                       data_text(server, "announce/reason"));
}

static enum status show_one(const struct lyd_node *data, void *arg)
{
    const struct asked *asked = arg;
    const struct view_status *node_status = &asked->node_status.view;
    struct view_rows rows = {0};
    view_rows_add(&rows, view_servers.tables, data_sibling(data, "virtual-servers"), node_status);
    /* An empty name in the filter would match every virtual server. */
    if (!rows.count || !*asked->name) {
        terminal_error("there is no virtual server '%s'; 'noria servers' lists them", asked->name);
        free(rows.list);
        return STATUS_UNKNOWN;
    }
    const struct format path = look_server_path(asked->name);
    const struct view_standing *standing = &rows.list->standing;
    const enum tone tone = standing->tone != TONE_NONE ? standing->tone
                           : node_status->node         ? view_area_tone(node_status, path.text)
                                                       : TONE_NONE;
    show_details(rows.list, node_status);
    show_conditions(node_status, &(struct look_choice){.path = path.text});
    show_missing_reasons(node_status, tone);
    if (standing->tone >= TONE_WARNING)
        terminal_print(PLAIN, "\n'noria diagnose %s' says what to do.\n", asked->name);
    free(rows.list);
    return look_status_of(tone);
}

struct format look_server_path(const char *name)
{
    struct format path;
    snprintf(path.text, sizeof(path.text), SERVERS_PATH "%s" VIEW_STEP, name);
    return path;
}

static void write_virtual_server(FILE *out, const struct view_row *row)
{
    fputs(data_text(lyd_parent(row->object), "name"), out);
}

static enum status show_tagged(const struct lyd_node *data, void *arg)
{
    static const struct view_column columns[] = {
        {"VIRTUAL SERVER", .cell = write_virtual_server, .shrinks = SHRINK_CUT},
        {"REAL SERVER", "{#REAL SERVER}", .ink = INK_NAME, .shrinks = SHRINK_LATE},
        {"STATE", "{#STATE}", .ink = INK_STATE},
        {"SINCE", "{#SINCE}", .right = true},
        {"WEIGHT", "{#WEIGHT}", .right = true},
        {"OPEN", "{#OPEN}", .right = true},
        {"NEW/S", "{#NEW/S}", .right = true},
        {"WHY", "{#WHY}", .shrinks = SHRINK_WRAP},
        {"ORDER", "{#ORDER}", .shrinks = SHRINK_WRAP_BELOW},
        {0},
    };
    const struct asked *asked = arg;
    const struct lyd_node *servers = data_sibling(data, "virtual-servers");
    struct view_rows rows = {0};
    enum status status = STATUS_WELL;
    bool any = false;
    DATA_FOR(servers, "virtual-server", server)
        any |= data_find(server, "real-server") || data_find(server, "sorry-server");
    if (!any) {
        terminal_error("no server has the tag %s", asked->tag);
        return STATUS_UNKNOWN;
    }
    view_rows_add(&rows, &view_real_servers, servers, &asked->node_status.view);
    show_rows(columns, rows.list, rows.count);
    for (size_t i = 0; i < rows.count; i++)
        status = look_worse(status, look_status_of(rows.list[i].standing.tone));
    free(rows.list);
    DATA_FOR(servers, "virtual-server", server)
        show_sorry_servers(server, data_text(server, "name"));
    return status;
}

/* Return the subtree filter for a virtual server, a tag, or both. The caller frees it. */
static char *make_filter(const struct asked *asked)
{
    struct capture filter;
    FILE *out = capture_begin(&filter);
    AUTO_FREE char *tag = asked->tag ? format_xml(asked->tag) : NULL;
    fputs(FILTER_SERVERS_BEGIN "<virtual-server>", out);
    format_element(out, "name", asked->name);
    if (tag)
        fprintf(
            out,
            "<real-server><tag>%s</tag></real-server><sorry-server><tag>%s</tag></sorry-server>",
            tag, tag);
    fputs("</virtual-server>" FILTER_SERVERS_END, out);
    return capture_end(&filter);
}

enum status look_servers(struct session *session, int argc, char **argv)
{
    static const struct option names[] = {{"tag", required_argument, NULL, 't'}, {0}};
    struct asked asked = {0};
    struct format room;
    int option;
    optind = 0; /* reset getopt's state */
    while ((option = getopt_long(argc, argv, ":", names, NULL)) != -1) {
        if (option != 't')
            return command_option(option, argv);
        if (asked.tag || !*optarg)
            return command_usage(argv[0], "name one tag");
        asked.tag = optarg;
    }
    if (argc > optind + 1)
        return command_usage(argv[0], "name at most one virtual server");
    if (argc == optind && !asked.tag)
        return look_section(session, &view_servers);
    if ((argc > optind &&
         !(asked.name = look_server_name(session, argv[0], argv[optind], &room))) ||
        !look_node_status_read(session, &view_servers, &asked.node_status))
        return STATUS_UNKNOWN;
    AUTO_FREE char *filter = make_filter(&asked);
    const enum status status = look_at(session, filter, asked.tag ? show_tagged : show_one, &asked);
    look_node_status_free(&asked.node_status);
    return status;
}
