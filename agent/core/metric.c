/*
 * Tables of metric values.
 */
#include "agent/core/metric.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/log.h"
#include "base/yang_string.h"

static void add_label(struct metric_table *table, const char *value)
{
    size_t size = strlen(value) + 1;
    if (table->labels_length + size > table->labels_room) {
        table->labels_room = 2 * (table->labels_room + size);
        table->labels = xreallocarray(table->labels, table->labels_room, 1);
    }
    char *label = memcpy(table->labels + table->labels_length, value, size);
    yang_string_mend(label);
    table->labels_length += size;
}

double *metric_table_add(struct metric_table *table, const char *const *labels)
{
    array_grow(&table->values, table->count, &table->room, table->width * sizeof(*table->values));
    for (size_t i = 0; table->source->labels[i]; i++)
        add_label(table, labels[i]);
    double *row = table->values + table->width * table->count++;
    for (size_t i = 0; i < table->width; i++)
        row[i] = METRIC_ABSENT;
    return row;
}

const double metric_bounds[METRIC_BUCKETS] = {0.0005, 0.001, 0.0025, 0.005, 0.01,    0.025,
                                              0.1,    0.25,  1,      5,     INFINITY};

void histogram_note(struct histogram *histogram, double seconds)
{
    size_t bucket = 0;
    while (seconds > metric_bounds[bucket])
        bucket++;
    histogram->counts[bucket]++;
    histogram->sum += seconds;
}

void metric_set_histogram(double *row, const struct histogram *histogram, double median, double p99)
{
    uint64_t count = 0;
    row[0] = median;
    row[1] = p99;
    for (size_t i = 0; i < METRIC_BUCKETS; i++)
        row[2 + i] = metric_whole(count += histogram->counts[i]);
    row[2 + METRIC_BUCKETS] = histogram->sum;
}

void metric_table_read(struct backend *backend, const struct metric_source *source,
                       const struct snapshot *running, struct metric_table *table)
{
    *table = (struct metric_table){.since = table->since, .source = source};
    while (source->metrics[table->width].name)
        table->width++;
    CLEANUP(error_clear) struct error cause = {0};
    if (source->read(backend, running, table, &cause) != DONE) {
        log_warning(AREA_AGENT, "metrics of %s are left out: %s", source->resource,
                    error_message(&cause));
        table->partial = true;
    }
}

void metric_table_free(struct metric_table *table)
{
    free(table->values);
    free(table->labels);
    *table = (struct metric_table){0};
}
