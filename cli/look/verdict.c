/*
 * The agent's verdict on the node, as the commands that look show it.
 *
 * An agent of an earlier version has none, and access control may hide it: the status is then what
 * the command's own table shows.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/path_name.h"
#include "cli/look/look.h"
#include "view/data.h"

const char filter_verdict[] = "<verdict xmlns=\"urn:noria:yang:noria-alarms\"/>";

enum status verdict_status(const struct lyd_node *node)
{
    return data_is(node, "status", "critical")  ? STATUS_CRITICAL
           : data_is(node, "status", "warning") ? STATUS_WARNING
                                                : STATUS_WELL;
}

/* The screens have tables of their own for alarms, and lines for backends that are down. */
static bool is_finding(const struct lyd_node *reason)
{
    return data_is(reason, "is-alarm", "false") && !data_is(reason, "kind", "backend-down");
}

bool verdict_has_findings(const struct lyd_node *verdict)
{
    DATA_FOR(verdict, "reason", reason)
        if (is_finding(reason))
            return true;
    return false;
}

const struct lyd_node *verdict_on_server(const struct lyd_node *verdict, const char *name)
{
    char path[256], announce[256];
    snprintf(path, sizeof(path), SERVER_LIST "[name='%s']", name);
    snprintf(announce, sizeof(announce), SERVER_LIST "[name='%s']/noria-announce:announce", name);
    DATA_FOR(verdict, "reason", reason)
        if ((data_is(reason, "resource", path) || data_is(reason, "resource", announce)) &&
            data_is(reason, "is-alarm", "false"))
            return reason;
    return NULL;
}

/* @param area NULL: the findings of all areas; else all reasons of that area. */
static void show_reasons(const struct lyd_node *verdict, const char *area, size_t most)
{
    static const struct column columns[] = {{"STATUS", false, SHRINK_NOT},
                                            {"WHAT", false, SHRINK_CUT},
                                            {"FINDING", false, SHRINK_NOT},
                                            {"WHY", false, SHRINK_WRAP},
                                            {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    size_t more = data_number(verdict, "number-of-reasons") - data_count(verdict, "reason");
    size_t count = 0;
    DATA_FOR(verdict, "reason", reason) {
        if (area ? !data_is(reason, "area", area) : !is_finding(reason))
            continue;
        if (count++ >= most) {
            more++;
            continue;
        }
        char *name = path_name(data_text(reason, "resource"), false);
        table_cell(table, look_colour(verdict_status(reason)), "%s", data_text(reason, "status"));
        table_cell(table, STRONG, "%s", name ? name : "");
        table_cell(table, PLAIN, "%s", data_text(reason, "kind"));
        table_cell(table, PLAIN, "%s", data_text(reason, "text"));
        free(name);
    }
    table_show(table, 0);
    if (more)
        terminal_print(FAINT, "and %zu more reasons; 'noria show verdict' has the first 200\n",
                       more);
}

enum status show_findings(const struct lyd_node *verdict, size_t most)
{
    show_reasons(verdict, NULL, most);
    return verdict_status(verdict);
}

enum status show_area(const struct lyd_node *verdict, const char *area, enum status shown)
{
    DATA_FOR(verdict, "area", entry) {
        if (!data_is(entry, "name", area) || verdict_status(entry) <= shown)
            continue;
        terminal_print(PLAIN, "\n");
        if (data_find(verdict, "summary"))
            show_reasons(verdict, area, LINES_MOST);
        else
            terminal_print(BAD, "The verdict is %s; access control hides its reasons.\n",
                           data_text(entry, "status"));
        return verdict_status(entry);
    }
    return shown;
}

enum status look_with_verdict(struct session *session, const char *filter,
                              enum status (*show)(const struct lyd_node *data, void *verdict))
{
    struct lyd_node *verdict;
    if (!look_read(session, filter_verdict, &verdict))
        return STATUS_UNKNOWN;
    enum status status = look_at(session, filter, show, verdict);
    lyd_free_all(verdict);
    return status;
}
