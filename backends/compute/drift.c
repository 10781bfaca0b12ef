/*
 * Where the pool is not as configured: others have changed slurm.conf or the running controller, or
 * a change waits for jobs.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "agent/core/agent.h"
#include "agent/event/alarms.h"
#include "backends/compute/compute.h"
#include "backends/compute/model/leaves.h"

/* So much of a line is quoted. */
#define QUOTE_MAX 200

static const struct alarm_id drift = {.resource = COMPUTE_TOP, .type = "drift"};
static const struct alarm_id waiting = {.resource = COMPUTE_TOP,
                                        .type = "noria-compute:compute-change-waits"};

void compute_keep(struct compute *compute, const char *text, const struct host_names *nodes,
                  const struct conf_pool *wanted)
{
    host_names_free(&compute->leaving);
    for (size_t i = 0; i < nodes->count; i++)
        if (!conf_node_find(wanted, nodes->names[i]))
            host_names_add(&compute->leaving, nodes->names[i]);
    compute->waits = *text;
    if (*text)
        alarm_raise(compute->backend->agent, &waiting, ALARM_WARNING, "%s", text);
    else
        alarm_clear(compute->backend->agent, &waiting, "The pool is as configured.");
}

/* The file. */

/* A number that changes when the file, or one that it includes, does. */
static uint64_t stamp_of(const struct conf_pool *pool, const char *name)
{
    uint64_t stamp = 1;
    for (size_t i = 0; i < pool->file.paths.count || !i; i++) {
        struct stat status = {0};
        stat(i ? pool->file.paths.names[i] : name, &status);
        stamp = stamp * 1000003 + status.st_ino + (uint64_t)status.st_size * 7919 +
                (uint64_t)status.st_ctim.tv_sec * 1000000007 + (uint64_t)status.st_ctim.tv_nsec;
    }
    return stamp;
}

/* The settings of the agent's block. @return To be freed; NULL for want of memory. */
static char *block_of(const struct conf_pool *pool)
{
    struct text block = {0};
    for (size_t i = 0; i < pool->file.count; i++) {
        if (!pool->file.statements[i].ours || !*pool->file.statements[i].pairs)
            continue;
        text_add_string(&block, pool->file.statements[i].pairs);
        text_add_string(&block, "\n");
    }
    return text_take(&block);
}

static enum outcome load(struct compute_drift *known, const char *name, struct error *err)
{
    char *text;
    conf_pool_free(&known->pool);
    enum outcome outcome = conf_text_read(name, &text, err);
    if (outcome == DONE)
        outcome = conf_pool_load(name, text ? text : "", &known->pool, err);
    if (outcome != DONE)
        conf_pool_free(&known->pool);
    known->stamp = stamp_of(&known->pool, name);
    free(text);
    return outcome;
}

void compute_drift_accept(struct compute *compute, const char *name)
{
    struct compute_drift *known = &compute->drift;
    compute_drift_end(known);
    if (name && load(known, name, NULL) == DONE)
        known->block = block_of(&known->pool);
}

void compute_drift_end(struct compute_drift *known)
{
    conf_pool_free(&known->pool);
    free(known->block);
    *known = (struct compute_drift){0};
}

/* @return Whether the alarm is raised. */
static bool check_block(struct compute *compute)
{
    const char *written = compute->drift.block;
    char *block = block_of(&compute->drift.pool);
    bool differs = block && written && strcmp(block, written) != 0;
    size_t start = 0; /* of the first line that differs */
    for (size_t i = 0; differs && block[i] == written[i]; i++)
        start = block[i] == '\n' ? i + 1 : start;
    if (differs) {
        size_t length = strcspn(block + start, "\n");
        bool added = length && !memmem(written, strlen(written), block + start, length + 1);
        const char *line = (added || !written[start] ? block : written) + start;
        length = strcspn(line, "\n");
        alarm_raise(compute->backend->agent, &drift, ALARM_WARNING,
                    "The block of noriad in %s was changed: it %s \"%.*s\". Configure that, or "
                    "restart noriad to restore the block.",
                    compute->file, line == written + start ? "lacks" : "has",
                    length < QUOTE_MAX ? (int)length : QUOTE_MAX, line);
    }
    free(block);
    return differs;
}

