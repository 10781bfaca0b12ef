/*
 * The operator's custom metrics: numbers that other programs write to files, or that commands
 * print.
 */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/metrics/backend.h"
#include "agent/metrics/own.h"
#include "agent/metrics/sources.h"
#include "agent/program/node_file.h"

#define OWN "/noria-metrics:metrics/own-metric"

double own_number(const char *text)
{
    char *end;
    double number = strtod(text, &end);
    if (end == text || !isfinite(number) || end[strspn(end, " \t\r\n")])
        return METRIC_ABSENT;
    return number;
}

static double read_number(const char *path)
{
    char text[NODE_FILE_READ_SIZE];
    const ssize_t length = node_file_read(path, text);
    return length <= 0 || length == sizeof(text) - 1 ? METRIC_ABSENT : own_number(text);
}

static enum outcome read_own(struct backend *backend, const struct snapshot *running,
                             struct metric_table *table, struct error *err)
{
    EACH_ENTRY(backend->schema, running, OWN, entry) {
        const struct lyd_node *node = entry->node;
        const char *name = leaf_value(node, "name"), *of = leaf_value(node, "unit");
        const char *file = leaf_value(node, "file");
        double value = file ? read_number(file) : METRIC_ABSENT;
        if (!file && !own_commands_value(metrics_own_commands(backend->agent), name, &value)) {
            table->partial = true;
            continue;
        }
        double *row = metric_table_add(table, (const char *[]){name, of ? of : ""});
        row[0] = value;
        row[1] = !isnan(value);
    }
    return DONE;
}

static const struct metric own_metrics[] = {
    {"value", NULL, METRIC_GAUGE, "The number of an own metric.", false},
    {"readable", NULL, METRIC_GAUGE, "1 while its file or command gives a number, else 0.", false},
    {0},
};

const struct metric_source own_source = {
    .resource = "own",
    .labels = (const char *const[]){"metric", "unit", NULL},
    .metrics = own_metrics,
    .read = read_own,
};
