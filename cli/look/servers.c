/*
 * noria servers: virtual servers, and one with its real servers.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/obstacle.h"
#include "cli/look/look.h"
#include "view/data.h"
#include "view/format.h"

#define STATUS "health/status/"

/* The word for a finding that the virtual server's own state does not show; NULL: none. */
static const char *find_obstacle(const struct lyd_node *finding)
{
    return verdict_status(finding) == STATUS_CRITICAL ? obstacle_word(data_text(finding, "kind"))
                                                      : NULL;
}

enum status judge_server(const struct lyd_node *server, const struct lyd_node *verdict,
                         const char **word)
{
    const char *kernel = data_text(server, "oper-status");
    const char *rules = data_text(server, "packet-filter/oper-status");
    const struct lyd_node *finding = verdict_on_server(verdict, data_text(server, "name"));
    if (data_is(server, "order/kind", "stand-by"))
        return *word = "stands by", STATUS_WELL;
    if (data_is(server, "enabled", "false") && !data_is(server, "order/kind", "serve"))
        return *word = "disabled", STATUS_WELL;
    if (!strcmp(kernel, "active") && *rules && strcmp(rules, "active") != 0)
        return *word = "rules missing", STATUS_CRITICAL;
    if ((*word = find_obstacle(finding)))
        return STATUS_CRITICAL;
    if (data_is(server, STATUS "suspended", "true"))
        return *word = "suspended", STATUS_WELL;
    if (data_is(server, STATUS "quorum-state", "lost"))
        return *word = "quorum lost", STATUS_CRITICAL;
    if (!strcmp(kernel, "no-real-server"))
        return *word = "no real server", STATUS_CRITICAL;
    if (*kernel && strcmp(kernel, "active") != 0)
        return *word = kernel, STATUS_CRITICAL;
    *word = "serves";
    return finding || data_number(server, STATUS "servers-down") ? STATUS_WARNING : STATUS_WELL;
}

/* Rates of a virtual server or a real server; empty where nothing is known. */
static void add_rates(struct table *table, const struct lyd_node *node)
{
    static const char *const octets[] = {"statistics/in-byte-rate", "statistics/out-byte-rate"};
    const char *rate = "statistics/connection-rate";
    table_cell(table, PLAIN, "%s",
               data_find(node, rate) ? format_amount(data_number(node, rate)).text : "");
    for (size_t i = 0; i < 2; i++)
        table_cell(table, PLAIN, "%s",
                   data_find(node, octets[i]) ? format_octets(data_number(node, octets[i])).text
                                              : "");
}

/* What follows the state of a virtual server that announces its addresses. */
static const char *offer_of(const struct lyd_node *server)
{
    const char *status = data_text(server, "announce/oper-status");
    return !*status ? "" : !strcmp(status, "offered") ? ", offered" : ", not offered";
}

static void add_server(struct table *table, const struct lyd_node *server,
                       const struct lyd_node *verdict)
{
    const char *word;
    enum status status = judge_server(server, verdict, &word);
    uint64_t up = data_number(server, STATUS "servers-up");
    uint64_t all = up + data_number(server, STATUS "servers-down");
    table_cell(table, STRONG, "%s", data_text(server, "name"));
    table_cell(table, PLAIN, "%s", format_service(server).text);
    table_cell(table, look_colour(status), "%s%s", word, offer_of(server));
    if (data_find(server, STATUS "servers-up"))
        table_cell(table, look_colour(status), "%" PRIu64 " of %" PRIu64, up, all);
    else
        table_cell(table, PLAIN, "%s", data_find(server, "health") ? "" : "unchecked");
    add_rates(table, server);
    table_cell(table, PLAIN, "%s", data_text(server, "description"));
}

static const struct column server_columns[] = {{"VIRTUAL SERVER", false, SHRINK_CUT},
                                               {"ADDRESS", false, SHRINK_LATE},
                                               {"STATE", false, SHRINK_NOT},
                                               {"UP", false, SHRINK_NOT},
                                               {"NEW/S", true, SHRINK_NOT},
                                               {"IN/S", true, SHRINK_NOT},
                                               {"OUT/S", true, SHRINK_NOT},
                                               {"DESCRIPTION", false, SHRINK_SPARE},
                                               {NULL, false, SHRINK_NOT}};

