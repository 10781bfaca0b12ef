#include "agent/metrics/thresholds.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/conditions.h"
#include "agent/metrics/number.h"
#include "agent/metrics/sampler.h"
#include "agent/metrics/threshold.h"
#include "base/hash_table.h"
#include "base/log.h"
#include "base/string_match.h"

#define KIND agent_kind(AGENT_THRESHOLD_CROSSED)
#define SECOND 1e9
#define TOLD_MAX 1000 /* the most resources that one alarm lists */
/* How many samples are needed after the start to see which thresholds are crossed. */
#define SETTLED_ROUNDS 3
/* How long an alarm stays active while its metric has no value. */
#define UNKNOWN_NS UINT64_C(600000000000)
#define TEXT_SIZE 320
#define PATH_SIZE 256

/* The hash key of a struct watched or a struct group. */
struct key {
    const char *threshold, *resource;
};

/* A resource whose value is beyond a threshold's limit, or that still has an alarm. */
struct watched {
    struct hash_link link;
    struct key key; /* Owned. */
    /* When the value went beyond the limit (uv_hrtime()), or 0 if it is not beyond. */
    uint64_t since;
    uint64_t round; /* The time of the last sample in which the resource was seen. */
    uint64_t known; /* The time of the last sample in which the resource had a value. */
    int severity;   /* The severity while the threshold counts as crossed, otherwise 0. */
    /*
     * The severity last published for an alarm about this resource alone. It is 0 if there is no
     * such alarm, for example because the resource shares an alarm with others (`label`).
     */
    int told;
    /*
     * If the resource shares one alarm with all resources that have the same value of a label, this
     * is that value. Otherwise NULL. Owned.
     */
    char *label;
};

/* One alarm for all resources that share a label. key.resource holds the label's value. */
struct group {
    struct hash_link link;
    struct key key; /* Owned. */
    uint64_t round;
    size_t count; /* How many resources have crossed the threshold in the current sample. */
    /*
     * `names` lists the resources that have crossed the threshold in the current sample. `told`
     * lists those that the published alarm names. Each name ends with a NUL.
     */
    struct text names, told;
    int severity; /* The alarm's severity, or 0 if there is no alarm yet. */
};

struct thresholds {
    struct agent *agent;
    /*
     * The start time, and the longest time that any threshold waits before its alarm, in
     * nanoseconds.
     */
    uint64_t began, longest;
    size_t rounds;
    bool settled; /* The alarms left by the previous run of the agent have been checked. */
    /*
     * The earlier sample from which changes per second are computed: the last one with
     * sample->apart set.
     */
    struct sample *before;
    struct hash_table watched, groups;
};

/* The context for evaluating one threshold against one sample. */
struct look {
    struct thresholds *thresholds;
    struct threshold threshold;
    uint64_t round;
};

/* The hash tables of watched resources and groups. */

static uint64_t hash_key(const struct key *key)
{
    return hash_text(hash_text(0, key->threshold), key->resource);
}

/*
 * Compare keys. This works for struct watched and struct group: both begin with a link and a key.
 */
static bool is(const void *thing, const void *wanted)
{
    const struct key *key = &((const struct watched *)thing)->key, *other = wanted;
    return !strcmp(key->threshold, other->threshold) && !strcmp(key->resource, other->resource);
}

static void *find(const struct hash_table *table, const struct key *key)
{
    return table->count ? hash_table_find(table, hash_key(key), is, key) : NULL;
}

/* Allocate an element of the given size and add it to the table. */
static void *add(struct hash_table *table, const struct key *key, size_t size)
{
    struct watched *thing = xcalloc(1, size);
    thing->key = (struct key){xstrdup(key->threshold), xstrdup(key->resource)};
    hash_table_add(table, &thing->link, hash_key(key));
    return thing;
}

static void forget(struct hash_table *table, struct watched *thing)
{
    hash_table_remove(table, &thing->link);
    free((char *)thing->key.threshold);
    free((char *)thing->key.resource);
    free(thing);
}

static void forget_watched(struct hash_table *table, struct watched *watched)
{
    free(watched->label);
    forget(table, watched);
}

static void forget_group(struct thresholds *thresholds, struct group *group)
{
    text_free(&group->names);
    text_free(&group->told);
    forget(&thresholds->groups, (struct watched *)group);
}

/* Alarms. */

static void path_of(const char *threshold, char path[PATH_SIZE])
{
    snprintf(path, PATH_SIZE, THRESHOLDS "[name='%s']", threshold);
}

