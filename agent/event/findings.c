#include "agent/event/findings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/alarm_list.h"
#include "agent/event/published.h"
#include "agent/event/unobserved.h"
#include "base/array.h"
#include "base/milliseconds.h"

/*
 * The sort weights of the items in the status report; a higher weight comes first. An alarm weighs
 * WEIGHT_ALARM plus its severity. The order puts the likely root cause first: an alarm before a
 * warning without an alarm, and a fault before an unknown state.
 */
enum {
    WEIGHT_HINT,
    WEIGHT_ORDERED,
    WEIGHT_NOTE,
    WEIGHT_PENDING,
    WEIGHT_UNKNOWN,
    WEIGHT_FAULT,
    WEIGHT_ALARM
};

/* A hash table element that maps an active alarm's identity to its finding. */
struct alarm_finding {
    struct hash_link link;
    const struct alarm *alarm;
    size_t finding;
};

/* The working state while findings are being collected. */
struct collector {
    struct findings *findings;
    struct hash_table alarms;
};

enum node_status findings_status(const struct findings *findings)
{
    return findings->count ? findings->list->status : NODE_WELL;
}

/*
 * Whether a condition or alarm concerns a service that clients use. Problems of the agent or of its
 * device group do not. For example, a configuration conflict in the group is critical even though
 * all services are running. The group's list of services is the exception.
 */
static bool is_about_service(const struct findings *findings, const struct finding *finding)
{
    const char *area = findings->areas[finding->area].name;
    if (!strcmp(area, "device-group"))
        return strstr(finding->resource, "/status/service[");
    return strcmp(area, "agent") != 0 && strcmp(area, "group-sync") != 0;
}

bool finding_is_outage(const struct findings *findings, const struct finding *finding)
{
    return finding->status == NODE_CRITICAL && is_about_service(findings, finding);
}

/* Areas: the top-level containers by which the status is grouped. */

/*
 * Return the path whose top-level container a status item is listed under. This is normally the
 * item's resource. A condition about a backend is listed under the backend's own container instead,
 * although its resource is below the agent's container.
 */
static const char *path_of_area(const struct agent *agent, const struct finding *finding,
                                const char *qualifier)
{
    for (size_t i = 0;
         resource_is_within(finding->resource, AGENT_RESOURCE) && i < agent->backend_count; i++) {
        const struct backend_ops *ops = agent->backends[i].ops;
        char path[BACKEND_PATH_SIZE];
        snprintf(path, sizeof(path), BACKEND_PATH, ops->name);
        if (!strcmp(finding->resource, path) || (qualifier && !strcmp(qualifier, ops->name)))
            return *ops->claims ? *ops->claims : *ops->follows;
    }
    return finding->resource;
}

/*
 * Return the index in findings->areas for the top-level container of a path. Add the container to
 * the array if it is new.
 */
static size_t find_area(struct findings *findings, const char *path)
{
    const char *colon = *path == '/' ? strchr(path, ':') : NULL;
    const char *name = colon ? colon + 1 : "agent";
    const size_t length = strcspn(name, "/[");
    for (size_t at = 0; at < findings->area_count; at++)
        if (!strncmp(findings->areas[at].name, name, length) && !findings->areas[at].name[length])
            return at;
    if (findings->area_count < FINDINGS_AREAS)
        snprintf(findings->areas[findings->area_count++].name, sizeof(findings->areas->name),
                 "%.*s", (int)length, name);
    return findings->area_count - 1;
}

static void add(struct findings *findings, struct finding finding, const char *qualifier)
{
    const char *colon = strchr(finding.kind, ':');
    finding.kind = colon ? colon + 1 : finding.kind;
    finding.area = find_area(findings, path_of_area(findings->agent, &finding, qualifier));
    finding.place = findings->count;
    ARRAY_APPEND(findings->list, findings->count, findings->room, finding);
}

/* Alarms. */

