#include "agent/watch/verdict.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/readiness/evidence.h"
#include "agent/readiness/report.h"
#include "base/path_name.h"
#include "base/string_match.h"

/* The reports of two members both name a master for a moment while the role moves. */
#define REPORT_LAG_MS 1000

/* An instance that keepalived restarts passes through the fault state for some milliseconds. */
#define RESTART_MS 300

/* One look at the evidence. */
struct look {
    struct watch_trial *trial;
    const json_t *now;
    int64_t age_ms;
    /* One for each open service. The old configuration had none of their faults. */
    struct service_evidence *services;
    size_t count, room;
    json_t *labels; /* For each of `services`, [object, reason]. */
    json_t *since;  /* The next value of trial->since. */
    bool starts;    /* Some service starts or stops. */
};

/* Return the age of the watch from which each look has asked for this key. */
static int64_t find_since(struct look *look, const char *key)
{
    const json_t *known = json_object_get(look->trial->since, key);
    const int64_t since = known ? json_integer_value(known) : look->age_ms;
    json_object_set_new(look->since, key, json_integer(since));
    return since;
}

/* @param reason A JSON string, which is taken over. */
static void add_answer(struct look *look, const char *object, enum answer_state state,
                       int64_t deadline, json_t *reason)
{
    json_array_append_new(look->labels, json_pack("[so]", object, allocated(reason)));
    ARRAY_APPEND(look->services, look->count, look->room,
                 {.now = {state, FAULTS_WHOLE, deadline, json_string_value(reason)}});
    look->starts |= state == ANSWER_STARTING;
}

static struct served find_served(const json_t *evidence, const char *object)
{
    return evidence_read_served(json_object_get(json_object_get(evidence, "services"), object));
}

/* The findings of each member. */

/* Return a new object with the greatest weight of each object's findings. */
static json_t *weigh_objects(json_t *findings)
{
    json_t *entry, *weights = json_object();
    const char *key;
    json_object_foreach(findings, key, entry)
    {
        const struct evidence_finding finding = evidence_read_finding(entry);
        if (finding.weight > json_integer_value(json_object_get(weights, finding.object)))
            json_object_set_new(weights, finding.object, json_integer(finding.weight));
    }
    return weights;
}

/* The conditions of a cluster's resources are below its status, where the scope has no paths. */
static bool is_new_resource(const struct look *look, const char *object)
{
    return find_served(look->now, object).kind == SERVICE_RESOURCE &&
           !find_served(look->trial->before, object).servers;
}

/* A member that returns during the watch gets the commit only afterwards, and so does not count. */
static bool is_on_all_members(const struct look *look, const char *key)
{
    json_t *findings, *members = json_object_get(look->now, "members");
    const char *member;
    json_object_foreach(members, member, findings)
    {
        if (json_object_get(json_object_get(look->trial->before, "members"), member) &&
            !json_is_null(findings) && !json_object_get(findings, key))
            return false;
    }
    return true;
}

/* Whether the commit can have caused a finding. `older` is the same finding before the commit. */
static bool is_new(const struct look *look, struct evidence_finding finding,
                   struct evidence_finding older)
{
    const struct watch_scope *scope = look->trial->scope;
    if (!watch_scope_covers(scope, finding.object) || is_new_resource(look, finding.object))
        return false;
    return older.weight == EVIDENCE_NONE ||
           (finding.weight == EVIDENCE_AWAITED && json_object_get(scope->changed, finding.object));
}

/*
 * Whether an object had not worked yet before the commit, and the commit leaves it alone. Its first
 * checks may end in a fault at any moment. `old` is the greatest weight of its former findings.
 */
static bool was_unproven(const struct look *look, const char *object, json_int_t old)
{
    return (old == EVIDENCE_AWAITED || old == EVIDENCE_PARTIAL) &&
           !json_object_get(look->trial->scope->changed, object) &&
           !find_served(look->trial->before, object).servers;
}

static bool may_restart(const struct look *look, struct evidence_finding finding)
{
    return finding.weight == EVIDENCE_FAULT &&
           find_served(look->now, finding.object).kind == SERVICE_INSTANCE;
}

