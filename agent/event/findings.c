#include "agent/event/findings.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/operational.h"
#include "agent/event/alarm_list.h"
#include "base/yang_string.h"

#define BACKEND_PATH "/noria-agent:agent/backend[name='%s']"
#define BACKEND_PATH_SIZE 128

static enum node_status status_of(enum alarm_severity weight)
{
    return weight == ALARM_CRITICAL ? NODE_CRITICAL : NODE_WARNING;
}

enum node_status finding_status(const struct finding *finding)
{
    return status_of(finding->weight);
}

enum node_status findings_status(const struct findings *findings)
{
    return findings->count ? finding_status(findings->list) : NODE_WELL;
}

/* The list. */

/* Note a status for the top-level container of a path. @return The place of its area. */
static size_t note_area(struct findings *findings, const char *path, enum node_status status)
{
    char name[sizeof(findings->areas->name)];
    if (sscanf(path, "/%*[^:]:%47[a-z0-9-]", name) != 1)
        snprintf(name, sizeof(name), "agent");
    size_t at = 0;
    while (at < findings->area_count && strcmp(findings->areas[at].name, name) != 0)
        at++;
    if (at == FINDINGS_AREAS)
        at--;
    else if (at == findings->area_count)
        memcpy(findings->areas[findings->area_count++].name, name, sizeof(name));
    if (status > findings->areas[at].status)
        findings->areas[at].status = status;
    return at;
}

static void free_finding(struct finding *finding)
{
    free(finding->resource);
    free(finding->text);
}

/*
 * Count a reason, and keep it if it is among the heaviest.
 * @param finding Its texts are copied.
 * @param area A path in its area.
 */
static void keep(struct findings *findings, struct finding finding, const char *area)
{
    size_t at = findings->count;
    findings->total++;
    finding.area = note_area(findings, area, finding_status(&finding));
    while (at && findings->list[at - 1].weight < finding.weight)
        at--;
    if (at == FINDINGS_MOST)
        return;
    finding.resource = strdup(finding.resource);
    finding.text = strdup(finding.text);
    if (!finding.resource || !finding.text) {
        free_finding(&finding);
        findings->failed = true;
        return;
    }
    yang_string_mend(finding.text);
    if (findings->count == FINDINGS_MOST)
        free_finding(&findings->list[--findings->count]);
    memmove(&findings->list[at + 1], &findings->list[at], (findings->count - at) * sizeof(finding));
    findings->list[at] = finding;
    findings->count++;
}

/* Alarms. */

/* The path of the container that a backend is for. */
static const char *area_of_backend(const struct backend_ops *ops)
{
    return ops->claims && *ops->claims ? *ops->claims : ops->follows ? *ops->follows : "";
}

/* The alarms of a backend belong to the area of its engine, though their resource is the agent. */
static const char *area_of_alarm(const struct agent *agent, const struct alarm *alarm)
{
    const bool down = !strcmp(alarm->type, "backend-down");
    if (!down && strcmp(alarm->type, "rollback-failed") != 0)
        return alarm->resource;
    for (size_t i = 0; i < agent->backend_count; i++) {
        const struct backend_ops *ops = agent->backends[i].ops;
        char path[BACKEND_PATH_SIZE];
        snprintf(path, sizeof(path), BACKEND_PATH, ops->name);
        if (down ? !strcmp(alarm->resource, path) : !strcmp(alarm->qualifier, ops->name))
            return area_of_backend(ops);
    }
    return alarm->resource;
}

static void add_alarms(struct findings *findings)
{
    struct alarm **alarms = findings->alarms;
    for (size_t i = 0; i < findings->alarm_count; i++) {
        struct alarm *alarm = alarms[i];
        if (alarm->cleared)
            continue;
        alarms[i] = alarms[findings->active_count];
        alarms[findings->active_count++] = alarm;
        const char *colon = strchr(alarm->type, ':');
        keep(findings,
             (struct finding){.weight = alarm->severity,
                              .alarm = true,
                              .resource = alarm->resource,
                              .text = alarm_last(alarm)->text,
                              .kind = colon ? colon + 1 : alarm->type},
             area_of_alarm(findings->agent, alarm));
    }
}

