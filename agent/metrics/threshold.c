#include "agent/metrics/threshold.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/judgement.h"
#include "agent/metrics/sources.h"
#include "base/like.h"

#define SECOND UINT64_C(1000000000)
#define NAME_SIZE 128
#define NEAREST 3 /* how many similar names an error message suggests */

static int severity_of(const char *name)
{
    return !strcmp(name, "critical") ? ALARM_CRITICAL
           : !strcmp(name, "major")  ? ALARM_MAJOR
           : !strcmp(name, "minor")  ? ALARM_MINOR
                                     : ALARM_WARNING;
}

struct threshold threshold_read(const struct lyd_node *node)
{
    const char *over = leaf_value(node, "over"), *under = leaf_value(node, "under");
    const char *limit = over ? over : under ? under : "0", *clear = leaf_value(node, "clear");
    return (struct threshold){
        .name = leaf_value(node, "name"),
        .metric = leaf_value(node, "metric"),
        .pattern = leaf_value(node, "resource"),
        .together = leaf_value(node, "together-by"),
        .kind = over    ? THRESHOLD_OVER
                : under ? THRESHOLD_UNDER
                        : THRESHOLD_ABSENT,
        .change = !strcmp(leaf_value(node, "judge"), "change"),
        .limit = strtod(limit, NULL),
        .clear = strtod(clear ? clear : limit, NULL),
        .patience = leaf_number(node, "for") * SECOND,
        .severity = severity_of(leaf_value(node, "severity")),
    };
}

int threshold_column(const struct metric_source *source, const char *name)
{
    size_t length = strlen(source->resource);
    if (strncmp(name, source->resource, length) != 0 || name[length] != '-')
        return -1;
    for (int i = 0; source->metrics[i].name; i++)
        if (metric_is_common(source, &source->metrics[i]) &&
            !strcmp(source->metrics[i].name, name + length + 1))
            return i;
    return -1;
}

/* Validation of thresholds. */

/* The state of a search for a metric by name. It also collects the most similar names. */
struct search {
    const char *wanted;
    const struct metric_source *found;
    struct {
        char name[NAME_SIZE];
        size_t changes;
    } nearest[NEAREST + 1]; /* Best match first. The last slot is spare room for insertion. */
};

static void consider(struct search *search, const char *name)
{
    size_t changes = like_limit(search->wanted) + 2, place = NEAREST;
    if (!like_better(search->wanted, name, &changes))
        return;
    for (; place &&
           (!*search->nearest[place - 1].name || search->nearest[place - 1].changes > changes);
         place--)
        search->nearest[place] = search->nearest[place - 1];
    search->nearest[place].changes = changes;
    snprintf(search->nearest[place].name, NAME_SIZE, "%s", name);
}

static enum outcome look_at(struct backend *backend, const struct metric_source *source, void *arg)
{
    struct search *search = arg;
    if (threshold_column(source, search->wanted) >= 0)
        search->found = source;
    for (size_t i = 0; source->metrics[i].name; i++) {
        char name[NAME_SIZE];
        snprintf(name, sizeof(name), "%s-%s", source->resource, source->metrics[i].name);
        if (metric_is_common(source, &source->metrics[i]))
            consider(search, name);
    }
    return DONE;
}

static enum outcome refuse_metric(const struct search *search, const char *path, struct error *err)
{
    CLEANUP(text_free) struct text names = {0};
    for (size_t i = 0; i < NEAREST && *search->nearest[i].name; i++)
        text_printf(&names, "%s%s", i ? ", " : "", search->nearest[i].name);
    if (names.length)
        return refuse(err, TAG_INVALID_VALUE, path, "There is no metric \"%s\". Names like it: %s.",
                      search->wanted, names.data);
    return refuse(err, TAG_INVALID_VALUE, path,
                  "There is no metric \"%s\": 'noria show metrics/metric' lists them.",
                  search->wanted);
}

static enum outcome check_label(const struct threshold *threshold,
                                const struct metric_source *source, const char *path,
                                struct error *err)
{
    CLEANUP(text_free) struct text names = {0};
    if (!threshold->together || !strcmp(threshold->together, "*"))
        return DONE;
    for (size_t i = 0; source->labels[i]; i++) {
        if (!strcmp(threshold->together, source->labels[i]))
            return DONE;
        text_printf(&names, "%s, ", source->labels[i]);
    }
    return refuse(err, TAG_INVALID_VALUE, path,
                  "Resources of %s have no label \"%s\": set 'together-by' to one of %s*.",
                  threshold->metric, threshold->together, text_string(&names));
}

static enum outcome check_threshold(struct agent *agent, const struct threshold *threshold,
                                    struct error *err)
{
    struct search search = {.wanted = threshold->metric};
    char path[256];
    snprintf(path, sizeof(path), THRESHOLDS "[name='%s']", threshold->name);
    metric_sources_each(agent, look_at, &search);
    if (!search.found)
        return refuse_metric(&search, path, err);
    if ((threshold->kind == THRESHOLD_OVER && threshold->clear > threshold->limit) ||
        (threshold->kind == THRESHOLD_UNDER && threshold->clear < threshold->limit))
        return refuse(err, TAG_INVALID_VALUE, path,
                      "The alarm would be cleared beyond its limit: set 'clear' to a value on "
                      "the other side.");
    return check_label(threshold, search.found, path, err);
}

enum outcome thresholds_check(struct agent *agent, const struct snapshot *running,
                              struct error *err)
{
    const struct entry_list list = lookup_list(agent->schema, running, THRESHOLDS);
    enum outcome outcome = DONE;
    for (size_t i = 0; i < list.count && outcome == DONE; i++) {
        struct threshold threshold = threshold_read(list.entries[i]->node);
        outcome = check_threshold(agent, &threshold, err);
    }
    return outcome;
}
