/*
 * Writes OpenMetrics 1.0 and Prometheus' text format.
 *
 * All values of one metric must be adjacent, so a source's rows are traversed once for each of its
 * metrics. A histogram counts as one metric. The resources' labels were already rendered when the
 * sample was taken, or earlier.
 */
#include "agent/metrics/openmetrics.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/metrics/names.h"
#include "agent/metrics/number.h"
#include "agent/metrics/sampler.h"

struct collection {
    struct sample *sample;
};

enum outcome collection_new(struct agent *agent, struct collection **made, struct error *err)
{
    struct sample *sample = sampler_last(agent->sampler);
    if (!sample)
        return fail(err, TAG_OPERATION_FAILED, NULL, "The first sampling has not ended yet.");
    struct collection *collection = calloc(1, sizeof(*collection));
    if (!collection) {
        sample_unref(sample);
        return fail_memory(err);
    }
    collection->sample = sample;
    *made = collection;
    return DONE;
}

struct sample *collection_sample(const struct collection *collection)
{
    return collection->sample;
}

void collection_free(struct collection *collection)
{
    if (collection)
        sample_unref(collection->sample);
    free(collection);
}

/* Headers. */

static void add_line(struct text *text, const char *keyword, const struct text *name,
                     const char *value)
{
    text_add_string(text, keyword);
    text_add(text, name->data, name->length);
    text_add_string(text, " ");
    text_add_string(text, value);
    text_add_string(text, "\n");
}

/*
 * Write a metric's header lines. A counter's value lines have the suffix "_total". In Prometheus'
 * older format the header has that suffix too; in OpenMetrics it does not.
 */
static void begin_metric(struct metrics_writer *writer, const struct metric_source *source)
{
    const struct metric *metric = &source->metrics[writer->column];
    const char *end = metric->kind == METRIC_COUNTER ? "_total" : "";
    bool open = writer->format == METRICS_OPENMETRICS;
    struct text *text = &writer->text, *name = &writer->name;
    name->length = 0;
    if (!source->foreign)
        text_add_string(name, "noria_");
    openmetrics_add_name(name, source->resource);
    text_add_string(name, "_");
    openmetrics_add_name(name, metric->name);
    if (!open)
        text_add_string(name, end);
    add_line(text, "# TYPE ", name,
             metric->kind == METRIC_COUNTER  ? "counter"
             : metric->kind == METRIC_BUCKET ? "histogram"
                                             : "gauge");
    if (open && metric->unit)
        add_line(text, "# UNIT ", name, metric->unit);
    add_line(text, "# HELP ", name, metric->description);
    if (open)
        text_add_string(name, end);
    text->failed |= name->failed;
    writer->begun = true;
}

/* Values. */

static void add_part(struct metrics_writer *writer, const char *suffix, const char *labels,
                     size_t length, double value)
{
    char number[NUMBER_SIZE];
    struct text *text = &writer->text;
    text_add(text, writer->name.data, writer->name.length);
    text_add_string(text, suffix);
    text_add(text, labels, length);
    text_add(text, number, number_text(value, number));
    text_add(text, "\n", 1);
}

/* Write the histogram of a resource: its buckets, each with its bound as a label, count and sum. */
static void add_histogram(struct metrics_writer *writer, const struct sampled_source *sampled,
                          size_t row)
{
    double count = sampled_value(sampled, row, writer->column + METRIC_BUCKETS - 1);
    struct text labels = {0};
    size_t length;
    const char *of = resource_labels(sampled->names, row, &length);
    if (!writer->begun)
        begin_metric(writer, sampled->source);
    for (size_t i = 0; i < METRIC_BUCKETS; i++) {
        char bound[24] = "+Inf", label[40];
        if (!isinf(metric_bounds[i]))
            snprintf(bound, sizeof(bound), "%g%s", metric_bounds[i],
                     metric_is_whole(metric_bounds[i]) ? ".0" : "");
        snprintf(label, sizeof(label), "%sle=\"%s\"} ", length > 1 ? "," : "{", bound);
        labels.length = 0;
        text_add(&labels, of, length > 1 ? length - strlen("} ") : 0);
        text_add_string(&labels, label);
        if (!labels.failed)
            add_part(writer, "_bucket", labels.data, labels.length,
                     sampled_value(sampled, row, writer->column + i));
    }
    writer->text.failed |= labels.failed;
    text_free(&labels);
    add_part(writer, "_count", of, length, count);
    add_part(writer, "_sum", of, length,
             sampled_value(sampled, row, writer->column + METRIC_BUCKETS));
}