enum status show_servers(const struct lyd_node *virtual_servers, const struct lyd_node *verdict,
                         size_t most)
{
    struct table *table = table_new(server_columns);
    enum status worst = STATUS_WELL;
    size_t count = 0;
    const char *word;
    /* Where not all can be shown, those that need a look come first. */
    for (int turn = most ? STATUS_CRITICAL : STATUS_WELL; turn >= STATUS_WELL; turn--)
        DATA_FOR(virtual_servers, "virtual-server", server) {
            enum status status = judge_server(server, verdict, &word);
            worst = look_worse(worst, status);
            if (most && (int)status != turn)
                continue;
            if (!most || count < most)
                add_server(table, server, verdict);
            count++;
        }
    table_show(table, 0);
    if (most && count > most)
        terminal_print(FAINT, "and %zu more: noria servers\n", count - most);
    return worst;
}

static enum status show_list(const struct lyd_node *data, void *verdict)
{
    const struct lyd_node *servers = data_sibling(data, "virtual-servers");
    if (!data_find(servers, "virtual-server"))
        terminal_print(PLAIN, "No virtual server is configured.\n");
    enum status status = show_servers(servers, verdict, 0);
    bool drained = false; /* the table does not say by whom, however bad its status is */
    DATA_FOR(verdict, "reason", reason)
        drained |= data_is(reason, "kind", "drained");
    status = show_area(verdict, "virtual-servers", status);
    return look_worse(status, show_area(verdict, "directors", drained ? STATUS_WELL : status));
}

/* Whether a real server serves, in a word. */
static enum status judge_real(const struct lyd_node *real, const char **word)
{
    const char *kernel = data_text(real, "oper-status"), *order = data_text(real, "order/kind");
    if (data_is(real, "enabled", "false"))
        return *word = "disabled", STATUS_WELL;
    if (*order)
        return *word = data_is(real, "order/drained", "true") ? "drained" : order, STATUS_WELL;
    if (data_is(real, STATUS "flapping", "true"))
        return *word = "flapping", STATUS_WARNING;
    if (data_is(real, STATUS "state", "down"))
        return *word = "down", STATUS_WARNING;
    if (!strcmp(kernel, "drained"))
        return *word = "weight 0", STATUS_WELL;
    if (*kernel && strcmp(kernel, "active") != 0)
        return *word = kernel, STATUS_WARNING;
    return *word = data_is(real, STATUS "state", "up") ? "up" : "unchecked", STATUS_WELL;
}

/* Why it does not serve: what an operator said, or what the check that failed has met. */
static const char *reason_of(const struct lyd_node *real, enum status status)
{
    const char *reason = data_text(real, "order/reason");
    if (*reason || status == STATUS_WELL)
        return reason;
    DATA_FOR(real, "health/status/check", check)
        if (data_is(check, "state", "down"))
            return data_text(check, "last-error");
    return "";
}

static void add_real(struct table *table, const struct lyd_node *real)
{
    const char *word, *weight = data_text(real, "effective-weight");
    enum status status = judge_real(real, &word);
    bool held = data_find(real, "order") || data_is(real, "enabled", "false");
    const char *since = data_text(real, held ? "order/since" : STATUS "since");
    table_cell(table, STRONG, "%s", format_endpoint(real).text);
    table_cell(table, held ? WARNING : look_colour(status), "%s", word);
    table_cell(table, PLAIN, "%s", format_age(since).text);
    table_cell(table, PLAIN, "%s", *weight ? weight : data_text(real, "weight"));
    table_cell(table, PLAIN, "%s", data_text(real, "statistics/active-connections"));
    add_rates(table, real);
    table_cell(table, PLAIN, "%s", reason_of(real, status));
    table_cell(table, PLAIN, "%s", data_text(real, "description"));
}

