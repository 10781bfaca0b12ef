#include "agent/event/verdict.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/metric.h"
#include "agent/core/state_writer.h"
#include "agent/event/findings.h"
#include "base/path_name.h"
#include "base/yang_string.h"

#define SUMMARY_SIZE 256 /* what an SnmpAdminString holds, and the ending zero */

static const char *const status_names[] = {"well", "warning", "critical"};
static const char *const headlines[] = {"All is well", "Something is down",
                                        "Something does not serve"};

/* The agent and its group serve no clients: a conflict is critical while all services run. */
static bool is_about_service(const struct findings *findings, const struct finding *finding)
{
    const char *area = findings->areas[finding->area].name;
    return strcmp(area, "agent") != 0 && strcmp(area, "device-group") != 0 &&
           strcmp(area, "group-sync") != 0;
}

/* The first reason that says that something does not serve, or NULL. */
static const struct finding *find_outage(const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (finding_status(&findings->list[i]) == NODE_CRITICAL &&
            is_about_service(findings, &findings->list[i]))
            return &findings->list[i];
    return NULL;
}

/* A drain is planned work, and no fault. */
static bool is_only_drained(const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (strcmp(findings->list[i].kind, "drained") != 0)
            return false;
    return findings->count;
}

static void add_summary(struct state_writer *writer, struct lyd_node *top,
                        const struct findings *findings)
{
    const enum node_status status = findings_status(findings);
    const struct finding *outage = find_outage(findings);
    const struct finding *first = outage ? outage : findings->count ? findings->list : NULL;
    const char *headline = status == NODE_CRITICAL && !outage ? "Critical alarm"
                           : is_only_drained(findings)        ? "Drained by an order"
                                                              : headlines[status];
    char summary[SUMMARY_SIZE], *name = first ? path_name(first->resource, false) : NULL;
    if (first)
        snprintf(summary, sizeof(summary), "%s: %.160s (%.60s)", headline, name ? name : "",
                 first->kind);
    else if (findings->unchecked)
        snprintf(summary, sizeof(summary), "%s as far as is known: %zu real %s unchecked", headline,
                 findings->unchecked, findings->unchecked == 1 ? "server is" : "servers are");
    else
        snprintf(summary, sizeof(summary), "%s", headline);
    yang_string_mend(summary);
    state_write(writer, top, "summary", summary);
    free(name);
}

static void add_reason(struct state_writer *writer, struct lyd_node *top,
                       const struct findings *findings, size_t place)
{
    const struct finding *finding = &findings->list[place];
    char rank[24];
    snprintf(rank, sizeof(rank), "%zu", place + 1);
    struct lyd_node *row = state_write_row(writer, top, "reason", rank, NULL);
    state_write(writer, row, "status", status_names[finding_status(finding)]);
    state_write(writer, row, "area", findings->areas[finding->area].name);
    state_write(writer, row, "resource", finding->resource);
    state_write(writer, row, "kind", finding->kind);
    state_write(writer, row, "text", finding->text);
    state_write_flag(writer, row, "is-alarm", finding->alarm);
}

enum outcome verdict_add_state(struct agent *agent, const struct snapshot *running,
                               struct lyd_node *top, struct error *err)
{
    struct state_writer writer = {.err = err};
    struct findings *findings = findings_collect(agent, running);
    if (!findings)
        return fail_memory(err);
    state_write(&writer, top, "status", status_names[findings_status(findings)]);
    add_summary(&writer, top, findings);
    state_write_number(&writer, top, "number-of-reasons", findings->total);
    for (size_t i = 0; i < findings->area_count; i++) {
        const struct finding_area *area = &findings->areas[i];
        state_write(&writer, state_write_row(&writer, top, "area", area->name, NULL), "status",
                    status_names[area->status]);
    }
    for (size_t i = 0; i < findings->count; i++)
        add_reason(&writer, top, findings, i);
    findings_free(findings);
    return writer.outcome;
}

static enum outcome read_verdict(struct backend *backend, const struct snapshot *running,
                                 struct metric_table *table, struct error *err)
{
    struct findings *findings = findings_collect(backend->agent, running);
    if (!findings)
        return fail_memory(err);
    double *row = metric_table_add(table, NULL);
    if (row) {
        row[0] = metric_whole(findings_status(findings));
        row[1] = metric_whole(findings->total);
    }
    findings_free(findings);
    return DONE;
}

static const struct metric verdict_metrics[] = {
    {"status", NULL, METRIC_GAUGE, "How the node is: 0 well, 1 warning, 2 critical.", false},
    {"reasons", NULL, METRIC_GAUGE, "Reasons why the node is not well.", false},
    {0},
};

const struct metric_source verdict_source = {
    .resource = "verdict",
    .labels = (const char *const[]){NULL},
    .metrics = verdict_metrics,
    .costly = true,
    .read = read_verdict,
};
