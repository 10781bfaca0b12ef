/*
 * Builds the operational state's list of metrics, each with its values.
 *
 * If a filter names one metric, only that metric's source is read. Costly sources are read only for
 * clients that ask for the metrics explicitly, not for those that ask for all state.
 */
#include "agent/metrics/state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/metrics/sources.h"

#define NAME_SIZE 128

/* The context of one read of the metrics. */
struct reading {
    const struct state_request *request;
    const struct entry_choice *choice;
    struct lyd_node *node;
};

static const char *name_of(const struct metric_source *source, const struct metric *metric,
                           char name[NAME_SIZE])
{
    snprintf(name, NAME_SIZE, "%s-%s", source->resource, metric->name);
    return name;
}

static bool is_wanted(const struct reading *reading, const char *name)
{
    char within[NAME_SIZE + sizeof("metric[name='']")];
    snprintf(within, sizeof(within), "metric[name='%s']", name);
    return !reading->choice->within || !strcmp(reading->choice->within, within);
}

static void add_values(const struct metric_table *table, size_t column, struct lyd_node *node)
{
    const char *label = table->labels;
    CLEANUP(text_free) struct text resource = {0};
    for (size_t i = 0; i < table->count; i++) {
        double value = table->values[i * table->width + column];
        char text[40];
        label = metric_resource_name(&resource, table->source, label);
        if (isnan(value))
            continue;
        snprintf(text, sizeof(text), "%.*f", metric_is_whole(value) ? 0 : 6, value);
        state_add(state_add_row(node, "sample", text_string(&resource), NULL), "number", text);
    }
}

static void add_metric(const struct reading *reading, const struct metric_table *table,
                       size_t column)
{
    const struct metric_source *source = table->source;
    const struct metric *metric = &source->metrics[column];
    char name[NAME_SIZE];
    if (!metric_is_common(source, metric) || !is_wanted(reading, name_of(source, metric, name)))
        return;
    struct lyd_node *node = state_add_row(reading->node, "metric", name, NULL);
    state_add(node, "kind", metric->kind == METRIC_COUNTER ? "counter" : "gauge");
    state_add(node, "unit", metric->unit);
    state_add(node, "description", metric->description);
    add_values(table, column, node);
}

static enum outcome add_source(struct backend *backend, const struct metric_source *source,
                               void *arg)
{
    const struct reading *reading = arg;
    CLEANUP(metric_table_free) struct metric_table table = {.source = source};
    bool wanted = false;
    for (; source->metrics[table.width].name; table.width++) {
        char name[NAME_SIZE];
        wanted |= metric_is_common(source, &source->metrics[table.width]) &&
                  is_wanted(reading, name_of(source, &source->metrics[table.width], name));
    }
    if (wanted && (!source->costly || reading->choice->named))
        metric_table_read(backend, source, reading->request->running, &table);
    for (size_t i = 0; wanted && i < table.width; i++)
        add_metric(reading, &table, i);
    return DONE;
}

enum outcome metrics_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err)
{
    for (size_t i = 0; i < request->count; i++) {
        struct reading reading = {
            .request = request,
            .choice = &request->choices[request->entries[i]->unit->rank],
            .node = request->nodes[i],
        };
        if (!request->entries[i]->unit->list)
            metric_sources_each(backend->agent, add_source, &reading);
    }
    return DONE;
}

bool metrics_are_readable(struct agent *agent, const struct access *access)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    const struct lyd_node *top = lookup_container(agent->schema, running, "/noria-metrics:metrics");
    return top && access_reads(access, top);
}
