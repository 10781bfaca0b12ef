/*
 * Read the node's status for the commands, and print the tables of its conditions, which are its
 * faults and notices.
 */
#include <stdio.h>
#include <string.h>

#include "base/path_name.h"
#include "base/string_match.h"
#include "base/text.h"
#include "cli/look/display.h"
#include "view/data.h"

const char filter_node_status[] = "<verdict xmlns=\"urn:noria:yang:noria-alarms\"/>";

enum status look_status_of(enum tone tone)
{
    return tone == TONE_NONE       ? STATUS_UNKNOWN
           : tone == TONE_CRITICAL ? STATUS_CRITICAL
           : tone == TONE_WARNING  ? STATUS_WARNING
                                   : STATUS_WELL;
}

enum colour look_colour_of(enum tone tone)
{
    static const enum colour colours[] = {[TONE_NONE] = PLAIN,
                                          [TONE_WELL] = GOOD,
                                          [TONE_NOTED] = NOTED,
                                          [TONE_WARNING] = WARNING,
                                          [TONE_CRITICAL] = BAD};
    return colours[tone];
}

/* Reading the status from the agent. */

bool look_read_conditions(struct session *session, const struct view_section *const *sections,
                          struct lyd_node **conditions)
{
    CLEANUP(text_free) struct text filter = {0};
    text_add_string(&filter,
                    "<conditions xmlns=\"urn:noria:yang:noria-alarms\"><number-of-conditions/>");
    for (; *sections; sections++)
        for (size_t i = 0; i < 2 && (*sections)->areas[i]; i++)
            text_printf(&filter, "<condition><area>%s</area></condition>", (*sections)->areas[i]);
    text_add_string(&filter, "</conditions>");
    return look_read(session, filter.data, conditions);
}

bool look_node_status_read(struct session *session, const struct view_section *section,
                           struct look_node_status *node_status)
{
    struct lyd_node *conditions = NULL, *alarms = NULL;
    *node_status = (struct look_node_status){0};
    bool read = look_read(session, filter_node_status, &node_status->trees[0]);
    const struct lyd_node *node = node_status->trees[0];
    if (read && !data_find(node, "status"))
        read = look_read(session, filter_alarms, &alarms);
    else if (read && section && view_status_is_cut(node))
        read = look_read_conditions(session, (const struct view_section *[]){section, NULL},
                                    &conditions);
    node_status->trees[1] = alarms ? alarms : conditions;
    if (read)
        view_status_read(&node_status->view, node, conditions, alarms);
    else
        look_node_status_free(node_status);
    return read;
}

void look_node_status_free(struct look_node_status *node_status)
{
    view_status_free(&node_status->view);
    lyd_free_all(node_status->trees[0]);
    lyd_free_all(node_status->trees[1]);
}

/* Printing the conditions. */

/*
 * Return whether a condition belongs to an object that is not shown: its `path`, as view_path()
 * gives it, names a list entry that is missing from the tree `node`.
 */
static bool is_of_another(const char *path, const struct lyd_node *node)
{
    const size_t length = strlen(LYD_NAME(node));
    /* view_path() leaves containers named "status" out of a path. */
    if (strcmp(LYD_NAME(node), "status") != 0) {
        if (strncmp(path, LYD_NAME(node), length) != 0 || path[length] != *VIEW_STEP)
            return false;
        path += length + 1;
    }
    const char *key = strchr(path, *VIEW_STEP);
    bool other = false;
    for (const struct lyd_node *child = lyd_child(node); key && child; child = child->next) {
        const char *name = data_text(child, "name");
        if (!strcmp(LYD_NAME(child), "status"))
            other |= is_of_another(path, child);
        else if (*name && starts_with(key + 1, name) && key[1 + strlen(name)] == *VIEW_STEP)
            return false;
        else
            other |= *name && key[1];
    }
    return other;
}

