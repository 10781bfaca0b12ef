/*
 * Alarms as ietf-alarms has them: for readers, for the file, and for subscribers.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/event/alarm_internal.h"
#include "agent/event/builder.h"
#include "base/cleanup_tree.h"
#include "base/clock.h"
#include "base/string_match.h"
#include "base/text.h"

#define TYPES "noria-alarms"
#define BASE_TYPE "noria-alarm" /* the identity that all types are derived from */

/* Names. */

static const char *const severities[] = {
    [ALARM_CLEARED] = "cleared", [ALARM_INDETERMINATE] = "indeterminate",
    [ALARM_WARNING] = "warning", [ALARM_MINOR] = "minor",
    [ALARM_MAJOR] = "major",     [ALARM_CRITICAL] = "critical",
};

static const char *const states[] = {
    [ALARM_NONE] = "none", [ALARM_ACK] = "ack", [ALARM_CLOSED] = "closed"};

const char *alarm_severity_name(int severity)
{
    return severities[severity];
}

int alarm_severity_of(const char *name)
{
    const int severity = string_index(name, severities, COUNT(severities));
    return severity < 0 ? 0 : severity;
}

enum alarm_operator_state alarm_operator_state_of(const char *name)
{
    const int state = string_index(name, states, COUNT(states));
    return state < 0 ? ALARM_NONE : (enum alarm_operator_state)state;
}

const char *alarm_operator_state_name(enum alarm_operator_state state)
{
    return states[state];
}

void alarm_type_name(const char *type, char name[ALARM_TYPE_SIZE])
{
    snprintf(name, ALARM_TYPE_SIZE, "%s%s", strchr(type, ':') ? "" : TYPES ":", type);
}

const char *alarm_type_of(const char *name)
{
    size_t length = strlen(TYPES ":");
    return name && !strncmp(name, TYPES ":", length) ? name + length : name;
}

/* Writing. */

/* Show a time as it was noted, even if the clock has been set since. */
static void add_time(struct lyd_node *node, const char *name, int64_t time)
{
    char text[CLOCK_TEXT_SIZE];
    state_add(node, name, clock_text(time, text));
}

/* The leaf that noria-alarms adds to ietf-alarms. */
static void add_own_number(struct lyd_node *node, uint32_t number)
{
    char text[16];
    snprintf(text, sizeof(text), "%" PRIu32, number);
    lyd_new_term(node, ly_ctx_get_module_implemented(LYD_CTX(node), TYPES), "number", text, 0,
                 NULL);
}

/* Add the leaves of a status change, except for its time. */
static void add_change(struct lyd_node *node, const struct alarm_change *change)
{
    state_add(node, "perceived-severity", severities[change->severity]);
    state_add(node, "alarm-text", change->text);
}

/* Add the leaves of an operator's action, except for its time. */
static void add_action(struct lyd_node *node, const struct alarm_action *action)
{
    state_add(node, "operator", action->who);
    state_add(node, "state", states[action->state]);
    state_add(node, "text", action->text);
}

static void add_history(struct lyd_node *node, const struct alarm *alarm)
{
    char time[CLOCK_TEXT_SIZE];
    for (size_t i = alarm->change_count; i-- > 0;) {
        clock_text(alarm->changes[i].time, time);
        add_change(state_add_row(node, "status-change", time, NULL), &alarm->changes[i]);
    }
    for (size_t i = alarm->action_count; i-- > 0;) {
        clock_text(alarm->actions[i].time, time);
        add_action(state_add_row(node, "operator-state-change", time, NULL), &alarm->actions[i]);
    }
}

/* The list instance with its keys; NULL if it cannot be made. */
static struct lyd_node *new_alarm(struct lyd_node *list, const struct alarm *alarm)
{
    char type[ALARM_TYPE_SIZE];
    struct lyd_node *node;
    alarm_type_name(alarm->type, type);
    return lyd_new_list(list, NULL, "alarm", 0, &node, alarm->resource, type, alarm->qualifier)
               ? NULL
               : node;
}

static void add_impact(struct lyd_node *node, const struct alarm *alarm)
{
    const char *name = alarm->impact.names, *end = name + alarm->impact.length;
    for (; name < end; name += strlen(name) + 1)
        state_add(node, "impacted-resource", name);
}