/* @return Whether the alarm is raised. */
static bool check_others(struct compute *compute)
{
    const struct conf_pool *pool = &compute->drift.pool;
    const struct lyd_node *top =
        compute_top(compute->backend->schema, compute->backend->agent->running);
    for (size_t i = 0; i < pool->setting_count; i++) {
        const struct conf_setting *setting = &pool->settings[i];
        if (!conf_is_replaced(setting, top))
            continue;
        alarm_raise(compute->backend->agent, &drift, ALARM_WARNING,
                    "Line %u of %s has %s=%.100s, which is not configured. Configure it, or remove "
                    "the line.",
                    setting->statement->line, compute->file, setting->name, setting->value);
        return true;
    }
    return false;
}

void compute_drift_check_file(struct compute *compute)
{
    struct compute_drift *known = &compute->drift;
    struct error err = {0};
    if (known->postponed && !compute->change) {
        known->postponed = false;
        compute_look(compute);
    }
    if (compute->change || compute->plans ||
        (known->stamp == stamp_of(&known->pool, compute->file) && !known->unreadable))
        return;
    known->unreadable = load(known, compute->file, &err) != DONE;
    if (known->unreadable)
        alarm_raise(compute->backend->agent, &drift, ALARM_MAJOR, "%s", error_message(&err));
    known->edited = known->unreadable || check_block(compute) || check_others(compute);
    error_clear(&err);
    if (!known->edited)
        compute_look(compute);
}

/* The controller. */

/* The first difference that is found. */
struct difference {
    char text[COMPUTE_REASON_SIZE];
    size_t count;
};

static void note(struct difference *difference, const char *kind, const char *name,
                 const char *setting, const char *value)
{
    if (!difference->count++)
        snprintf(difference->text, sizeof(difference->text), "the %s %.60s %s%s%s%.100s", kind,
                 name, value ? "has " : "", setting, value ? "=" : "", value ? value : "");
}

/* Whether two lists have the same names, in any order and with any ranges. */
static bool are_same_names(const char *a, const char *b)
{
    struct host_names one = {0}, other = {0};
    bool same = !strcasecmp(a, b);
    if (same || host_list_expand(a, NULL, &one, NULL) != DONE ||
        host_list_expand(b, NULL, &other, NULL) != DONE) {
        same = true;
    } else {
        host_names_unique(&one);
        host_names_unique(&other);
        same = one.count == other.count;
        for (size_t i = 0; i < one.count && same; i++)
            same = !strcmp(one.names[i], other.names[i]);
    }
    host_names_free(&one);
    host_names_free(&other);
    return same;
}

/* What scontrol can change of a partition, with Slurm's defaults. The state is for orders. */
static const struct {
    struct conf_leaf leaf;
    const char *fallback;
} rules[COMPUTE_RULES] = {
    [COMPUTE_ALLOW_ACCOUNTS] = {{"AllowAccounts", NULL, CONF_WORDS}, "ALL"},
    [COMPUTE_ALLOW_GROUPS] = {{"AllowGroups", NULL, CONF_WORDS}, "ALL"},
    [COMPUTE_ALLOW_QOS] = {{"AllowQos", NULL, CONF_WORDS}, "ALL"},
    [COMPUTE_DENY_ACCOUNTS] = {{"DenyAccounts", NULL, CONF_WORDS}, ""},
    [COMPUTE_DEFAULT] = {{"Default", NULL, CONF_TRUTH}, "NO"},
    [COMPUTE_HIDDEN] = {{"Hidden", NULL, CONF_TRUTH}, "NO"},
    [COMPUTE_ROOT_ONLY] = {{"RootOnly", NULL, CONF_TRUTH}, "NO"},
    [COMPUTE_MAX_TIME] = {{"MaxTime", NULL, CONF_MINUTES}, "UNLIMITED"},
    [COMPUTE_DEFAULT_TIME] = {{"DefaultTime", NULL, CONF_MINUTES}, "NONE"},
    [COMPUTE_MAX_NODES] = {{"MaxNodes", NULL, CONF_NUMBER}, "UNLIMITED"},
    [COMPUTE_PRIORITY] = {{"PriorityTier", NULL, CONF_NUMBER}, "1"},
};

