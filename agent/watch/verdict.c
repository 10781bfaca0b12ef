#include "agent/watch/verdict.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/path_name.h"
#include "base/string_match.h"

/* The reports of two members both name a master for a moment while the role moves. */
#define REPORT_LAG_MS 1000

/* An instance that keepalived restarts passes through the fault state for some milliseconds. */
#define RESTART_MS 300

/* One look at the evidence. */
struct look {
    struct watch_trial *trial;
    const struct evidence *now;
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
                 {.now = {state, WHOLE_SERVICE, deadline, json_string_value(reason)}});
    look->starts |= state == ANSWER_STARTING;
}

/* Return the path that an object had before the commit. */
static const char *find_former(const struct watch_trial *trial, const char *object)
{
    const char *former = json_string_value(json_object_get(trial->former, object));
    return former ? former : object;
}

static struct served find_served_before(const struct watch_trial *trial, const char *object)
{
    return evidence_find_served(trial->before, find_former(trial, object));
}

/* The findings of each member. */

static const struct reporter *find_member(const struct evidence *evidence, const char *name)
{
    for (size_t i = 0; i < evidence->reports.count; i++)
        if (!strcmp(evidence->reports.members[i].name, name))
            return &evidence->reports.members[i];
    return NULL;
}

static bool tells_findings(const struct reporter *member)
{
    return member && member->report && member->report->watch.has_findings &&
           member->report->duty != DUTY_MAINTENANCE;
}

/* The findings of one object on one member. */
struct findings_of {
    const struct reported_finding *first, *end;
};

static int compare_object(const void *object, const void *finding)
{
    return strcmp(object, ((const struct reported_finding *)finding)->finding.object);
}

static struct findings_of find_findings(const struct reporter *member, const char *object)
{
    if (!tells_findings(member) || !member->report->watch.finding_count)
        return (struct findings_of){0};
    const struct reported_finding *all = member->report->watch.findings;
    const size_t count = member->report->watch.finding_count;
    const size_t first = array_lower_bound(object, all, count, sizeof(*all), compare_object);
    size_t end = first;
    while (end < count && !compare_object(object, &all[end]))
        end++;
    return (struct findings_of){all + first, all + end};
}

/* Return the greatest weight of an object's findings. EVIDENCE_PENDING also stands for none. */
static enum evidence_weight weigh(struct findings_of findings)
{
    enum evidence_weight weight = EVIDENCE_PENDING;
    for (const struct reported_finding *at = findings.first; at != findings.end; at++)
        weight = MAX(weight, at->finding.weight);
    return weight;
}

/* Whether an object has a finding like one of another member, or of its former name. */
static bool has_same(struct findings_of findings, const struct reported_finding *like)
{
    const char *cause = after_prefix(like->key, like->finding.object);
    for (const struct reported_finding *at = findings.first; at != findings.end; at++)
        if (same_string(after_prefix(at->key, at->finding.object), cause))
            return true;
    return false;
}

/* The conditions of a cluster's resources are below its status, where the scope has no paths. */
static bool is_new_resource(const struct look *look, const char *object)
{
    return evidence_find_served(look->now, object).kind == SERVICE_RESOURCE &&
           !find_served_before(look->trial, object).servers;
}

/* A member that returns during the watch gets the commit only afterwards, and so does not count. */
static bool is_on_all_members(const struct look *look, const struct reported_finding *found)
{
    for (size_t i = 0; i < look->now->reports.count; i++) {
        const struct reporter *member = &look->now->reports.members[i];
        if (find_member(look->trial->before, member->name) &&
            report_duty(member->report) != DUTY_MAINTENANCE &&
            !has_same(find_findings(member, found->finding.object), found))
            return false;
    }
    return true;
}

/* Whether the commit can have caused a finding. `is_older` says that it was there before. */
static bool is_new(const struct look *look, struct evidence_finding finding, bool is_older)
{
    const struct watch_scope *scope = look->trial->scope;
    if (!watch_scope_covers(scope, finding.object) || is_new_resource(look, finding.object))
        return false;
    return !is_older ||
           (finding.weight == EVIDENCE_AWAITED && json_object_get(scope->changed, finding.object));
}

/*
 * Whether an object had not worked yet before the commit, and the commit leaves it alone. Its first
 * checks may end in a fault at any moment. `old` is the greatest weight of its former findings.
 */
static bool was_unproven(const struct look *look, const char *object, enum evidence_weight old)
{
    return (old == EVIDENCE_AWAITED || old == EVIDENCE_PARTIAL) &&
           !json_object_get(look->trial->scope->changed, object) &&
           !find_served_before(look->trial, object).servers;
}