/* Raise, update or clear a threshold's alarm. A severity of 0 clears it. impact may be NULL. */
static void set_alarm(struct thresholds *thresholds, const struct key *key, int severity,
                      const struct alarm_impact *impact, const char *text)
{
    char path[PATH_SIZE];
    path_of(key->threshold, path);
    struct judgement judgement = {.table = &agent_conditions};
    if (severity) {
        judgement_add(&judgement, AGENT_THRESHOLD_CROSSED, path, "%s", text)->severity =
            (enum alarm_severity)severity;
        judgement_set_impact(&judgement, impact);
    }
    conditions_publish_one(thresholds->agent, KIND, path, key->resource, &judgement, text);
}

/*
 * Format a number. Integers are printed in full, so that a value just beyond a large limit does not
 * look equal to the limit.
 */
static const char *show_number(double value, char text[NUMBER_SIZE])
{
    snprintf(text, NUMBER_SIZE, metric_is_whole(value) ? "%.0f" : "%.6g", value);
    return text;
}

static void describe(const struct threshold *threshold, double value, char text[TEXT_SIZE])
{
    char number[NUMBER_SIZE], limit[NUMBER_SIZE];
    if (threshold->kind == THRESHOLD_ABSENT)
        snprintf(text, TEXT_SIZE, "%s has %s.", threshold->metric,
                 isnan(value) ? "no value" : "a value again");
    else
        snprintf(text, TEXT_SIZE, "%s %s %s%s; the limit is %s.", threshold->metric,
                 threshold->change ? "changes by" : "is", show_number(value, number),
                 threshold->change ? " a second" : "", show_number(threshold->limit, limit));
}

static void add_to_group(const struct look *look, const char *label, const char *resource)
{
    struct thresholds *thresholds = look->thresholds;
    const struct key key = {look->threshold.name, label};
    struct group *group = find(&thresholds->groups, &key);
    if (!group)
        group = add(&thresholds->groups, &key, sizeof(*group));
    if (group->round != look->round)
        group->names.length = group->count = 0;
    group->round = look->round;
    if (group->count++ < TOLD_MAX)
        text_add(&group->names, resource, strlen(resource) + 1);
}

/*
 * Publish the alarm that several resources share, if its severity or its list of resources has
 * changed.
 */
static void update_group_alarm(const struct look *look, struct group *group)
{
    const struct threshold *threshold = &look->threshold;
    char text[TEXT_SIZE], limit[64], number[NUMBER_SIZE];
    if (group->severity == threshold->severity && group->names.length == group->told.length &&
        !memcmp(group->names.data, group->told.data, group->told.length))
        return;
    snprintf(limit, sizeof(limit), "beyond its limit of %s", show_number(threshold->limit, number));
    snprintf(text, sizeof(text), "%s is %s for %zu resource%s.", threshold->metric,
             threshold->kind == THRESHOLD_ABSENT ? "absent" : limit, group->count,
             group->count == 1 ? "" : "s");
    group->severity = threshold->severity;
    group->told.length = 0;
    text_add(&group->told, group->names.data, group->names.length);
    set_alarm(look->thresholds, &group->key, group->severity,
              &(struct alarm_impact){group->told.data, group->told.length}, text);
}

/* Evaluating values. */

/*
 * Whether the previous run of the agent left an active alarm for the resource. If `label` is not
 * NULL, look instead for a shared alarm that lists the resource.
 */
static bool has_left(const struct look *look, const char *resource, const char *label)
{
    char path[PATH_SIZE];
    const char *qualifier = label ? label : resource;
    if (look->thresholds->settled)
        return false;
    path_of(look->threshold.name, path);
    return condition_has_alarm(look->thresholds->agent, KIND, path, qualifier,
                               label ? resource : NULL);
}

/*
 * Record the label value under which the resource shares an alarm with other resources. NULL means
 * that it shares no alarm.
 */
static void join_group(struct watched *watched, const char *label)
{
    if (same_string(label, watched->label))
        return;
    free(watched->label);
    watched->label = xstrdup(label);
}

/*
 * Compare a resource's value with the threshold, and raise or clear its alarm.
 * @param label The label value under which the resource shares an alarm with other resources, or
 *     NULL.
 * @param value May be METRIC_ABSENT.
 */