static void add_member(struct look *look, const char *member, json_t *before, json_t *now)
{
    json_auto_t *old_weights = weigh_objects(before);
    json_auto_t *weights = weigh_objects(now);
    json_t *entry;
    const char *key;
    json_object_foreach(now, key, entry)
    {
        const struct evidence_finding finding = evidence_read_finding(entry);
        const json_int_t old = json_integer_value(json_object_get(old_weights, finding.object));
        if (finding.weight == EVIDENCE_NONE || old >= EVIDENCE_FAULT ||
            was_unproven(look, finding.object, old) ||
            !is_new(look, finding, evidence_read_finding(json_object_get(before, key))) ||
            (finding.weight == EVIDENCE_ADVISORY && !is_on_all_members(look, key)))
            continue;
        AUTO_FREE char *name = path_name(finding.object, true);
        AUTO_FREE char *place = xformat("%s %s", member, key);
        json_t *reason = json_sprintf("%s on %s: %s", name, *member ? member : "this node",
                                      *finding.text ? finding.text : "A result is missing.");
        /* The retry of a start that has failed holds no rollback up. */
        const bool has_failed =
            json_integer_value(json_object_get(weights, finding.object)) == EVIDENCE_FAULT && !old;
        /* The repair of a weighted script passes through the fault state. */
        if (finding.weight > EVIDENCE_AWAITED && old == EVIDENCE_ADVISORY)
            add_answer(look, finding.object, ANSWER_STOPPED, look->trial->scope->effect_ms, reason);
        else if (finding.weight > EVIDENCE_AWAITED)
            add_answer(look, finding.object, ANSWER_STOPPED,
                       may_restart(look, finding) ? find_since(look, place) + RESTART_MS : 0,
                       reason);
        else if (finding.end == END_OF_START && !has_failed)
            add_answer(look, finding.object, ANSWER_STARTING, ENGINE_DECIDES, reason);
        else
            add_answer(look, finding.object, ANSWER_UNKNOWN,
                       finding.end == END_UNKNOWN ? find_since(look, place) + SERVICE_IDLE_MS
                                                  : ENGINE_DECIDES,
                       reason);
    }
}

static void add_members(struct look *look)
{
    json_t *before, *members = json_object_get(look->trial->before, "members");
    const char *key;
    json_object_foreach(members, key, before)
    {
        json_t *now = json_object_get(json_object_get(look->now, "members"), key);
        const char *member = *key ? key : "this node";
        if (json_is_null(before) || json_is_null(now))
            continue;
        if (!now)
            add_answer(look, "", ANSWER_FAILED, 0,
                       json_sprintf("%s has left the ring. If that had another cause, commit "
                                    "again.",
                                    member));
        else if (json_is_object(before) && json_is_object(now))
            add_member(look, key, before, now);
        else
            add_answer(look, "", ANSWER_UNKNOWN, 0,
                       json_sprintf("%s has not reported its faults.", member));
    }
}

/* Who serves. A service that the commit has deleted or stopped is absent from the evidence. */

static void add_services(struct look *look)
{
    json_t *entry, *services = json_object_get(look->now, "services");
    const char *object;
    json_object_foreach(services, object, entry)
    {
        const struct served now = evidence_read_served(entry);
        const struct served before = find_served(look->trial->before, object);
        if (!watch_scope_covers(look->trial->scope, object))
            continue;
        AUTO_FREE char *key = xformat("%d %s", now.servers > 0, object);
        /* One service may wait for another that still stops or starts. */
        if (before.servers && !now.servers && !look->starts)
            add_answer(look, object, ANSWER_STOPPED, find_since(look, key) + now.vacancy_ms,
                       json_sprintf("No node serves %s %s.", service_nouns[now.kind], now.name));
        else if (now.kind == SERVICE_INSTANCE && before.servers == 1 && now.servers > 1)
            add_answer(look, object, ANSWER_STOPPED, find_since(look, key) + REPORT_LAG_MS,
                       json_sprintf("The VRRP instance %s has two masters.", now.name));
    }
}