static bool may_restart(const struct look *look, struct evidence_finding finding)
{
    return finding.weight == EVIDENCE_FAULT &&
           evidence_find_served(look->now, finding.object).kind == SERVICE_INSTANCE;
}

/* The cluster manager orders its starts, so no other start can cure a resource that has failed. */
static bool is_final(const struct reported_finding *found)
{
    return found->finding.weight == EVIDENCE_FAULT && strstr(found->key, "cluster-resource-failed");
}

static void add_member(struct look *look, const struct reporter *before, const struct reporter *now)
{
    const char *member = *now->name ? now->name : "this node";
    for (size_t i = 0; i < now->report->watch.finding_count; i++) {
        const struct reported_finding *found = &now->report->watch.findings[i];
        const struct evidence_finding finding = found->finding;
        struct findings_of older = find_findings(before, find_former(look->trial, finding.object));
        if (older.first == older.end)
            older = find_findings(before, finding.object);
        const enum evidence_weight old = weigh(older);
        if (old >= EVIDENCE_FAULT || was_unproven(look, finding.object, old) ||
            !is_new(look, finding, has_same(older, found)) ||
            (finding.weight == EVIDENCE_ADVISORY && !is_on_all_members(look, found)))
            continue;
        AUTO_FREE char *name = path_name(finding.object, true);
        AUTO_FREE char *place = xformat("%s %s", member, found->key);
        json_t *reason = json_sprintf("%s on %s: %s", name, member,
                                      *finding.text ? finding.text : "A result is missing.");
        /* The retry of a start that has failed holds no rollback up. */
        const bool has_failed =
            weigh(find_findings(now, finding.object)) == EVIDENCE_FAULT && old == EVIDENCE_PENDING;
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
        if (is_final(found))
            look->services[look->count - 1].now.faults = VACANT_SERVICE;
    }
}

static void add_members(struct look *look)
{
    for (size_t i = 0; i < look->trial->before->reports.count; i++) {
        const struct reporter *before = &look->trial->before->reports.members[i];
        const struct reporter *now = find_member(look->now, before->name);
        const char *member = *before->name ? before->name : "this node";
        if (report_duty(before->report) == DUTY_MAINTENANCE ||
            (now && report_duty(now->report) == DUTY_MAINTENANCE))
            continue;
        if (!now)
            add_answer(look, "", ANSWER_FAILED, 0,
                       json_sprintf("%s has left the ring. If that had another cause, commit "
                                    "again.",
                                    member));
        else if (tells_findings(before) && tells_findings(now))
            add_member(look, before, now);
        else
            add_answer(look, "", ANSWER_UNKNOWN, 0,
                       json_sprintf("%s has not reported its faults.", member));
    }
}

/* Who serves. A service that the commit has deleted or stopped is absent from the evidence. */

static void add_services(struct look *look)
{
    for (size_t i = 0; i < look->now->service_count; i++) {
        const struct served now = look->now->services[i];
        const char *object = now.object;
        const struct served before = find_served_before(look->trial, object);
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

enum decision_step watch_judge(struct watch_trial *trial, const struct evidence *now,
                               int64_t age_ms)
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

struct watch_trial watch_trial_begin(const struct watch_scope *scope, struct evidence *before)
{
    json_t *new, *former = json_object();
    const char *old;
    json_object_foreach(scope->renamed, old, new)
    {
        json_object_set_new(former, json_string_value(new), json_string(old));
    }
    return (struct watch_trial){.scope = scope, .before = before, .former = former};
}

bool watch_has_recovered(const struct watch_trial *trial, const struct evidence *now)
{
    for (const struct reporter *member = now->reports.members;
         member < now->reports.members + now->reports.count; member++) {
        const struct reporter *before = find_member(trial->before, member->name);
        if (!tells_findings(before) || !tells_findings(member))
            continue;
        for (size_t i = 0; i < member->report->watch.finding_count; i++) {
            const struct evidence_finding finding = member->report->watch.findings[i].finding;
            if (watch_scope_covers(trial->scope, finding.object) &&
                finding.weight >
                    MAX(weigh(find_findings(before, finding.object)), EVIDENCE_AWAITED))
                return false;
        }
    }
    return true;
}

void watch_trial_clear(struct watch_trial *trial)
{
    evidence_free(&trial->before);
    json_decref(trial->former);
    json_decref(trial->since);
    free(trial->object);
    free(trial->text);
}
