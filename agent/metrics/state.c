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

#include "agent/metrics/sources.h"

#define NAME_SIZE 128

/* The context of one read of the metrics. */
struct reading {
    const struct state_request *request;
    const struct entry_choice *choice;
    struct lyd_node *node;
    struct error *err;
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

static const char *value_text(double value, char text[40])
{
    snprintf(text, 40, "%.*f", metric_is_whole(value) ? 0 : 6, value);
    return text;
}

static enum outcome add_values(const struct metric_table *table, size_t column,
                               struct lyd_node *node, struct error *err)
{
    const char *label = table->labels;
    struct text resource = {0};
    enum outcome outcome = DONE;
    for (size_t i = 0; i < table->count && outcome == DONE; i++) {
        double value = table->values[i * table->width + column];
        struct lyd_node *row;
        char text[40];
        label = metric_resource_name(&resource, table->source, label);
        if (isnan(value))
            continue;
        if (resource.failed ||
            lyd_new_list(node, NULL, "sample", 0, &row, resource.length ? resource.data : ""))
            outcome = fail_memory(err);
        else
            outcome = state_add(row, "number", value_text(value, text), err);
    }
    text_free(&resource);
    return outcome;
}

static enum outcome add_metric(const struct reading *reading, const struct metric_table *table,
                               size_t column)
{
    const struct metric_source *source = table->source;
    const struct metric *metric = &source->metrics[column];
    char name[NAME_SIZE];
    struct lyd_node *node;
    if (!metric_is_common(source, metric) || !is_wanted(reading, name_of(source, metric, name)))
        return DONE;
    if (lyd_new_list(reading->node, NULL, "metric", 0, &node, name))
        return fail_memory(reading->err);
    enum outcome outcome =
        state_add(node, "kind", metric->kind == METRIC_COUNTER ? "counter" : "gauge", reading->err);
    if (outcome == DONE && metric->unit)
        outcome = state_add(node, "unit", metric->unit, reading->err);
    if (outcome == DONE)
        outcome = state_add(node, "description", metric->description, reading->err);
    return outcome == DONE ? add_values(table, column, node, reading->err) : outcome;
}

static enum outcome add_source(struct backend *backend, const struct metric_source *source,
                               void *arg)
{
    const struct reading *reading = arg;
    struct metric_table table = {.source = source};
    enum outcome outcome = DONE;
    bool wanted = false;
    for (; source->metrics[table.width].name; table.width++) {
        char name[NAME_SIZE];
        wanted |= metric_is_common(source, &source->metrics[table.width]) &&
                  is_wanted(reading, name_of(source, &source->metrics[table.width], name));
    }
    if (wanted && (!source->costly || reading->choice->named))
        outcome =
            metric_table_read(backend, source, reading->request->running, &table, reading->err);
    for (size_t i = 0; wanted && outcome == DONE && i < table.width; i++)
        outcome = add_metric(reading, &table, i);
    metric_table_free(&table);
    return outcome;
}

enum outcome metrics_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        struct reading reading = {
            .request = request,
            .choice = &request->choices[request->entries[i]->unit->rank],
            .node = request->nodes[i],
            .err = err,
        };
        if (!request->entries[i]->unit->list)
            outcome = metric_sources_each(backend->agent, add_source, &reading);
    }
    return outcome;
}