static const char *configured_rule(const struct conf_entry *entry, enum compute_rule rule)
{
    const char *value = conf_value(entry, rules[rule].leaf.name, rules[rule].fallback);
    uint64_t minutes, most;
    if (rule == COMPUTE_PRIORITY)
        return conf_value(entry, "Priority", value);
    if (rule == COMPUTE_DEFAULT_TIME && conf_minutes(value, &minutes) &&
        conf_minutes(conf_value(entry, "MaxTime", "UNLIMITED"), &most) && minutes > most)
        return "NONE"; /* Slurm drops it */
    return value;
}

static bool has_members(const struct conf_pool *pool, const struct conf_entry *entry,
                        const struct compute_partition *live)
{
    const char *list = conf_value(entry, "Nodes", "");
    if (pool->sets.count || conf_top(pool, "MaxNodeCount")) /* nodes join by themselves */
        return true;
    return strcasecmp(list, "ALL") ? are_same_names(list, live->members ? live->members : "")
                                   : live->nodes == pool->node_count;
}

static void compare_partition(const struct conf_pool *pool, const struct conf_entry *entry,
                              const struct compute_partition *live, struct difference *difference)
{
    for (size_t i = 0; i < COMPUTE_RULES; i++) {
        char buffers[2][CONF_VALUE_SIZE];
        const struct conf_leaf *leaf = &rules[i].leaf;
        if (!live->rules[i])
            continue;
        const char *a = conf_leaf_value(leaf, live->rules[i], buffers[0]);
        const char *b = conf_leaf_value(leaf, configured_rule(entry, i), buffers[1]);
        if (a && b ? !are_same_names(a, b) : a != b)
            note(difference, "partition", live->name, leaf->name, live->rules[i]);
    }
    if (!has_members(pool, entry, live))
        note(difference, "partition", live->name, "Nodes", live->members ? live->members : "");
}

static void compare_partitions(const struct conf_pool *pool, const struct compute_state *state,
                               struct difference *difference)
{
    for (size_t i = 0; i < state->partition_count; i++) {
        const struct compute_partition *live = &state->partitions[i];
        const struct conf_entry *entry = conf_partition_find(pool, live->name);
        if (entry)
            compare_partition(pool, entry, live, difference);
        else
            note(difference, "partition", live->name, "is not in the file", NULL);
    }
    for (size_t i = 0; i < pool->partitions.count; i++)
        if (!compute_partition_find(state, pool->partitions.entries[i].head->value))
            note(difference, "partition", pool->partitions.entries[i].head->value, "is missing",
                 NULL);
}

static void compare_nodes(const struct conf_pool *pool, const struct compute_state *state,
                          struct difference *difference)
{
    bool own_features = conf_top(pool, "NodeFeaturesPlugins"); /* nodes tell them */
    size_t found = 0;
    for (size_t i = 0; i < state->node_count; i++) {
        const struct compute_node *live = &state->nodes[i];
        const struct conf_node *node = conf_node_find(pool, live->name);
        const char *features = live->features ? live->features : "";
        found += node != NULL;
        if (!live->state || strstr(live->state, "+dynamic") || strstr(live->state, "+cloud"))
            continue;
        if (!node)
            note(difference, "node", live->name, "is not in the file", NULL);
        else if (live->address && strcmp(live->address, node->address) != 0)
            note(difference, "node", live->name, "NodeAddr", live->address);
        else if (!own_features && !are_same_names(features, conf_value(node->entry, "Feature", "")))
            note(difference, "node", live->name, "Feature", features);
    }
    for (size_t i = 0; i < pool->node_count && found < pool->node_count && !difference->count; i++)
        if (!compute_node_find(state, pool->nodes[i].name))
            note(difference, "node", pool->nodes[i].name, "is missing", NULL);
}

void compute_drift_check_state(struct compute *compute, const struct compute_state *state)
{
    const struct compute_drift *known = &compute->drift;
    struct difference difference = {0};
    if (!known->block || known->edited)
        return;
    compute->drift.postponed = compute->change || compute->reading.begun < compute->changed;
    if (known->postponed)
        return;
    compare_nodes(&known->pool, state, &difference);
    compare_partitions(&known->pool, state, &difference);
    if (difference.count)
        alarm_raise(
            compute->backend->agent, &drift, ALARM_WARNING,
            "slurmctld differs from %s: %s%s. Configure that, or run 'scontrol reconfigure' "
            "to restore the file's settings.",
            compute->file, difference.text, difference.count > 1 ? ", and more" : "");
    else
        alarm_clear(compute->backend->agent, &drift, "The pool is as configured.");
}