/* A line for each setting that has rules in nftables, with its counter. */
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
    for (size_t i = 0; i < sizeof(counters) / sizeof(*counters); i++)
        if (data_find(rules, counters[i][0]))
            terminal_print(PLAIN, "%s: %s %s%s %s\n", counters[i][1],
                           data_text(rules, counters[i][0]), counters[i][2],
                           data_is(rules, counters[i][0], "1") ? "" : "s", counters[i][3]);
    if (!data_is(rules, "oper-status", "active"))
        terminal_print(BAD,
                       "Its rules in nftables are not as configured: 'noria alarms' says why.\n");
}

/* What 'noria servers NAME' asks for. */
struct asked {
    const char *name;
    struct lyd_node *verdict;
};

static enum status show_one(const struct lyd_node *data, void *arg)
{
    const struct asked *asked = arg;
    const struct lyd_node *verdict = asked->verdict;
    static const struct column columns[] = {{"REAL SERVER", false, SHRINK_LATE},
                                            {"STATE", false, SHRINK_NOT},
                                            {"SINCE", true, SHRINK_NOT},
                                            {"WEIGHT", true, SHRINK_NOT},
                                            {"OPEN", true, SHRINK_NOT},
                                            {"NEW/S", true, SHRINK_NOT},
                                            {"IN/S", true, SHRINK_NOT},
                                            {"OUT/S", true, SHRINK_NOT},
                                            {"WHY", false, SHRINK_WRAP},
                                            {"DESCRIPTION", false, SHRINK_SPARE},
                                            {NULL, false, SHRINK_NOT}};
    const struct lyd_node *server =
        data_find(data_sibling(data, "virtual-servers"), "virtual-server");
    const char *word;
    if (!server || !*asked->name) { /* a filter without a name fits all */
        terminal_error("there is no virtual server '%s'; 'noria servers' lists them", asked->name);
        return STATUS_UNKNOWN;
    }
    struct table *head = table_new(server_columns), *table = table_new(columns);
    add_server(head, server, verdict);
    table_show(head, 0);
    DATA_FOR(server, "real-server", real)
        add_real(table, real);
    terminal_print(PLAIN, "\n");
    table_show(table, 0);
    DATA_FOR(server, "sorry-server", sorry)
        terminal_print(data_is(sorry, "in-use", "true") ? WARNING : PLAIN, "Sorry server %s%s\n",
                       format_endpoint(sorry).text,
                       data_is(sorry, "in-use", "true") ? " serves in their place" : "");
    show_rules(server);
    const struct lyd_node *finding = verdict_on_server(verdict, asked->name);
    if (data_find(server, "announce/reason") && !data_is(finding, "kind", "not-offered"))
        terminal_print(WARNING, "\nIts address is not offered to the routing daemon: %s.\n",
                       data_text(server, "announce/reason"));
    if (find_obstacle(finding) || verdict_status(finding) == STATUS_WARNING)
        terminal_print(BAD, "\n%s 'noria diagnose %s' says what to do.\n",
                       data_text(finding, "text"), asked->name);
    return judge_server(server, verdict, &word);
}

enum status look_servers(struct session *session, int argc, char **argv)
{
    if (argc < 2)
        return look_with_verdict(session,
                                 FILTER_SERVERS_BEGIN "<virtual-server>" FILTER_SERVER
                                                      "</virtual-server>" FILTER_SERVERS_END,
                                 show_list);
    char *name = format_xml(argv[1]), *filter = NULL;
    struct asked asked = {.name = argv[1]};
    enum status status = STATUS_UNKNOWN;
    if (name && look_read(session, filter_verdict, &asked.verdict) &&
        asprintf(&filter,
                 FILTER_SERVERS_BEGIN
                 "<virtual-server><name>%s</name></virtual-server>" FILTER_SERVERS_END,
                 name) > 0)
        status = look_at(session, filter, show_one, &asked);
    lyd_free_all(asked.verdict);
    free(filter);
    free(name);
    return status;
}