static bool add_alarm(struct lyd_node *list, const struct alarm *alarm)
{
    const struct alarm_change *last = alarm_last(alarm);
    struct lyd_node *node = new_alarm(list, alarm);
    if (!node)
        return false;
    add_impact(node, alarm);
    add_own_number(node, alarm->number);
    add_time(node, "time-created", alarm->created);
    state_add_flag(node, "is-cleared", alarm->cleared);
    add_time(node, "last-raised", alarm->raised);
    add_time(node, "last-changed", last->time);
    state_add(node, "perceived-severity", severities[alarm->severity]);
    state_add(node, "alarm-text", last->text);
    add_history(node, alarm);
    return true;
}

enum outcome alarm_tree_add_list(struct lyd_node *top, struct alarm *const *alarms, size_t count,
                                 int64_t last_changed, struct error *err)
{
    struct lyd_node *list = state_add_container(top, "alarm-list");
    state_add_number(list, "number-of-alarms", count);
    if (last_changed)
        add_time(list, "last-changed", last_changed);
    for (size_t i = 0; i < count; i++)
        if (!add_alarm(list, alarms[i]))
            return fail(err, TAG_OPERATION_FAILED, NULL, "The alarm %s of %s cannot be shown.",
                        alarms[i]->type, alarms[i]->resource);
    return DONE;
}

/* Add the types below an identity; one that others are derived from is abstract. */
static void add_types(struct lyd_node *inventory, const struct lysc_ident *identity)
{
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(identity->derived); i++)
        add_types(inventory, identity->derived[i]);
    if (identity->derived)
        return;
    AUTO_FREE char *name = xformat("%s:%s", identity->module->name, identity->name);
    struct lyd_node *row = state_add_row(inventory, "alarm-type", name, "");
    state_add_flag(row, "will-clear", true);
    state_add(row, "description", identity->dsc ? identity->dsc : "");
}

/* The inventory: the identities of all modules, whose descriptions say what is to be done. */
static void add_inventory(struct lyd_node *inventory)
{
    const struct lys_module *module = ly_ctx_get_module_implemented(LYD_CTX(inventory), TYPES);
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(module->identities); i++)
        if (!strcmp(module->identities[i].name, BASE_TYPE))
            add_types(inventory, &module->identities[i]);
}

/* Counts of a severity: by whether it is cleared, and by whether an operator has closed it. */
struct tally {
    uint64_t alarms[2][2];
};

static bool is_closed(const struct alarm *alarm)
{
    return alarm->action_count && alarm->actions[alarm->action_count - 1].state == ALARM_CLOSED;
}

static void add_tally(struct lyd_node *row, const struct tally *tally)
{
    uint64_t active = tally->alarms[0][0] + tally->alarms[0][1];
    uint64_t cleared = tally->alarms[1][0] + tally->alarms[1][1];
    state_add_number(row, "total", active + cleared);
    state_add_number(row, "not-cleared", active);
    state_add_number(row, "cleared", cleared);
    state_add_number(row, "cleared-not-closed", tally->alarms[1][0]);
    state_add_number(row, "cleared-closed", tally->alarms[1][1]);
    state_add_number(row, "not-cleared-closed", tally->alarms[0][1]);
    state_add_number(row, "not-cleared-not-closed", tally->alarms[0][0]);
}

static void add_summary(struct lyd_node *summary, struct alarm *const *alarms, size_t count)
{
    struct tally tallies[ALARM_CRITICAL + 1] = {0};
    for (size_t i = 0; i < count; i++)
        tallies[alarms[i]->severity].alarms[alarms[i]->cleared][is_closed(alarms[i])]++;
    for (int severity = ALARM_CRITICAL; severity >= ALARM_INDETERMINATE; severity--)
        add_tally(state_add_row(summary, "alarm-summary", severities[severity], NULL),
                  &tallies[severity]);
}

enum outcome alarm_tree_add(struct lyd_node *top, struct alarm *const *alarms, size_t count,
                            int64_t last_changed, struct error *err)
{
    add_inventory(state_add_container(top, "alarm-inventory"));
    add_summary(state_add_container(top, "summary"), alarms, count);
    return alarm_tree_add_list(top, alarms, count, last_changed, err);
}

