#include "agent/event/verdict.h"

#include <ctype.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/metric.h"
#include "agent/core/state.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/alarm_text.h"
#include "agent/event/suspect.h"
#include "base/path_name.h"
#include "base/yang_string.h"

/* the maximum number of entries in each of the YANG lists "reason" and "note" */
#define LISTED_MOST 200

static const char *const status_names[] = {"well", "warning", "critical"};
static const char *const nature_names[] = {"fault", "unknown", "ordered", "pending", "hint"};

/* The one-line summary of the node's status. */

/* Return the first critical condition or alarm that means an outage of a service, or NULL. */
static const struct finding *find_outage(const struct findings *findings)
{
    for (size_t i = 0; i < findings->count && findings->list[i].status == NODE_CRITICAL; i++)
        if (finding_is_outage(findings, &findings->list[i]))
            return &findings->list[i];
    return NULL;
}

/*
 * Whether a status item is one of the agent's minor alarms, such as mail-failed, or warns of a
 * certificate's end. These alarms do not mean that anything is down.
 */
static bool is_minor(const struct finding *finding)
{
    for (size_t i = 0; i < agent_conditions.count; i++) {
        const struct condition_kind *kind = &agent_conditions.kinds[i];
        const char *colon = strchr(kind->name, ':');
        if (!strcmp(finding->kind, colon ? colon + 1 : kind->name))
            return finding->alarm && kind->severity < ALARM_MAJOR;
    }
    return !strcmp(finding->kind, "server-certificate-expires");
}

/*
 * Choose the condition or alarm to name in the status summary when no service has an outage. Return
 * NULL if there is nothing to report.
 */
static const struct finding *find_first(const struct findings *findings)
{
    for (size_t i = 0; i < findings->reason_count; i++)
        if (findings->list[i].status == NODE_CRITICAL || !is_minor(&findings->list[i]))
            return &findings->list[i];
    return findings->count ? findings->list : NULL;
}

static const char *headline_of(const struct finding *finding, bool outage)
{
    if (outage)
        return "Something does not serve";
    if (finding->status == NODE_CRITICAL)
        return "Critical alarm";
    if (is_minor(finding))
        return "Something needs attention";
    return finding->nature == CONDITION_PENDING   ? "In progress"
           : finding->nature == CONDITION_UNKNOWN ? "Something is unknown"
                                                  : "Something is down";
}

/* A summary that is being written. What does not fit is cut off. */
struct summary {
    char line[VERDICT_SUMMARY_SIZE];
};

static __attribute__((format(printf, 2, 3))) void add_words(struct summary *summary,
                                                            const char *format, ...)
{
    const size_t length = strlen(summary->line);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(summary->line + length, sizeof(summary->line) - length, format, arguments);
    va_end(arguments);
}

/* Append a resource's name and a detail, such as "web (quorum-lost)". */
static void add_named(struct summary *summary, const struct finding *finding, const char *detail)
{
    AUTO_FREE char *name = path_name(finding->resource, false);
    add_words(summary, "%.160s (%.60s)", name, detail);
}

/*
 * Append the operators' active overrides to the summary, as in "; ordered: web (handed over by
 * root)". Only the first override is named, and the words in parentheses are the first clause of
 * its text.
 */
static void add_orders(struct summary *summary, const struct findings *findings)
{
    const char *text = findings->list->text;
    size_t length = 0;
    while (text[length] && !(strchr(".:;", text[length]) && (unsigned char)text[length + 1] <= ' '))
        length++;
    char detail[64];
    snprintf(detail, sizeof(detail), "%.*s", (int)length, text);
    *detail = (char)tolower((unsigned char)*detail);
    add_words(summary, "; ordered: ");
    add_named(summary, findings->list, detail);
    size_t more = 0;
    for (size_t i = 1; i < findings->count; i++)
        more += findings->list[i].nature == CONDITION_ORDERED;
    if (more)
        add_words(summary, " and %zu more", more);
}

/* Count the other objects of an outage's area that have an outage, too. */
static size_t count_further_outages(const struct findings *findings, const struct finding *first)
{
    json_auto_t *resources = json_object();
    for (const struct finding *at = first;
         at < findings->list + findings->count && at->status == NODE_CRITICAL; at++)
        if (at->area == first->area && finding_is_outage(findings, at) &&
            strcmp(at->resource, first->resource) != 0)
            json_object_set_new_nocheck(resources, at->resource, json_true());
    return json_object_size(resources);
}

