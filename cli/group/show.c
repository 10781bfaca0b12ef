/*
 * "noria group": all members.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/milliseconds.h"
#include "cli/group/group.h"
#include "cli/terminal.h"
#include "view/data.h"
#include "view/format.h"

#define WHOLE_MS 30000
#define PAUSE_US 20000

const struct lyd_node *group_read(struct session *session, struct lyd_node **data)
{
    struct error err = {0};
    if (session_get(session, "<device-group xmlns=\"" GROUP_NAMESPACE "\"/>", data, &err) != DONE) {
        command_failed(&err);
        return NULL;
    }
    const struct lyd_node *status = data_find(data_sibling(*data, "device-group"), "status");
    if (!status)
        terminal_error("%s has no device groups, or the user may not read them",
                       session_peer(session));
    return status;
}

static bool has_member(const struct lyd_node *status, const char *state)
{
    DATA_FOR(status, "member", member)
        if (data_is(member, "state", state))
            return true;
    return false;
}

bool group_wait_until_whole(struct session *session, bool only_key)
{
    for (const int64_t deadline = milliseconds_now() + WHOLE_MS;; only_key = false) {
        struct lyd_node *data = NULL;
        const struct lyd_node *status = group_read(session, &data);
        const bool present = status && !has_member(status, "away");
        const bool whole = present && !has_member(status, "joining") &&
                           data_is(status, "ring-up", "true") &&
                           data_is(status, "key-change-pending", "false");
        const bool hopeless = !status || (only_key && !present) || data_find(status, "ring-fault");
        lyd_free_all(data);
        if (whole || hopeless || milliseconds_now() > deadline)
            return whole;
        usleep(PAUSE_US);
    }
}

static void add_links(struct table *table, const struct lyd_node *member)
{
    char text[GROUP_LINKS_MAX * (GROUP_ADDRESS_SIZE + 10)] = "";
    size_t length = 0;
    bool down = false;
    DATA_FOR(member, "link", link) {
        const bool lost = data_is(link, "up", "false") && !data_is(member, "state", "away");
        down = down || lost;
        if (length < sizeof(text))
            length +=
                (size_t)snprintf(text + length, sizeof(text) - length, "%s%s%s", length ? ", " : "",
                                 data_text(link, "address"), lost ? " (down)" : "");
    }
    table_cell(table, down ? WARNING : PLAIN, "%s", text);
}

static bool is_together(const struct lyd_node *member)
{
    return data_is(member, "state", "level") || data_is(member, "state", "present");
}

static enum colour verdict_colour(const struct lyd_node *member)
{
    return data_is(member, "verdict", "well")       ? GOOD
           : data_is(member, "verdict", "critical") ? BAD
                                                    : WARNING;
}

static void add_roles(struct table *table, const struct lyd_node *member, const char *leaf_list)
{
    const size_t count = data_count(member, leaf_list);
    if (count > 1)
        table_cell(table, PLAIN, "%s and %zu more", data_text(member, leaf_list), count - 1);
    else
        table_cell(table, PLAIN, "%s", data_text(member, leaf_list));
}

static bool versions_differ(const struct lyd_node *status)
{
    const char *known = "";
    DATA_FOR(status, "member", member) {
        const char *version = data_text(member, "version");
        if (*known && *version && strcmp(known, version) != 0)
            return true;
        known = *version ? version : known;
    }
    return false;
}

void group_show_line(const struct lyd_node *data)
{
    const struct lyd_node *status = data_find(data_sibling(data, "device-group"), "status");
    const char *before = "Group: ";
    DATA_FOR(status, "member", member) {
        terminal_print(PLAIN, "%s%s ", before, data_text(member, "name"));
        if (is_together(member) && data_find(member, "verdict"))
            terminal_print(verdict_colour(member), "%s", data_text(member, "verdict"));
        else
            terminal_print(is_together(member) ? PLAIN : WARNING, "%s", data_text(member, "state"));
        terminal_print(PLAIN, "%s", data_next(member) ? "" : "\n");
        before = ", ";
    }
}

static enum status show_members(const struct lyd_node *status)
{
    static const struct column columns[] = {{.heading = "MEMBER"},
                                            {.heading = "STATE"},
                                            {.heading = "FOR"},
                                            {.heading = "VERDICT"},
                                            {.heading = "MASTER OF", .shrinks = SHRINK_CUT},
                                            {.heading = "PRIMARY OF", .shrinks = SHRINK_CUT},
                                            {.heading = "VERSION"},
                                            {.heading = "ADDRESS", .shrinks = SHRINK_LATE},
                                            {.heading = "WHY", .shrinks = SHRINK_BELOW},
                                            {0}};
    struct table *table = table_new(columns);
    enum status worst = STATUS_WELL;
    DATA_FOR(status, "member", member) {
        const bool told = data_find(member, "reason") || data_is(member, "verdict", "well");
        table_cell(table, STRONG, "%s%s", data_text(member, "name"),
                   data_is(member, "local", "true") ? " (this)" : "");
        table_cell(table, is_together(member) ? GOOD : WARNING, "%s", data_text(member, "state"));
        table_cell(table, PLAIN, "%s", format_age(data_text(member, "since")).text);
        table_cell(table, verdict_colour(member), "%s", data_text(member, "verdict"));
        add_roles(table, member, "master-of");
        add_roles(table, member, "primary-of");
        table_cell(table, WARNING, "%s",
                   versions_differ(status) ? data_text(member, "version") : "");
        add_links(table, member);
        table_cell(table, PLAIN, "%s", data_text(member, told ? "reason" : "summary"));
        if (!is_together(member))
            worst = STATUS_WARNING;
    }
    table_show(table, 0);
    if (!data_find(status, "ring-fault"))
        return worst;
    terminal_print(BAD, "The ring is down. %s\n", data_text(status, "ring-fault"));
    return STATUS_WARNING;
}

enum status group_show(struct session *session, int argc, char **argv)
{
    struct lyd_node *data = NULL;
    struct error err = {0};
    if (terminal.json && !session_schema(session, &err))
        return command_failed(&err);
    const struct lyd_node *status = group_read(session, &data);
    enum status result = status ? STATUS_WELL : STATUS_UNKNOWN;
    terminal.mute = terminal.json;
    if (data_find(status, "member") || data_find(status, "ring-fault"))
        result = show_members(status);
    else if (status)
        terminal_print(PLAIN,
                       "This node is in no device group. 'noria group invite' founds one.\n");
    if (status && terminal.json)
        lyd_print_file(stdout, data, LYD_JSON, LYD_PRINT_WITHSIBLINGS);
    lyd_free_all(data);
    return result;
}
