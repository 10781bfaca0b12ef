/*
 * Writes three sections of the status page: alarms, faults that have no alarm ("Findings"), and
 * operator overrides, changes in progress and faults in a maintenance ("Notes").
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"
#include "base/path_name.h"
#include "view/data.h"
#include "view/format.h"

#define ALARMS_MOST 30    /* the most rows in a section */
#define NAMES_MOST 6      /* the most resources that one row names */
#define COMPARED_MOST 500 /* the most alarms that are searched for duplicates */

static const char *const severities[] = {"critical", "major", "minor", "warning", "indeterminate"};
#define SEVERITIES COUNT(severities)

static void put_name(struct page_writer *page, const char *resource, const char *qualifier)
{
    AUTO_FREE char *name = path_name(resource, false);
    html_put(&page->body, "<bdi>%s%s%s</bdi>", name, *qualifier ? " " : "", qualifier);
}

static size_t severity_of(const struct lyd_node *alarm)
{
    size_t severity = 0;
    while (severity < SEVERITIES - 1 && !leaf_is(alarm, "perceived-severity", severities[severity]))
        severity++;
    return severity;
}

/* Whether two alarms are both active and have the same type, text and severity. */
static bool says_the_same(const struct lyd_node *a, const struct lyd_node *b)
{
    return leaf_is(a, "is-cleared", "false") && leaf_is(b, "is-cleared", "false") &&
           !strcmp(leaf_value_or(a, "alarm-type-id", ""), leaf_value_or(b, "alarm-type-id", "")) &&
           !strcmp(leaf_value_or(a, "alarm-text", ""), leaf_value_or(b, "alarm-text", "")) &&
           severity_of(a) == severity_of(b);
}

static bool repeats_earlier(const struct lyd_node *list, const struct lyd_node *alarm)
{
    size_t looked = 0;
    CHILDREN(list, "alarm", before) {
        if (before == alarm || looked++ == COMPARED_MOST)
            return false;
        if (says_the_same(before, alarm))
            return true;
    }
    return false;
}

/*
 * Write the alarm's resource name, and those of all later alarms with the same type, text and
 * severity.
 */
static void put_names(struct page_writer *page, const struct lyd_node *alarm)
{
    size_t count = 0, looked = 0;
    for (const struct lyd_node *other = alarm; other && looked++ < COMPARED_MOST;
         other = next_of_name(other)) {
        if (!says_the_same(alarm, other) || ++count > NAMES_MOST)
            continue;
        text_add_string(&page->body, count > 1 ? ", " : "");
        put_name(page, data_text(other, "resource"), data_text(other, "alarm-type-qualifier"));
    }
    if (count > NAMES_MOST)
        html_put(&page->body, " and %s more", show("%zu", count - NAMES_MOST).text);
}

static void put_alarm(struct page_writer *page, const struct lyd_node *alarm, size_t severity)
{
    html_put(&page->body,
             "<li class=\"row %s\"><span class=\"badge\">%s</span><div><p class=\"what\">",
             page_class(severity ? TONE_WARNING : TONE_CRITICAL), severities[severity]);
    put_names(page, alarm);
    html_put(&page->body,
             " <span class=\"type\">%s</span></p><p>%s</p></div>"
             "<span class=\"age\" title=\"Since %s\">%s</span></li>",
             data_identity(alarm, "alarm-type-id"), leaf_value_or(alarm, "alarm-text", ""),
             leaf_value_or(alarm, "last-raised", ""),
             format_age(leaf_value_or(alarm, "last-raised", "")).text);
}

void page_put_alarms(struct page_writer *page)
{
    const struct lyd_node *list = child_node(page->state->alarms, "alarm-list");
    CHILDREN(list, "alarm", alarm)
        page->alarms += leaf_is(alarm, "is-cleared", "false");
    if (!page->alarms)
        return;
    page_begin_section(page, "alarms", "Alarms", show("%zu", page->alarms).text);
    text_add_string(&page->body, "<ul>");
    size_t shown = 0;
    for (size_t severity = 0; severity < SEVERITIES; severity++)
        CHILDREN(list, "alarm", alarm)
            if (leaf_is(alarm, "is-cleared", "false") && severity_of(alarm) == severity &&
                !repeats_earlier(list, alarm) && shown++ < ALARMS_MOST)
                put_alarm(page, alarm, severity);
    text_add_string(&page->body, "</ul>");
    if (shown > ALARMS_MOST)
        html_put(&page->body, "<p class=\"more\">and %s more: <code>noria alarms</code></p>",
                 show("%zu", shown - ALARMS_MOST).text);
    text_add_string(&page->body, "</section>");
}

static void put_conditions(struct page_writer *page, bool notes)
{
    const struct view_status *node_status = &page->state->node_status;
    size_t count = 0;
    for (size_t i = 0; i < node_status->count; i++) {
        const struct view_condition *condition = &node_status->conditions[i];
        if (condition->alarm || (condition->tone == TONE_NOTED) != notes || count++ >= ALARMS_MOST)
            continue;
        if (count == 1) {
            page_begin_section(page, notes ? "notes" : "findings", notes ? "Notes" : "Findings",
                               NULL);
            text_add_string(&page->body, "<ul>");
        }
        html_put(&page->body,
                 "<li class=\"row %s\"><span class=\"badge\">%s</span><div><p class=\"what\">",
                 page_class(condition->tone),
                 notes                              ? condition->nature
                 : condition->tone == TONE_CRITICAL ? "critical"
                                                    : "warning");
        put_name(page, condition->resource, "");
        html_put(&page->body, " <span class=\"type\">%s</span></p><p>%s</p></div></li>",
                 notes ? condition->state : condition->kind, condition->text);
    }
    if (count > ALARMS_MOST)
        text_add_string(&page->body, "<li class=\"more\">and more: <code>noria</code></li>");
    if (count)
        text_add_string(&page->body, "</ul></section>");
}

void page_put_findings(struct page_writer *page)
{
    put_conditions(page, false);
    put_conditions(page, true);
}