/* The decision. */

static char *name_unseen(const struct look *look)
{
    json_auto_t *names = json_object();
    for (size_t i = 0; i < look->count; i++) {
        const char *reason = look->services[i].now.reason;
        AUTO_FREE char *clause = xstrndup(reason, strlen(reason) - ends_with(reason, "."));
        json_object_set_new(names, clause, json_true());
    }
    return watch_join_keys(names);
}

static enum decision_step decide(const struct look *look)
{
    struct watch_trial *trial = look->trial;
    const struct decision decision =
        service_evidence_decide(look->services, look->count, look->age_ms);
    const bool waits = decision.step == DECISION_WAIT || look->age_ms < trial->scope->effect_ms;
    for (size_t i = 0; decision.step == DECISION_GO_BACK && i < look->count; i++) {
        if (decision.cause != &look->services[i].now)
            continue;
        trial->object =
            xstrdup(json_string_value(json_array_get(json_array_get(look->labels, i), 0)));
        trial->text = xstrdup(look->services[i].now.reason);
        return DECISION_GO_BACK;
    }
    if (waits && look->age_ms < WATCH_LIMIT_MS)
        return DECISION_WAIT;
    trial->text = look->count || !waits ? name_unseen(look)
                                        : xstrdup("the effect of a setting with a long interval");
    return DECISION_DONE;
}

enum decision_step watch_judge(struct watch_trial *trial, const json_t *now, int64_t age_ms)
{
    struct look look = {trial, now, age_ms, .labels = json_array(), .since = json_object()};
    free(TAKE(trial->object));
    free(TAKE(trial->text));
    add_members(&look);
    add_services(&look);
    const enum decision_step step = decide(&look);
    json_decref(trial->since);
    trial->since = look.since;
    json_decref(look.labels);
    free(look.services);
    return step;
}

/* Repeat the findings of renamed objects under their new paths. A key begins with the path. */
static void follow_renames(const json_t *renamed, json_t *findings)
{
    json_auto_t *copies = json_object();
    json_t *entry;
    const char *key;
    json_object_foreach(findings, key, entry)
    {
        const char *old = evidence_read_finding(entry).object;
        const char *new = json_string_value(json_object_get(renamed, old));
        if (!new || !starts_with(key, old))
            continue;
        AUTO_FREE char *new_key = xformat("%s%s", new, key + strlen(old));
        json_t *copy = json_copy(entry);
        json_array_set_new(copy, 1, json_string(new));
        json_object_set_new(copies, new_key, copy);
    }
    json_object_update(findings, copies);
}

struct watch_trial watch_trial_begin(const struct watch_scope *scope, json_t *before)
{
    json_t *value, *members = json_object_get(before, "members");
    json_t *services = json_object_get(before, "services");
    const char *key;
    json_object_foreach(members, key, value)
    {
        follow_renames(scope->renamed, value);
    }
    json_object_foreach(scope->renamed, key, value)
    {
        json_object_set(services, json_string_value(value), json_object_get(services, key));
    }
    return (struct watch_trial){.scope = scope, .before = before};
}

bool watch_has_recovered(const struct watch_trial *trial, const json_t *now)
{
    json_t *before, *weight, *members = json_object_get(trial->before, "members");
    const char *member, *object;
    json_object_foreach(members, member, before)
    {
        json_auto_t *old = weigh_objects(before);
        json_auto_t *weights =
            weigh_objects(json_object_get(json_object_get(now, "members"), member));
        json_object_foreach(weights, object, weight)
        {
            if (json_is_object(before) && watch_scope_covers(trial->scope, object) &&
                json_integer_value(weight) >
                    MAX(json_integer_value(json_object_get(old, object)), EVIDENCE_AWAITED))
                return false;
        }
    }
    return true;
}

void watch_trial_clear(struct watch_trial *trial)
{
    json_decref(trial->before);
    json_decref(trial->since);
    free(trial->object);
    free(trial->text);
}
