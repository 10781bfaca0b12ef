/*
 * Writes three sections of the status page: alarms, faults that have no alarm ("Findings"), and
 * operator overrides, changes in progress and faults in a maintenance ("Notes").
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"
#include "base/clock.h"
#include "base/path_name.h"
#include "view/data.h"
#include "view/format.h"

#define ALARMS_MOST 30 /* the most rows in a section */
#define NAMES_MOST 6   /* the most resources that one row names */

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

/* An active alarm. */
struct listed {
    const struct lyd_node *node; /* NULL once a row shows the alarm. */
    size_t severity;
    int64_t raised;
    struct format age;
};

/* The most severe alarm comes first, and then the newest. */
static int compare_alarms(const void *a, const void *b)
{
    const struct listed *one = a, *other = b;
    if (one->severity != other->severity)
        return one->severity < other->severity ? -1 : 1;
    return (one->raised < other->raised) - (one->raised > other->raised);
}

/* Whether two alarms differ only in their resource, as far as a row shows. */
static bool says_the_same(const struct listed *one, const struct listed *other)
{
    return other->node && one->severity == other->severity &&
           !strcmp(one->age.text, other->age.text) &&
           data_is(other->node, "alarm-type-id", data_text(one->node, "alarm-type-id")) &&
           data_is(other->node, "alarm-text", data_text(one->node, "alarm-text"));
}

/* Write one row for the first alarm and all that say the same. Return their number. */
static size_t put_alarm(struct page_writer *page, struct listed *alarms, size_t count)
{
    const struct listed first = *alarms;
    size_t shared = 0;
    html_put(&page->body,
             "<li class=\"row %s\"><span class=\"badge\">%s</span><div><p class=\"what\">",
             page_class(first.severity ? TONE_WARNING : TONE_CRITICAL), severities[first.severity]);
    for (struct listed *at = alarms; at < alarms + count; at++) {
        const struct lyd_node *alarm = says_the_same(&first, at) ? TAKE(at->node) : NULL;
        if (!alarm || ++shared > NAMES_MOST)
            continue;
        text_add_string(&page->body, shared > 1 ? ", " : "");
        put_name(page, data_text(alarm, "resource"), data_text(alarm, "alarm-type-qualifier"));
    }
    if (shared > NAMES_MOST)
        html_put(&page->body, " and %s more", show("%zu", shared - NAMES_MOST).text);
    html_put(&page->body,
             " <span class=\"type\">%s</span></p><p>%s</p></div>"
             "<span class=\"age\" title=\"Since %s\">%s</span></li>",
             data_identity(first.node, "alarm-type-id"), data_text(first.node, "alarm-text"),
             data_text(first.node, "last-raised"), first.age.text);
    return shared;
}

void page_put_alarms(struct page_writer *page)
{
    AUTO_FREE struct listed *alarms = NULL;
    size_t room = 0, rows = 0, shown = 0;
    DATA_FOR(page->state->alarms, "alarm-list/alarm", alarm) {
        if (!leaf_is(alarm, "is-cleared", "false"))
            continue;
        const char *raised = data_text(alarm, "last-raised");
        struct listed listed = {alarm, severity_of(alarm), .age = format_age(raised)};
        clock_of_text(raised, &listed.raised);
        ARRAY_APPEND(alarms, page->alarms, room, listed);
    }
    if (!alarms)
        return;
    qsort(alarms, page->alarms, sizeof(*alarms), compare_alarms);
    page_begin_section(page, "alarms", "Alarms", show("%zu", page->alarms).text);
    text_add_string(&page->body, "<ul>");
    for (size_t i = 0; i < page->alarms; i++)
        if (alarms[i].node && rows++ < ALARMS_MOST)
            shown += put_alarm(page, alarms + i, page->alarms - i);
    if (shown < page->alarms)
        html_put(&page->body,
                 "<li class=\"more\">and %s more alarms: <code>noria alarms</code></li>",
                 show("%zu", page->alarms - shown).text);
    text_add_string(&page->body, "</ul></section>");
}

void page_put_conditions(struct page_writer *page, bool notes)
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
        text_add_string(&page->body, view_is_tag_order(condition) ? "tag " : "");
        put_name(page, condition->resource, "");
        html_put(&page->body, " <span class=\"type\">%s</span></p><p>%s</p></div></li>",
                 notes ? condition->state : condition->kind, condition->text);
    }
    if (count > ALARMS_MOST)
        page_put_more(page, count - ALARMS_MOST, notes ? 0 : count - ALARMS_MOST, "", "status");
    if (count)
        text_add_string(&page->body, "</ul></section>");
}