static bool is_histogram(const struct metrics_writer *writer, const struct sampled_source *sampled)
{
    return sampled->source->metrics[writer->column].kind == METRIC_BUCKET;
}

/* Write the values of the current metric, until all are written or the block is full. */
static void add_values(struct metrics_writer *writer, const struct sampled_source *sampled)
{
    struct text *text = &writer->text;
    bool histogram = is_histogram(writer, sampled);
    for (; writer->row < sampled->names->count && text->length < writer->block && !text->failed;
         writer->row++) {
        double value = sampled_value(sampled, writer->row, writer->column);
        char number[NUMBER_SIZE];
        if (isnan(value))
            continue;
        if (histogram) {
            add_histogram(writer, sampled, writer->row);
            continue;
        }
        if (!writer->begun)
            begin_metric(writer, sampled->source);
        size_t length, digits = number_text(value, number);
        const char *labels = resource_labels(sampled->names, writer->row, &length);
        number[digits] = '\n';
        text_add(text, writer->name.data, writer->name.length);
        text_add(text, labels, length);
        text_add(text, number, digits + 1);
    }
}

static bool is_written(const struct metric *metric)
{
    return !metric->rate && metric->kind != METRIC_QUANTILE;
}

/* Advance to the next metric that these formats include. Return its source, or NULL at the end. */
static const struct sampled_source *next_metric(struct metrics_writer *writer)
{
    const struct sample *sample = writer->collection->sample;
    for (; writer->table < sample->count; writer->table++, writer->column = 0) {
        const struct sampled_source *sampled = &sample->sources[writer->table];
        for (; writer->column < sampled->width; writer->column++)
            if (is_written(&sampled->source->metrics[writer->column]))
                return sampled;
    }
    return NULL;
}

static void end_metric(struct metrics_writer *writer, const struct sampled_source *sampled)
{
    writer->column += is_histogram(writer, sampled) ? METRIC_BUCKETS + 1 : 1;
    writer->row = 0;
    writer->begun = false;
}

static void add_end(struct metrics_writer *writer)
{
    text_add_string(&writer->text, writer->format == METRICS_OPENMETRICS ? "# EOF\n" : "");
    writer->ended = true;
}

/* Generate the next block of text. The last block may be shorter. */
static void write_block(struct metrics_writer *writer)
{
    while (writer->text.length < writer->block && !writer->text.failed && !writer->ended) {
        const struct sampled_source *sampled = next_metric(writer);
        if (!sampled) {
            add_end(writer);
            return;
        }
        add_values(writer, sampled);
        if (writer->row == sampled->names->count)
            end_metric(writer, sampled);
    }
}

size_t metrics_writer_take(struct metrics_writer *writer, char *buffer, size_t size)
{
    if (writer->taken == writer->text.length) {
        writer->taken = writer->text.length = 0;
        write_block(writer);
    }
    size_t left = writer->text.failed ? 0 : writer->text.length - writer->taken;
    size_t length = left < size ? left : size;
    if (length)
        memcpy(buffer, writer->text.data + writer->taken, length);
    writer->taken += length;
    return length;
}

void metrics_writer_free(struct metrics_writer *writer)
{
    text_free(&writer->name);
    text_free(&writer->text);
    *writer = (struct metrics_writer){0};
}