static void judge(const struct look *look, const char *resource, const char *label, double value)
{
    const struct threshold *threshold = &look->threshold;
    const struct key key = {threshold->name, resource};
    struct hash_table *table = &look->thresholds->watched;
    struct watched *watched = find(table, &key);
    bool over = threshold->kind == THRESHOLD_OVER, absent = threshold->kind == THRESHOLD_ABSENT;
    bool beyond = absent ? isnan(value)
                  : over ? value > threshold->limit
                         : value < threshold->limit;
    bool back = absent ? !beyond : over ? value <= threshold->clear : value >= threshold->clear;
    char text[TEXT_SIZE];
    bool left = !watched && !back && has_left(look, resource, label);
    if (!watched && !beyond && !left)
        return;
    if (!watched)
        watched = add(table, &key, sizeof(*watched));
    describe(threshold, value, text);
    watched->round = watched->known = look->round;
    watched->since = !beyond ? 0 : watched->since ? watched->since : look->round;
    int severity = watched->severity;
    if (severity && back)
        severity = 0;
    else if (severity || left || (beyond && look->round - watched->since >= threshold->patience))
        severity = threshold->severity;
    watched->severity = severity;
    if (watched->told != (label ? 0 : severity))
        set_alarm(look->thresholds, &key, label ? 0 : severity, NULL, text);
    watched->told = label ? 0 : severity;
    join_group(watched, severity ? label : NULL);
    if (severity && label)
        add_to_group(look, label, resource);
    if (!severity && !beyond)
        forget_watched(table, watched);
}

/*
 * Handle a resource whose value is unknown in this sample. Its alarm, if any, stays active for up
 * to UNKNOWN_NS.
 * @param anew True if the gap is expected to be brief, for example because a counter has restarted.
 *     A resource that is beyond the limit but has no alarm yet then also keeps its state.
 */
static void leave(const struct look *look, const char *resource, const char *label, bool anew)
{
    const struct key key = {look->threshold.name, resource};
    struct watched *watched = find(&look->thresholds->watched, &key);
    if (!watched || (!watched->severity && !anew) || look->round - watched->known > UNKNOWN_NS)
        return;
    watched->round = look->round;
    if (watched->severity && label)
        add_to_group(look, label, resource);
}

/*
 * Keep the alarms of resources that have no row in this sample, because they have no first value
 * yet or their source could not be read.
 */
static void leave_others(const struct look *look)
{
    struct watched *watched = NULL;
    while ((watched = hash_table_next(&look->thresholds->watched, watched)))
        if (watched->round != look->round && !strcmp(watched->key.threshold, look->threshold.name))
            leave(look, watched->key.resource, watched->label, false);
}

/* Return the value to compare with the limit: the rate for a counter, otherwise the value. */
static double judged_value(const struct sampled_source *sampled, size_t row, size_t column)
{
    return sampled->source->metrics[column].kind == METRIC_COUNTER
               ? sampled_rate(sampled, row, column)
               : sampled_value(sampled, row, column);
}

/* What is needed to compute a metric's change per second. */
struct slope {
    const struct sampled_source *before; /* The earlier sample, or NULL if there is none. */
    size_t *rows;                        /* Each resource's row in the earlier sample. Owned. */
    double seconds;
};

static double change_of(const struct slope *change, const struct sampled_source *sampled,
                        size_t row, size_t column)
{
    size_t old = change->rows ? change->rows[row] : NO_RESOURCE;
    return old == NO_RESOURCE
               ? METRIC_ABSENT
               : (judged_value(sampled, row, column) - judged_value(change->before, old, column)) /
                     change->seconds;
}

static const char *label_of(const struct threshold *threshold, const struct sampled_source *sampled,
                            size_t row)
{
    if (!threshold->together || !strcmp(threshold->together, "*"))
        return threshold->together ? "" : NULL;
    for (size_t i = 0; sampled->source->labels[i]; i++)
        if (!strcmp(sampled->source->labels[i], threshold->together))
            return resource_label(sampled->names, row, i);
    return "";
}

static void judge_source(const struct look *look, const struct sampled_source *sampled,
                         const struct slope *change, size_t column)
{
    const struct threshold *threshold = &look->threshold;
    bool every = !strcmp(threshold->pattern, "*"), matched = false;
    for (size_t row = 0; row < sampled->names->count; row++) {
        const char *name = resource_name(sampled->names, row);
        if (!every && fnmatch(threshold->pattern, name, FNM_NOESCAPE) != 0)
            continue;
        matched = true;
        double value = sampled_value(sampled, row, column);
        if (!isnan(value) && threshold->kind != THRESHOLD_ABSENT)
            value = threshold->change ? change_of(change, sampled, row, column)
                                      : judged_value(sampled, row, column);
        if (!isnan(value) || threshold->kind == THRESHOLD_ABSENT)
            judge(look, name, label_of(threshold, sampled, row), value);
        else
            leave(look, name, label_of(threshold, sampled, row),
                  !isnan(sampled_value(sampled, row, column)));
    }
    if (sampled->partial)
        leave_others(look);
    const char *wanted = every ? "" : threshold->pattern;
    if (!matched && threshold->kind == THRESHOLD_ABSENT && sampled->partial)
        leave(look, wanted, NULL, true);
    else if (!matched && threshold->kind == THRESHOLD_ABSENT)
        judge(look, wanted, NULL, METRIC_ABSENT);
}