static struct summary write_summary(const struct findings *findings)
{
    const struct finding *outage = find_outage(findings);
    const struct finding *first = outage ? outage : find_first(findings);
    struct summary summary = {""};
    if (first && (first->status != NODE_WELL || first->nature == CONDITION_PENDING)) {
        add_words(&summary, "%s: ", headline_of(first, outage));
        add_named(&summary, first, first->nature == CONDITION_PENDING ? first->state : first->kind);
        const size_t more = outage ? count_further_outages(findings, outage) : 0;
        if (more)
            add_words(&summary, " and %zu more", more);
    } else {
        add_words(&summary, "All is well");
        if (findings->unchecked)
            add_words(&summary, " as far as is known: %zu real %s unchecked", findings->unchecked,
                      findings->unchecked == 1 ? "server is" : "servers are");
        if (first && first->nature == CONDITION_FAULT) {
            add_words(&summary, "; a fault in maintenance: ");
            add_named(&summary, first, first->kind);
        } else if (first && first->nature == CONDITION_ORDERED) {
            add_orders(&summary, findings);
        }
    }
    yang_string_mend(summary.line);
    return summary;
}

const char *verdict_status_name(enum node_status status)
{
    return status_names[status];
}

void verdict_read(struct agent *agent, struct verdict *verdict)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    struct findings *findings = findings_collect(agent, running);
    suspect_review(agent->suspect, findings);
    verdict->status = findings_status(findings);
    memcpy(verdict->summary, write_summary(findings).line, sizeof(verdict->summary));
    findings_free(findings);
}

/* The YANG lists of conditions and alarms. */

/* Add `count` elements of findings->list, starting at index `first`, as entries of a YANG list. */
static void add_rows(struct lyd_node *top, const char *list, const struct findings *findings,
                     size_t first, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const struct finding *finding = &findings->list[first + i];
        char rank[24], text[ALARM_TEXT_MAX * 2];
        snprintf(rank, sizeof(rank), "%zu", i + 1);
        snprintf(text, sizeof(text), "%s", finding->text);
        alarm_text_clean(text);
        struct lyd_node *row = state_add_row(top, list, rank, NULL);
        state_add(row, "status", status_names[finding->status]);
        state_add(row, "area", findings->areas[finding->area].name);
        state_add(row, "resource", finding->resource);
        state_add(row, "kind", finding->kind);
        state_add(row, "text", text);
        state_add_flag(row, "is-alarm", finding->alarm);
        state_add(row, "nature", nature_names[finding->nature]);
        state_add(row, "state", finding->state);
    }
}

static size_t listed(size_t count)
{
    return count < LISTED_MOST ? count : LISTED_MOST;
}

/* If an outage has closely followed the last commit, name the commit and the way back. */
static void add_suspect(struct lyd_node *top, const struct findings *findings)
{
    const uint64_t revision = suspect_review(findings->agent->suspect, findings);
    if (!revision)
        return;
    AUTO_FREE char *text = xformat("An outage began soon after revision %" PRIu64
                                   ". To undo that commit, run 'noria rollback %" PRIu64
                                   "; noria commit' on this node.",
                                   revision, revision - 1);
    state_add(top, "suspect-commit", text);
}

static void add_status(struct lyd_node *top, const struct findings *findings)
{
    const size_t notes = findings->count - findings->reason_count;
    state_add(top, "status", status_names[findings_status(findings)]);
    state_add(top, "summary", write_summary(findings).line);
    add_suspect(top, findings);
    state_add_number(top, "number-of-reasons", findings->reason_count);
    state_add_number(top, "number-of-notes", notes);
    for (size_t i = 0; i < findings->area_count; i++) {
        const struct finding_area *area = &findings->areas[i];
        if (area->status != NODE_WELL)
            state_add(state_add_row(top, "area", area->name, NULL), "status",
                      status_names[area->status]);
    }
    add_rows(top, "reason", findings, 0, listed(findings->reason_count));
    add_rows(top, "note", findings, findings->reason_count, listed(notes));
}

void verdict_add_state(struct agent *agent, const struct snapshot *running,
                       struct lyd_node *node_status, struct lyd_node *conditions)
{
    struct findings *findings = findings_collect(agent, running);
    if (node_status)
        add_status(node_status, findings);
    if (conditions) {
        state_add_number(conditions, "number-of-conditions", findings->count);
        add_rows(conditions, "condition", findings, 0, findings->count);
    }
    findings_free(findings);
}

/* The metric. */

static enum outcome read_verdict(struct backend *backend, const struct snapshot *running,
                                 struct metric_table *table, struct error *err)
{
    struct findings *findings = findings_collect(backend->agent, running);
    double *row = metric_table_add(table, NULL);
    row[0] = metric_whole(findings_status(findings));
    row[1] = metric_whole(findings->reason_count);
    findings_free(findings);
    return DONE;
}

static const struct metric status_metrics[] = {
    {"status", NULL, METRIC_GAUGE, "How the node is: 0 well, 1 warning, 2 critical.", false},
    {"reasons", NULL, METRIC_GAUGE, "Reasons why the node is not well.", false},
    {0},
};

const struct metric_source node_status_source = {
    .resource = "verdict",
    .labels = (const char *const[]){NULL},
    .metrics = status_metrics,
    .costly = true,
    .read = read_verdict,
};