static bool is_alarm_of(const void *thing, const void *key)
{
    const struct alarm *alarm = ((const struct alarm_finding *)thing)->alarm;
    const struct condition *condition = key;
    return !strcmp(alarm->type, condition->kind->name) &&
           !strcmp(alarm->resource, condition->resource) &&
           !strcmp(alarm->qualifier, condition->qualifier ? condition->qualifier : "");
}

/*
 * Add an item to the status report for each active alarm.
 * @param index An array with one element for each alarm.
 */
static void add_alarms(struct collector *collector, struct alarm_finding *index)
{
    struct findings *findings = collector->findings;
    for (size_t i = 0; i < findings->alarm_count; i++) {
        const struct alarm *alarm = findings->alarms[i];
        if (alarm->cleared)
            continue;
        index[i] = (struct alarm_finding){.alarm = alarm, .finding = findings->count};
        add(findings,
            (struct finding){.status =
                                 alarm->severity == ALARM_CRITICAL ? NODE_CRITICAL : NODE_WARNING,
                             .weight = WEIGHT_ALARM + alarm->severity,
                             .alarm = true,
                             .resource = alarm->resource,
                             .text = alarm_last(alarm)->text,
                             .kind = alarm->type},
            alarm->qualifier);
        hash_table_add(
            &collector->alarms, &index[i].link,
            alarm_id_hash(&(struct alarm_id){alarm->resource, alarm->type, alarm->qualifier}));
    }
}

/* Conditions. */

/*
 * If a condition has an active alarm, merge the condition into the status item that already exists
 * for the alarm, and return true.
 */
static bool join_alarm(struct collector *collector, const struct condition *condition,
                       bool critical)
{
    const struct condition_kind *kind = condition->kind;
    const struct alarm_id id = {condition->resource, kind->name, condition->qualifier};
    const struct alarm_finding *found =
        kind->alarm
            ? hash_table_find(&collector->alarms, alarm_id_hash(&id), is_alarm_of, condition)
            : NULL;
    if (!found)
        return false;
    struct finding *finding = &collector->findings->list[found->finding];
    finding->state = kind->state;
    finding->since = condition->since;
    finding->nature = kind->nature == CONDITION_UNKNOWN ? CONDITION_UNKNOWN : CONDITION_FAULT;
    if (critical) {
        finding->status = NODE_CRITICAL;
        finding->weight = WEIGHT_ALARM + ALARM_CRITICAL;
    }
    return true;
}

/*
 * Add an item for a condition to the status report.
 * @param waits True if the condition's delay has not expired yet.
 */
static void add_condition(struct collector *collector, const struct condition *condition,
                          bool waits, enum cover cover)
{
    static const unsigned weights[] = {[CONDITION_FAULT] = WEIGHT_FAULT,
                                       [CONDITION_UNKNOWN] = WEIGHT_UNKNOWN,
                                       [CONDITION_ORDERED] = WEIGHT_ORDERED,
                                       [CONDITION_PENDING] = WEIGHT_PENDING,
                                       [CONDITION_HINT] = WEIGHT_HINT};
    const struct condition_kind *kind = condition->kind;
    const bool critical = cover == COVER_NONE && condition_is_critical(condition);
    const bool pending = waits && kind->wait == WAIT_PENDING;
    if (join_alarm(collector, condition, critical) || (waits && kind->wait == WAIT_HIDDEN))
        return;
    struct finding finding = {.nature = pending ? CONDITION_PENDING : kind->nature,
                              .resource = condition->resource,
                              .text = condition->text,
                              .kind = kind->name,
                              .state = kind->state,
                              .since = condition->since};
    finding.weight = weights[finding.nature];
    if (finding.nature == CONDITION_FAULT && cover == COVER_NOTE)
        finding.weight = WEIGHT_NOTE;
    else if (finding.nature == CONDITION_FAULT || finding.nature == CONDITION_UNKNOWN)
        finding.status = critical ? NODE_CRITICAL : NODE_WARNING;
    if (finding.status == NODE_CRITICAL)
        finding.weight = WEIGHT_ALARM + ALARM_CRITICAL;
    add(collector->findings, finding, condition->qualifier);
}