/* Evaluating one sample. */

static void look_at(const struct look *look, const struct sample *sample)
{
    const struct sample *before = look->thresholds->before;
    for (size_t i = 0; i < sample->count; i++) {
        const struct sampled_source *sampled = &sample->sources[i];
        int column = threshold_column(sampled->source, look->threshold.metric);
        struct slope change = {0};
        if (column < 0)
            continue;
        if (look->threshold.change && before && sample->apart) {
            change.before = &before->sources[i];
            change.rows = resource_names_find(sampled->names, change.before->names);
            change.seconds = (double)(sample->moment - before->moment) / SECOND;
        }
        judge_source(look, sampled, &change, (size_t)column);
        free(change.rows);
    }
}

static void update_group_alarms(const struct look *look)
{
    struct group *group = NULL;
    while ((group = hash_table_next(&look->thresholds->groups, group)))
        if (group->round == look->round && !strcmp(group->key.threshold, look->threshold.name))
            update_group_alarm(look, group);
}

/*
 * Forget the resources and shared alarms that did not occur in the current sample, and clear their
 * alarms.
 * @param round The time of the current sample. If it is 0, forget everything, but leave the alarms
 *     active.
 */
static void forget_gone(struct thresholds *thresholds, uint64_t round)
{
    struct watched *next = hash_table_next(&thresholds->watched, NULL);
    for (struct watched *watched; (watched = next);) {
        next = hash_table_next(&thresholds->watched, watched);
        if (round && watched->round == round)
            continue;
        if (round && watched->told)
            set_alarm(thresholds, &watched->key, 0, NULL, "It is not measured any more.");
        forget_watched(&thresholds->watched, watched);
    }
    struct group *after = hash_table_next(&thresholds->groups, NULL);
    for (struct group *group; (group = after);) {
        after = hash_table_next(&thresholds->groups, group);
        if (round && group->round == round)
            continue;
        if (round)
            set_alarm(thresholds, &group->key, 0, NULL,
                      "No resource is beyond the limit any more.");
        forget_group(thresholds, group);
    }
}

static void clear_left(void *arg)
{
    conditions_settle(arg, &agent_conditions, THRESHOLDS);
}

/*
 * Clear the alarms left from before a restart that were not raised again. Wait first until the
 * metrics have values and every threshold has had time to trigger.
 */
static void settle(struct thresholds *thresholds, const struct sample *sample)
{
    uint64_t passed = sample->moment - thresholds->began;
    bool partial = false;
    for (size_t i = 0; i < sample->count; i++)
        partial |= sample->sources[i].partial;
    if (!thresholds->settled && ++thresholds->rounds > SETTLED_ROUNDS &&
        passed > thresholds->longest && (!partial || passed > UNKNOWN_NS))
        thresholds->settled = agent_post(thresholds->agent, clear_left, thresholds->agent);
}

/*
 * Evaluate all thresholds against a new sample. `running` is the configuration with which the
 * sample was taken. A newer configuration is not used, because it might name metrics that have not
 * been measured yet.
 */
static void on_sample(void *arg, struct sample *sample, const struct snapshot *running)
{
    struct thresholds *thresholds = arg;
    EACH_ENTRY(thresholds->agent->schema, running, THRESHOLDS, entry) {
        const struct look look = {thresholds, threshold_read(entry->node), sample->moment};
        if (look.threshold.patience > thresholds->longest)
            thresholds->longest = look.threshold.patience;
        look_at(&look, sample);
        update_group_alarms(&look);
    }
    forget_gone(thresholds, sample->moment);
    if (sample->apart) {
        sample_unref(thresholds->before);
        thresholds->before = sample_ref(sample);
    }
    settle(thresholds, sample);
}

struct thresholds *thresholds_start(struct agent *agent)
{
    struct thresholds *thresholds = xcalloc(1, sizeof(*thresholds));
    thresholds->agent = agent;
    thresholds->began = uv_hrtime();
    if (sampler_follow(agent->sampler, on_sample, thresholds))
        return thresholds;
    free(thresholds);
    log_warning(AREA_AGENT, "thresholds are not judged: there is no memory, or no sampling");
    return NULL;
}

void thresholds_stop(struct thresholds *thresholds)
{
    if (!thresholds)
        return;
    sampler_leave(thresholds->agent->sampler, on_sample, thresholds);
    forget_gone(thresholds, 0);
    hash_table_clear(&thresholds->watched);
    hash_table_clear(&thresholds->groups);
    sample_unref(thresholds->before);
    free(thresholds);
}