static int compare_alarms(const void *a, const void *b)
{
    return strcmp((*(struct alarm *const *)a)->resource, (*(struct alarm *const *)b)->resource);
}

/* Whether an alarm of a resource, or of a part of it, gives that status or a worse one. */
static bool has_alarm(struct findings *findings, const char *resource, enum node_status status)
{
    struct alarm **alarms = findings->alarms;
    size_t low = 0, high = findings->active_count, length = strlen(resource);
    if (!findings->sorted && high)
        qsort(alarms, high, sizeof(*alarms), compare_alarms);
    findings->sorted = true;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (strcmp(alarms[middle]->resource, resource) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    for (; low < findings->active_count && !strncmp(alarms[low]->resource, resource, length); low++)
        if (status_of(alarms[low]->severity) >= status)
            return true;
    return false;
}

/* Backends. */

/* A warning without an alarm weighs least: an alarm is more likely to name the cause. */
static void add_finding(struct findings *findings, enum node_status status, struct finding finding,
                        const char *area)
{
    finding.weight = status == NODE_CRITICAL ? ALARM_CRITICAL : ALARM_INDETERMINATE;
    if (!has_alarm(findings, finding.resource, status))
        keep(findings, finding, area);
}

void findings_add(struct findings *findings, enum node_status status, const struct lyd_node *node,
                  const char *kind, const char *format, ...)
{
    struct finding finding = {.kind = kind, .resource = lyd_path(node, LYD_PATH_STD, NULL, 0)};
    va_list arguments;
    va_start(arguments, format);
    if (vasprintf(&finding.text, format, arguments) < 0)
        finding.text = NULL;
    va_end(arguments);
    if (finding.resource && finding.text)
        add_finding(findings, status, finding, finding.resource);
    else
        findings->failed = true;
    free_finding(&finding);
}

void findings_judge(struct findings *findings, const char *path,
                    void (*judge)(struct findings *findings, const struct lyd_node *node))
{
    const struct schema *schema = findings->agent->schema;
    const struct unit *unit = schema_unit_find(schema, path);
    struct entry_choice *choices = calloc(schema->unit_count, sizeof(*choices));
    struct operational state = {0};
    struct error err = {0};
    if (choices && unit)
        choices[unit->rank].wanted = choices[unit->rank].all = true;
    if (!choices || operational_read(findings->agent, choices, &state, &err) != DONE)
        findings->failed = true;
    for (size_t i = 0; i < state.count; i++)
        judge(findings, state.nodes[i]);
    operational_free(&state);
    error_clear(&err);
    free(choices);
}

/* A backend that has not reported yet has no alarm. */
static void add_backend(struct findings *findings, struct backend *backend)
{
    char path[BACKEND_PATH_SIZE], text[512];
    uv_mutex_lock(&backend->lock);
    const bool up = backend->up;
    snprintf(text, sizeof(text), "%s", backend->reason ? backend->reason : "It is starting.");
    uv_mutex_unlock(&backend->lock);
    snprintf(path, sizeof(path), BACKEND_PATH, backend->ops->name);
    if (!up)
        add_finding(findings, NODE_WARNING,
                    (struct finding){.resource = path, .text = text, .kind = "backend-down"},
                    area_of_backend(backend->ops));
}

struct findings *findings_collect(struct agent *agent, const struct snapshot *running)
{
    struct findings *findings = calloc(1, sizeof(*findings));
    int64_t changed;
    if (!findings)
        return NULL;
    findings->agent = agent;
    findings->alarms = alarms_take(agent->alarms, &findings->alarm_count, &changed);
    if (!findings->alarms) {
        free(findings);
        return NULL;
    }
    add_alarms(findings);
    for (size_t i = 0; i < agent->backend_count; i++) {
        struct backend *backend = &agent->backends[i];
        add_backend(findings, backend);
        if (backend->ops->findings)
            backend->ops->findings(backend, running, findings);
    }
    if (!findings->failed)
        return findings;
    findings_free(findings);
    return NULL;
}

void findings_free(struct findings *findings)
{
    if (!findings)
        return;
    for (size_t i = 0; i < findings->count; i++)
        free_finding(&findings->list[i]);
    alarms_give_back(findings->alarms, findings->alarm_count);
    free(findings);
}