static int compare_scopes(const void *a, const void *b)
{
    const struct scope *left = &(*(const struct published *const *)a)->scope,
                       *right = &(*(const struct published *const *)b)->scope;
    const int order = strcmp(left->path, right->path);
    return order ? order : (left->topic > right->topic) - (left->topic < right->topic);
}

static void add_published(struct collector *collector, const struct published *published)
{
    const struct judgement *judgement = &published->judgement;
    for (size_t i = 0; i < judgement->count; i++) {
        const struct condition *condition = &judgement->conditions[i];
        if (published_find(published, condition) == condition)
            add_condition(collector, condition, collector->findings->now < condition_due(condition),
                          published->covers[i]);
    }
}

static void add_judgement(struct collector *collector, const struct judgement *judgement)
{
    collector->findings->unchecked += judgement->unchecked;
    for (size_t i = 0; i < judgement->count; i++) {
        const struct condition *condition = &judgement->conditions[i];
        add_condition(collector, condition, false,
                      conditions_find_cover(collector->findings->agent, condition));
    }
}

/* Collecting and sorting all findings. */

static int compare_findings(const void *a, const void *b)
{
    const struct finding *left = a, *right = b;
    if (left->weight != right->weight)
        return left->weight > right->weight ? -1 : 1;
    return (left->place > right->place) - (left->place < right->place);
}

static void sum_up(struct findings *findings)
{
    if (findings->count)
        qsort(findings->list, findings->count, sizeof(*findings->list), compare_findings);
    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->list[i];
        struct finding_area *area = &findings->areas[finding->area];
        findings->reason_count += finding->status != NODE_WELL;
        if (finding->status > area->status)
            area->status = finding->status;
    }
}

/*
 * Fetch the inputs of the status report. The backends' on-demand checks run first, so that the
 * alarms that are read afterwards are at least as recent as the results of these checks.
 */
static void gather(struct findings *findings, const struct snapshot *running)
{
    struct agent *agent = findings->agent;
    findings->asked = xcalloc(agent->backend_count, sizeof(*findings->asked));
    for (size_t i = 0; i < agent->backend_count; i++) {
        struct backend *backend = &agent->backends[i];
        findings->asked[i].table = backend->ops->conditions;
        if (backend->ops->judge)
            backend->ops->judge(backend, running, &findings->asked[i]);
    }
    findings->published = conditions_take(agent, &findings->published_count);
    findings->alarms = alarms_take(agent->alarms, &findings->alarm_count, &(int64_t){0});
    findings->now = milliseconds_now();
    qsort(findings->published, findings->published_count, sizeof(struct published *),
          compare_scopes);
    unobserved_find(findings, running);
}

static void list_all(struct findings *findings)
{
    struct collector collector = {.findings = findings};
    struct alarm_finding *index = xcalloc(findings->alarm_count, sizeof(*index));
    add_alarms(&collector, index);
    for (size_t i = 0; i < findings->published_count; i++)
        add_published(&collector, findings->published[i]);
    for (size_t i = 0; i < findings->agent->backend_count; i++)
        add_judgement(&collector, &findings->asked[i]);
    add_judgement(&collector, &findings->own);
    hash_table_clear(&collector.alarms);
    free(index);
    sum_up(findings);
}

struct findings *findings_collect(struct agent *agent, const struct snapshot *running)
{
    struct findings *findings = xcalloc(1, sizeof(*findings));
    findings->agent = agent;
    findings->own.table = &agent_conditions;
    gather(findings, running);
    list_all(findings);
    return findings;
}

void findings_free(struct findings *findings)
{
    if (!findings)
        return;
    for (size_t i = 0; i < findings->agent->backend_count; i++)
        judgement_free(&findings->asked[i]);
    for (size_t i = 0; i < findings->published_count; i++)
        published_unref(findings->published[i]);
    judgement_free(&findings->own);
    alarms_give_back(findings->alarms, findings->alarm_count);
    free(findings->asked);
    free(findings->published);
    free(findings->list);
    free(findings);
}
