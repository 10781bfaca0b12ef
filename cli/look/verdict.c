/*
 * The agent's verdict on the node: how the commands read it, and the tables of its conditions.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/path_name.h"
#include "base/text.h"
#include "cli/look/look.h"
#include "view/data.h"

const char filter_verdict[] = "<verdict xmlns=\"urn:noria:yang:noria-alarms\"/>";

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

/* Reading. */

bool look_read_conditions(struct session *session, const struct view_section *const *sections,
                          struct lyd_node **conditions)
{
    struct text filter = {0};
    text_add_string(&filter,
                    "<conditions xmlns=\"urn:noria:yang:noria-alarms\"><number-of-conditions/>");
    for (; *sections; sections++)
        for (size_t i = 0; i < 2 && (*sections)->areas[i]; i++) {
            text_add_string(&filter, "<condition><area>");
            text_add_string(&filter, (*sections)->areas[i]);
            text_add_string(&filter, "</area></condition>");
        }
    text_add_string(&filter, "</conditions>");
    const bool read =
        look_has_memory(!filter.failed) && look_read(session, filter.data, conditions);
    text_free(&filter);
    return read;
}

bool look_verdict_read(struct session *session, const struct view_section *section,
                       struct look_verdict *verdict)
{
    struct lyd_node *conditions = NULL, *alarms = NULL;
    *verdict = (struct look_verdict){0};
    bool read = look_read(session, filter_verdict, &verdict->trees[0]);
    const struct lyd_node *node = verdict->trees[0];
    if (read && !data_find(node, "status"))
        read = look_read(session, filter_alarms, &alarms);
    else if (read && section && view_verdict_is_cut(node))
        read = look_read_conditions(session, (const struct view_section *[]){section, NULL},
                                    &conditions);
    verdict->trees[1] = alarms ? alarms : conditions;
    if (read && look_has_memory(view_verdict_read(&verdict->view, node, conditions, alarms)))
        return true;
    look_verdict_free(verdict);
    return false;
}

void look_verdict_free(struct look_verdict *verdict)
{
    view_verdict_free(&verdict->view);
    lyd_free_all(verdict->trees[0]);
    lyd_free_all(verdict->trees[1]);
}

/* Drawing. */

static bool is_chosen(const struct view_condition *condition, const struct look_choice *choice)
{
    if (choice->path)
        return view_path_is_within(condition->path, choice->path) ||
               (!strcmp(condition->nature, "unknown") &&
                view_path_is_within(choice->path, condition->path));
    if (!choice->section)
        return !condition->alarm;
    for (size_t i = 0; i < 2 && choice->section->areas[i]; i++) {
        const char *area = choice->section->areas[i];
        if (!strcmp(condition->area, area) ||
            (!*condition->area && view_path_is_within(condition->path, area)))
            return true;
    }
    return false;
}

/* Write the chosen reasons, or the chosen notes. @param more How many the agent has cut off. */
static void show_list(const struct view_verdict *verdict, const struct look_choice *choice,
                      bool notes, size_t more)
{
    const struct column columns[] = {{notes ? "NO FAULT" : "STATUS", false, SHRINK_NOT},
                                     {"WHAT", false, SHRINK_CUT},
                                     {notes ? "STATE" : "FINDING", false, SHRINK_NOT},
                                     {"WHY", false, SHRINK_WRAP},
                                     {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    size_t count = 0;
    for (size_t i = 0; i < verdict->count; i++) {
        const struct view_condition *condition = &verdict->conditions[i];
        if ((condition->tone == TONE_NOTED) != notes || !is_chosen(condition, choice))
            continue;
        if (count++ >= LINES_MOST) {
            more++;
            continue;
        }
        char *name = path_name(condition->resource, false);
        table_cell(table, look_colour_of(condition->tone), "%s",
                   notes                              ? condition->nature
                   : condition->tone == TONE_CRITICAL ? "critical"
                                                      : "warning");
        table_cell(table, STRONG, "%s", name ? name : "");
        table_cell(table, PLAIN, "%s", notes ? condition->state : condition->kind);
        table_cell(table, PLAIN, "%s", condition->text);
        free(name);
    }
    if (count)
        terminal_print(PLAIN, "\n");
    table_show(table, 0);
    if (more)
        terminal_print(FAINT, "and %zu more %s: noria show conditions\n", more,
                       notes ? "notes" : "reasons");
}

static size_t count_cut(const struct lyd_node *verdict, const char *number, const char *list)
{
    const size_t all = data_number(verdict, number), listed = data_count(verdict, list);
    return all > listed ? all - listed : 0;
}

void show_conditions(const struct view_verdict *verdict, const struct look_choice *choice)
{
    const struct lyd_node *node = choice->section || choice->path ? NULL : verdict->node;
    show_list(verdict, choice, false, count_cut(node, "number-of-reasons", "reason"));
    show_list(verdict, choice, true, count_cut(node, "number-of-notes", "note"));
}

void show_missing_reasons(const struct view_verdict *verdict, enum tone tone)
{
    if (!verdict->node)
        terminal_print(BAD, "\nThe agent gives no verdict: it is too old, or access control has "
                            "to permit reading noria-alarms.\n");
    else if (tone >= TONE_WARNING && !data_find(verdict->node, "summary"))
        terminal_print(BAD, "\nThe verdict is %s; access control hides its reasons.\n",
                       tone == TONE_CRITICAL ? "critical" : "warning");
}
