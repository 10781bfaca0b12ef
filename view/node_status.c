#include "view/node_status.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"
#include "view/data.h"

/* Paths. */

static char *add_step(char *to, const char *text, size_t length)
{
    return stpcpy(mempcpy(to, text, length), VIEW_STEP);
}

char *view_path(const char *resource)
{
    char *path = xcalloc(1, strlen(resource) + 2), *to = path;
    while (*resource) {
        const char mark = *resource++;
        if (mark == '/') {
            const char *end = resource + strcspn(resource, "/[");
            const char *colon = memchr(resource, ':', (size_t)(end - resource));
            const char *name = colon ? colon + 1 : resource;
            if (end - name != strlen("status") || !starts_with(name, "status"))
                to = add_step(to, name, (size_t)(end - name));
            resource = end;
        } else if (mark == '\'' || mark == '"') {
            const char *end = strchrnul(resource, mark);
            to = add_step(to, resource, (size_t)(end - resource));
            resource = *end ? end + 1 : end;
        }
    }
    return path;
}

bool view_path_is_within(const char *path, const char *above)
{
    return starts_with(path, above);
}

/* Reading the status. */

enum tone view_tone(const char *status)
{
    return !strcmp(status, "well")       ? TONE_WELL
           : !strcmp(status, "warning")  ? TONE_WARNING
           : !strcmp(status, "critical") ? TONE_CRITICAL
                                         : TONE_NONE;
}

static void add(struct view_status *node_status, struct view_condition condition, const char *state)
{
    snprintf(condition.state, sizeof(condition.state), "%s", *state ? state : condition.kind);
    condition.worded = *state;
    for (char *dash = condition.state; !*state && (dash = strchr(dash, '-'));)
        *dash = ' ';
    condition.path = view_path(condition.resource);
    ARRAY_APPEND(node_status->conditions, node_status->count, node_status->room, condition);
}

static void add_list(struct view_status *node_status, const struct lyd_node *parent,
                     const char *list)
{
    DATA_FOR(parent, list, entry) {
        const enum tone tone = view_tone(data_text(entry, "status"));
        const struct view_condition condition = {.tone = tone == TONE_WELL   ? TONE_NOTED
                                                         : tone == TONE_NONE ? TONE_WARNING
                                                                             : tone,
                                                 .alarm = data_is(entry, "is-alarm", "true"),
                                                 .resource = data_text(entry, "resource"),
                                                 .area = data_text(entry, "area"),
                                                 .kind = data_text(entry, "kind"),
                                                 .nature = data_text(entry, "nature"),
                                                 .text = data_text(entry, "text")};
        add(node_status, condition, data_text(entry, "state"));
    }
}

static void add_alarms(struct view_status *node_status, const struct lyd_node *alarms,
                       enum tone tone)
{
    DATA_FOR(alarms, "alarm-list/alarm", alarm) {
        const struct view_condition condition = {.tone = tone,
                                                 .alarm = true,
                                                 .resource = data_text(alarm, "resource"),
                                                 .area = "",
                                                 .kind = data_identity(alarm, "alarm-type-id"),
                                                 .nature = "",
                                                 .text = data_text(alarm, "alarm-text")};
        if (data_is(alarm, "is-cleared", "false") &&
            data_is(alarm, "perceived-severity", "critical") == (tone == TONE_CRITICAL))
            add(node_status, condition, "");
    }
}

static int compare_paths(const void *a, const void *b)
{
    return strcmp((*(struct view_condition *const *)a)->path,
                  (*(struct view_condition *const *)b)->path);
}

bool view_is_tag_order(const struct view_condition *condition)
{
    return !strcmp(condition->kind, "tag-order");
}

bool view_status_is_cut(const struct lyd_node *node)
{
    return data_count(node, "reason") < data_number(node, "number-of-reasons") ||
           data_count(node, "note") < data_number(node, "number-of-notes");
}

void view_status_read(struct view_status *node_status, const struct lyd_node *node,
                      const struct lyd_node *conditions, const struct lyd_node *alarms)
{
    *node_status = (struct view_status){.node = data_find(node, "status") ? node : NULL};
    if (!node_status->node) {
        add_alarms(node_status, alarms, TONE_CRITICAL);
        add_alarms(node_status, alarms, TONE_WARNING);
    } else if (data_find(conditions, "number-of-conditions")) {
        add_list(node_status, conditions, "condition");
        node_status->whole = true;
    } else {
        add_list(node_status, node, "reason");
        add_list(node_status, node, "note");
        node_status->whole = data_find(node, "number-of-reasons") && !view_status_is_cut(node);
    }
    node_status->by_path = xcalloc(node_status->count, sizeof(struct view_condition *));
    for (size_t i = 0; i < node_status->count; i++)
        node_status->by_path[i] = &node_status->conditions[i];
    qsort(node_status->by_path, node_status->count, sizeof(struct view_condition *), compare_paths);
}