/* For subscribers. */

struct lyd_node *alarm_tree_notification(const struct ly_ctx *ctx, const struct alarm *alarm)
{
    struct lyd_node *node = notice_new_in(ctx, "ietf-alarms", "alarm-notification");
    char type[ALARM_TYPE_SIZE];
    alarm_type_name(alarm->type, type);
    notice_add(node, "resource", alarm->resource);
    notice_add(node, "alarm-type-id", type);
    notice_add_nonempty(node, "alarm-type-qualifier", alarm->qualifier);
    add_impact(node, alarm);
    add_time(node, "time", alarm_last(alarm)->time);
    add_change(node, alarm_last(alarm));
    return node;
}

struct lyd_node *alarm_tree_action(const struct ly_ctx *ctx, const struct alarm *alarm)
{
    const struct alarm_action *action = &alarm->actions[alarm->action_count - 1];
    AUTO_TREE struct lyd_node *top = NULL;
    if (lyd_new_path(NULL, ctx, "/ietf-alarms:alarms", NULL, 0, &top))
        return NULL;
    struct lyd_node *row = new_alarm(state_add_container(top, "alarm-list"), alarm);
    struct lyd_node *notification = state_add_container(row, "operator-action");
    add_time(notification, "time", action->time);
    add_action(notification, action);
    return notification ? TAKE(top) : NULL;
}

/* Reading what was stored. */

static int64_t time_of(const struct lyd_node *node, const char *name)
{
    const char *text = leaf_value(node, name);
    int64_t time;
    return text && clock_of_text(text, &time) ? time : 0;
}

/* The file has the latest first, as the module wants it. */
static bool read_item(struct alarm *alarm, const struct lyd_node *item)
{
    int64_t time = time_of(item, "time");
    if (!strcmp(item->schema->name, "status-change")) {
        int severity = alarm_severity_of(leaf_value(item, "perceived-severity"));
        if (severity)
            alarm_add_change(alarm, time, severity, leaf_value_or(item, "alarm-text", ""));
        return severity;
    }
    if (strcmp(item->schema->name, "operator-state-change") != 0)
        return true;
    struct alarm_action action = {
        .time = time,
        .state = alarm_operator_state_of(leaf_value(item, "state")),
        .who = (char *)leaf_value_or(item, "operator", ""),
        .text = (char *)leaf_value(item, "text"),
    };
    alarm_add_action(alarm, &action);
    return true;
}

static bool read_history(struct alarm *alarm, const struct lyd_node *node)
{
    const struct lyd_node *first = lyd_child(node), *item;
    bool whole = first != NULL;
    for (item = first ? first->prev : NULL; item && whole; item = item == first ? NULL : item->prev)
        whole = !item->schema || read_item(alarm, item);
    return whole && alarm->change_count;
}

static void read_impact(struct alarm *alarm, const struct lyd_node *node)
{
    struct text names = {0};
    CHILDREN(node, "impacted-resource", child)
        text_add(&names, lyd_get_value(child), strlen(lyd_get_value(child)) + 1);
    alarm_set_impact(alarm, &(struct alarm_impact){names.data, names.length});
    text_free(&names);
}

struct alarm *alarm_tree_read(const struct lyd_node *node)
{
    const char *resource = leaf_value(node, "resource"), *type = leaf_value(node, "alarm-type-id");
    const char *cleared = leaf_value(node, "is-cleared");
    int severity = alarm_severity_of(leaf_value(node, "perceived-severity"));
    if (!resource || !type || !cleared || severity < ALARM_INDETERMINATE)
        return NULL;
    struct alarm_id id = {resource, alarm_type_of(type), leaf_value(node, "alarm-type-qualifier")};
    struct alarm *alarm = alarm_new(&id, time_of(node, "time-created"));
    alarm->number = (uint32_t)leaf_number(node, "number");
    alarm->raised = time_of(node, "last-raised");
    alarm->cleared = !strcmp(cleared, "true");
    alarm->severity = (enum alarm_severity)severity;
    read_impact(alarm, node);
    if (read_history(alarm, node))
        return alarm;
    alarm_unref(alarm);
    return NULL;
}
