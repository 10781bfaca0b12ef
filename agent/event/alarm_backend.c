/*
 * The alarms as a backend.
 */
#include "agent/event/alarm_backend.h"
#include "agent/event/mail_topic.h"
#include "agent/event/mib/notifications.h"
#include "agent/event/mib/tables.h"
#include "agent/event/verdict.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/alarm_internal.h"
#include "agent/event/alarm_operations.h"
#include "base/cleanup_tree.h"
#include "base/clock.h"

#define UNIT "/ietf-alarms:alarms"

static struct alarm_control control_of(const struct backend *backend,
                                       const struct snapshot *snapshot)
{
    struct alarm_control control = {.history = 32};
    const struct lyd_node *node =
        child_node(lookup_container(backend->schema, snapshot, UNIT), "control");
    const char *history = leaf_value(node, "max-alarm-status-changes");
    if (history) /* 0 is not enough: the last change is the alarm's state */
        control.history = !strcmp(history, "infinite") ? SIZE_MAX : strtoul(history, NULL, 10);
    if (!control.history)
        control.history = 1;
    if (leaf_is(node, "notify-status-changes", "raise-and-clear"))
        control.notify = ALARM_NOTIFY_RAISE_AND_CLEAR;
    if (leaf_is(node, "notify-status-changes", "severity-level")) {
        control.notify = ALARM_NOTIFY_LEVEL;
        control.level =
            (enum alarm_severity)alarm_severity_of(leaf_value(node, "notify-severity-level"));
    }
    return control;
}

/* What is configured when the agent starts. */
struct configured {
    const struct schema *schema;
    const struct snapshot *running;
};

/* The entry that holds a node, or NULL. @param[out] own Whether there is one if it is configured.
 */
static const struct entry *entry_of(const struct configured *configured,
                                    const struct lyd_node *node, bool *own)
{
    const struct unit *unit;
    node = schema_own_node(configured->schema, node, &unit);
    AUTO_FREE char *key = unit && unit->list ? entry_key_of(node) : NULL;
    *own = key && unit->config;
    return key ? snapshot_find(configured->running, unit, key) : NULL;
}

/* A crash may have come after the commit that deleted something, and before its alarms' end. */
static bool is_gone(const struct alarm *alarm, const void *arg)
{
    const struct configured *configured = arg;
    AUTO_TREE struct lyd_node *tree = NULL;
    struct lyd_node *node = NULL, *found;
    bool own;
    if (*alarm->resource != '/' ||
        lyd_new_path2(NULL, configured->schema->ctx, alarm->resource, NULL, 0, 0, 0, &tree, &node))
        return false;
    const struct entry *entry = entry_of(configured, node, &own);
    return own && (!entry || lyd_find_path(entry->tree, alarm->resource, 0, &found));
}

static enum outcome start(struct backend *backend, const struct snapshot *running,
                          struct error *err)
{
    struct alarm_control control = control_of(backend, running);
    alarms_set_control(backend->agent->alarms, &control);
    alarms_clear_those(backend->agent->alarms, is_gone,
                       &(struct configured){backend->schema, running}, "It was deleted.");
    backend_report_up(backend);
    return DONE;
}

static void apply(struct backend *backend, struct backend_step *step)
{
    struct alarm_control control = control_of(backend, step->changes->after);
    alarms_set_control(backend->agent->alarms, &control);
    step_done(step, DONE);
}

static void revert(struct backend *backend, struct backend_step *step)
{
    struct alarm_control control = control_of(backend, step->changes->before);
    alarms_set_control(backend->agent->alarms, &control);
    step_done(step, DONE);
}

static enum outcome add_alarms(struct agent *agent, struct lyd_node *top, struct error *err)
{
    size_t count;
    int64_t last;
    struct alarm **taken = alarms_take(agent->alarms, &count, &last);
    enum outcome outcome = alarm_tree_add(top, taken, count, last, err);
    alarms_give_back(taken, count);
    return outcome;
}

static enum outcome operational(struct backend *backend, const struct state_request *request,
                                struct error *err)
{
    enum outcome outcome = DONE;
    struct lyd_node *verdict = NULL, *conditions = NULL;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        const struct unit *unit = request->entries[i]->unit;
        if (!strcmp(unit->path, UNIT))
            outcome = add_alarms(backend->agent, request->nodes[i], err);
        else if (request->choices[unit->rank].named) /* it asks the engines once more */
            *(strcmp(unit->path, VERDICT_TOP) ? &conditions : &verdict) = request->nodes[i];
    }
    if (outcome == DONE && (verdict || conditions))
        verdict_add_state(backend->agent, request->running, verdict, conditions);
    return outcome;
}

static const char *const claims[] = {UNIT, VERDICT_TOP, CONDITIONS_TOP, NULL};

static const struct backend_operation operations[] = {
    {.path = UNIT "/alarm-list/alarm/set-operator-state", .run = alarm_set_operator_state},
    {.path = UNIT "/alarm-list/purge-alarms", .run = alarm_purge},
    {.path = UNIT "/alarm-list/compress-alarms", .run = alarm_compress},
    {0},
};

static void put_status(FILE *stream, const struct lyd_node *event, const char *about)
{
    fprintf(stream, "status %s: %s", leaf_value(event, "status"),
            leaf_value_or(event, "summary", ""));
}

static const struct mail_topic topics[] = {
    {.kind = MAIL_STATUS, .module = "noria-alarms", .event = "status-change", .put = put_status},
    {.kind = MAIL_ALARM, .module = "ietf-alarms", .event = "alarm-notification"},
    {.kind = MAIL_BACKEND, .module = "noria-agent", .event = "backend-status-change"},
    {.kind = MAIL_BACKEND, .alarm = "backend-down"},
    {.kind = MAIL_SELF_TEST, .module = "noria-agent", .event = "self-test"},
    {.kind = 0},
};

const struct backend_ops alarm_backend = {
    .name = "alarms",
    .summary = "what is wrong, and what was (RFC 8632)",
    .claims = claims,
    .conditions = &agent_conditions,
    .operations = operations,
    .tables = alarm_tables,
    .notifications = alarm_notifications,
    .mail_topics = topics,
    .start = start,
    .prepare = backend_step_nothing,
    .apply = apply,
    .revert = revert,
    .operational = operational,
};