void view_status_free(struct view_status *node_status)
{
    for (size_t i = 0; i < node_status->count; i++)
        free(node_status->conditions[i].path);
    free(node_status->conditions);
    free(node_status->by_path);
    *node_status = (struct view_status){0};
}

/* Looking up the status of areas and objects. */

/* Return whether two names or paths have the same first component. */
static bool is_same_area(const char *one, const char *other)
{
    const size_t length = strcspn(one, VIEW_STEP);
    return length == strcspn(other, VIEW_STEP) && !strncmp(one, other, length);
}

enum tone view_area_tone(const struct view_status *node_status, const char *area)
{
    if (!node_status->node) {
        for (size_t i = 0; i < node_status->count; i++)
            if (!area || is_same_area(area, node_status->conditions[i].path))
                return node_status->conditions[i].tone;
        return TONE_NONE;
    }
    if (!area ||
        !data_find(node_status->node,
                   "area")) /* Access control may hide the areas but not the overall status. */
        return view_tone(data_text(node_status->node, "status"));
    DATA_FOR(node_status->node, "area", entry)
        if (is_same_area(area, data_text(entry, "name")))
            return view_tone(data_text(entry, "status"));
    return TONE_WELL;
}

enum tone view_node_tone(const struct view_status *node_status, const struct lyd_node *alarms)
{
    const enum tone tone = view_area_tone(node_status, NULL);
    return tone == TONE_WELL && !data_find(alarms, "alarm-list/number-of-alarms") ? TONE_NONE
                                                                                  : tone;
}

const char *view_headline(const struct view_status *node_status, enum tone tone)
{
    const char *summary = data_text(node_status->node, "summary");
    if (tone == TONE_NONE)
        return "It is not known whether all is well";
    return *summary                ? summary
           : tone == TONE_CRITICAL ? "Something does not serve"
           : tone == TONE_WARNING  ? "Something is down"
                                   : "All is well";
}

/*
 * Binary search: take the first `length` bytes of `path` as a prefix, and return the index in
 * `by_path` of the first condition whose path is not less than that prefix.
 */
static size_t find_first(const struct view_status *node_status, const char *path, size_t length)
{
    size_t low = 0;
    for (size_t high = node_status->count; low < high;) {
        const size_t middle = (low + high) / 2;
        if (strncmp(node_status->by_path[middle]->path, path, length) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/*
 * Return the more severe of two conditions. Their array is sorted by severity, so that is the one
 * at the lower address. `other` may be NULL.
 */
static const struct view_condition *heavier(const struct view_condition *one,
                                            const struct view_condition *other)
{
    return other && other < one ? other : one;
}

/*
 * Among the conditions on the ancestors of `path`, return the most severe one whose field `nature`
 * matches, such as "unknown" or "pending". Return NULL if there is none.
 */
static const struct view_condition *find_above(const struct view_status *node_status,
                                               const char *path, const char *nature)
{
    const struct view_condition *found = NULL;
    for (const char *end = path; (end = strchr(end, *VIEW_STEP)) && *++end;) {
        const size_t length = (size_t)(end - path);
        for (size_t i = find_first(node_status, path, length); i < node_status->count; i++) {
            const struct view_condition *condition = node_status->by_path[i];
            if (strncmp(condition->path, path, length) != 0 || condition->path[length])
                break;
            if (!strcmp(condition->nature, nature))
                found = heavier(condition, found);
        }
    }
    return found;
}

struct view_standing view_standing_of(const struct view_status *node_status, const char *path)
{
    const struct view_condition *unknown = find_above(node_status, path, "unknown");
    const struct view_condition *pending = find_above(node_status, path, "pending");
    const struct view_condition *own = NULL, *cause = unknown;
    const size_t length = strlen(path);
    for (size_t i = find_first(node_status, path, length);
         i < node_status->count && view_path_is_within(node_status->by_path[i]->path, path); i++) {
        const struct view_condition *condition = node_status->by_path[i];
        if (!condition->path[length])
            own = heavier(condition, own);
        if (!condition->path[length] || condition->tone != TONE_NOTED)
            cause = heavier(condition, cause);
    }
    cause = cause ? cause : pending;
    return (struct view_standing){
        .tone = cause                ? cause->tone
                : node_status->whole ? TONE_WELL
                                     : TONE_NONE,
        .known = !pending && (node_status->whole || view_area_tone(node_status, path) == TONE_WELL),
        .own = unknown ? unknown : own,
        .cause = cause};
}