static bool is_chosen(const struct view_condition *condition, const struct look_choice *choice)
{
    if (choice->path)
        return view_path_is_within(condition->path, choice->path) ||
               (!strcmp(condition->nature, "unknown") &&
                view_path_is_within(choice->path, condition->path));
    if (!choice->section)
        return !condition->alarm;
    if (choice->among && is_of_another(condition->path, choice->among))
        return false;
    for (size_t i = 0; i < 2 && choice->section->areas[i]; i++) {
        const char *area = choice->section->areas[i];
        if (!strcmp(condition->area, area) ||
            (!*condition->area && view_path_is_within(condition->path, area)))
            return true;
    }
    return false;
}

/* In a maintenance, a note may be a fault. */
static const char *title_of_notes(const struct view_status *node_status)
{
    for (size_t i = 0; i < node_status->count; i++) {
        const struct view_condition *condition = &node_status->conditions[i];
        if (condition->tone == TONE_NOTED && !strcmp(condition->nature, "fault"))
            return "NOTE";
    }
    return "NO FAULT";
}

/*
 * Print a table of the selected conditions. If `notes` is true, print those that leave the status
 * well. Otherwise print the others, which the status calls "reasons".
 * @param more How many further conditions the agent has left out of its list.
 */
static void show_list(const struct view_status *node_status, const struct look_choice *choice,
                      bool notes, size_t more)
{
    const struct column columns[] = {
        {notes ? title_of_notes(node_status) : "STATUS", false, SHRINK_NOT},
        {"WHAT", false, SHRINK_CUT},
        {notes ? "STATE" : "FINDING", false, SHRINK_NOT},
        {"WHY", false, SHRINK_WRAP},
        {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    size_t count = 0;
    for (size_t i = 0; i < node_status->count; i++) {
        const struct view_condition *condition = &node_status->conditions[i];
        if ((condition->tone == TONE_NOTED) != notes || !is_chosen(condition, choice))
            continue;
        /* An order for a tag lasts, and may show nowhere else. */
        if (count++ >= LINES_MOST && !view_is_tag_order(condition)) {
            more++;
            continue;
        }
        AUTO_FREE char *name = path_name(condition->resource, view_is_tag_order(condition));
        table_cell(table, look_colour_of(condition->tone), "%s",
                   notes                              ? condition->nature
                   : condition->tone == TONE_CRITICAL ? "critical"
                                                      : "warning");
        table_cell(table, STRONG, "%s", name);
        table_cell(table, PLAIN, "%s", notes ? condition->state : condition->kind);
        table_cell(table, PLAIN, "%s", condition->text);
    }
    if (count)
        terminal_print(PLAIN, "\n");
    table_show(table, 0);
    if (more)
        terminal_print(FAINT, "and %zu more %s: noria show conditions\n", more,
                       notes ? "notes" : "reasons");
}

static size_t count_cut(const struct lyd_node *node_status, const char *number, const char *list)
{
    const size_t all = data_number(node_status, number), listed = data_count(node_status, list);
    return all > listed ? all - listed : 0;
}

/* Print the agent's two sentences on a commit that an outage has followed, each on its own line. */
static void show_suspect(const char *text)
{
    const char *end = strstr(text, ". ");
    if (end)
        terminal_print(WARNING, "\n%.*s.\n%s\n", (int)(end - text), text, end + 2);
}

void show_conditions(const struct view_status *node_status, const struct look_choice *choice)
{
    const struct lyd_node *node = choice->section || choice->path ? NULL : node_status->node;
    show_list(node_status, choice, false, count_cut(node, "number-of-reasons", "reason"));
    show_list(node_status, choice, true, count_cut(node, "number-of-notes", "note"));
    show_suspect(data_text(node, "suspect-commit"));
}

void show_missing_reasons(const struct view_status *node_status, enum tone tone)
{
    if (!node_status->node)
        terminal_print(BAD, "\nThe status is hidden from you: access control has "
                            "to permit reading noria-alarms.\n");
    else if (tone >= TONE_WARNING && !data_find(node_status->node, "summary"))
        terminal_print(BAD, "\nThe status is %s; access control hides its reasons.\n",
                       tone == TONE_CRITICAL ? "critical" : "warning");
}
