/*
 * What is wrong: alarms, other findings, and engines that are down.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"

#define ALARMS_MOST 30    /* rows */
#define NAMES_MOST 6      /* resources that a row names */
#define COMPARED_MOST 500 /* alarms among which equal ones are looked for */

static const char *const severities[] = {"critical", "major", "minor", "warning", "indeterminate"};
#define SEVERITIES (sizeof(severities) / sizeof(*severities))

/*
 * The names in a path: "web 10.0.0.1:80" of ".../virtual-server[name='web']/real-server[...]". Keys
 * of one list have colons between them.
 */
static struct shown name_resource(const char *path)
{
    struct shown name = {""};
    const char *last = strrchr(path, '/'), *at = path;
    while ((at = strpbrk(at, "'\""))) {
        size_t length = strcspn(at + 1, *at == '"' ? "\"" : "'");
        name = show("%s%.*s", name.text, (int)length, at + 1);
        at += length + 1;
        at += *at != '\0';
        const char *next = strpbrk(at, "'\"/");
        if (next && strpbrk(at, "'\""))
            name = show("%s%s", name.text, *next == '/' ? " " : ":");
    }
    if (*name.text)
        return name;
    const char *word = last ? last + 1 : path, *colon = strchr(word, ':');
    return show("%s", colon && last ? colon + 1 : word);
}

static const char *without_prefix(const char *identity)
{
    const char *colon = strchr(identity, ':');
    return colon ? colon + 1 : identity;
}

static size_t severity_of(const struct lyd_node *alarm)
{
    size_t severity = 0;
    while (severity < SEVERITIES - 1 && !leaf_is(alarm, "perceived-severity", severities[severity]))
        severity++;
    return severity;
}

/* Whether two alarms say the same of different resources. */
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

/* Name what an alarm is of, with all others of which the same is said. */
static void put_names(struct page_writer *page, const struct lyd_node *alarm,
                      enum condition condition)
{
    size_t count = 0, looked = 0;
    for (const struct lyd_node *other = alarm; other && looked++ < COMPARED_MOST;
         other = next_of_name(other)) {
        if (!says_the_same(alarm, other) || ++count > NAMES_MOST)
            continue;
        const char *qualifier = leaf_value_or(other, "alarm-type-qualifier", "");
        struct shown name = name_resource(leaf_value_or(other, "resource", ""));
        if (*qualifier) /* of a threshold: what was measured */
            name = show("%s %s", name.text, qualifier);
        html_put(&page->body, "%s<bdi>%s</bdi>", count > 1 ? ", " : "", name.text);
        page_judge(page, condition, name.text);
    }
    if (count > NAMES_MOST)
        html_put(&page->body, " and %s more", show("%zu", count - NAMES_MOST).text);
}

static void put_alarm(struct page_writer *page, const struct lyd_node *alarm, size_t severity)
{
    enum condition condition = severity ? WORSE : URGENT;
    html_put(&page->body,
             "<li class=\"row %s\"><span class=\"badge\">%s</span><div><p class=\"what\">",
             page_class(condition), severities[severity]);
    put_names(page, alarm, condition);
    html_put(&page->body,
             " <span class=\"type\">%s</span></p><p>%s</p></div>"
             "<span class=\"age\" title=\"Since %s\">%s</span></li>",
             without_prefix(leaf_value_or(alarm, "alarm-type-id", "")),
             leaf_value_or(alarm, "alarm-text", ""), leaf_value_or(alarm, "last-raised", ""),
             show_age(leaf_value_or(alarm, "last-raised", "")).text);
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

void page_put_findings(struct page_writer *page)
{
    const struct lyd_node *verdict = page->state->verdict;
    size_t count = 0;
    if (child_node(verdict, "status") && !child_node(verdict, "summary") &&
        !leaf_is(verdict, "status", "well")) /* access control hides the reasons */
        page_judge(page, leaf_is(verdict, "status", "critical") ? BAD : WORSE, "Something");
    CHILDREN(verdict, "reason", reason) {
        if (leaf_is(reason, "is-alarm", "true") || leaf_is(reason, "kind", "backend-down"))
            continue;
        const enum condition condition = leaf_is(reason, "status", "critical") ? BAD : WORSE;
        const struct shown name = name_resource(leaf_value_or(reason, "resource", ""));
        page_judge(page, condition, name.text);
        if (!count) {
            page_begin_section(page, "findings", "Findings", NULL);
            text_add_string(&page->body, "<ul>");
        }
        if (count++ < ALARMS_MOST)
            html_put(&page->body,
                     "<li class=\"row %s\"><span class=\"badge\">%s</span><div><p class=\"what\">"
                     "<bdi>%s</bdi> <span class=\"type\">%s</span></p><p>%s</p></div></li>",
                     page_class(condition), leaf_value_or(reason, "status", ""), name.text,
                     leaf_value_or(reason, "kind", ""), leaf_value_or(reason, "text", ""));
    }
    if (count > ALARMS_MOST)
        text_add_string(&page->body, "<li class=\"more\">and more: <code>noria</code></li>");
    if (count)
        text_add_string(&page->body, "</ul></section>");
}

/* Whether the alarm of an engine stands above already; who may not read alarms sees none. */
static bool has_alarm(const struct page_writer *page, const char *engine)
{
    const struct lyd_node *list = child_node(page->state->alarms, "alarm-list");
    CHILDREN(list, "alarm", alarm)
        if (leaf_is(alarm, "is-cleared", "false") &&
            !strcmp(without_prefix(leaf_value_or(alarm, "alarm-type-id", "")), "backend-down") &&
            !strcmp(name_resource(leaf_value_or(alarm, "resource", "")).text, engine))
            return true;
    return false;
}

void page_put_engines(struct page_writer *page)
{
    bool any = false;
    CHILDREN(page->state->agent, "backend", backend) {
        if (!leaf_is(backend, "oper-status", "down") ||
            has_alarm(page, leaf_value_or(backend, "name", "")))
            continue;
        if (!any) {
            page_begin_section(page, "engines", "Engines that are down", NULL);
            text_add_string(&page->body, "<ul>");
        }
        any = true;
        html_put(&page->body,
                 "<li class=\"row worse\"><div><p class=\"what\">%s</p><p>%s</p></div>"
                 "<span class=\"age\">%s</span></li>",
                 leaf_value_or(backend, "name", ""), leaf_value_or(backend, "reason", ""),
                 show_age(leaf_value_or(backend, "last-change", "")).text);
        page_judge(page, WORSE, leaf_value_or(backend, "name", ""));
    }
    if (any)
        text_add_string(&page->body, "</ul></section>");
}
