/*
 * Reports where the pool differs from its configuration: somebody else has changed slurm.conf or
 * the running controller, or a change is waiting for jobs to finish.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/core/agent.h"
#include "agent/event/conditions.h"
#include "backends/compute/judge.h"
#include "backends/compute/overrides.h"
#include "base/path_probe.h"

/* The maximum number of bytes of a line that a message quotes. */
#define QUOTE_MAX 200

/* The maximum length of the list of differences in an alarm's text. */
#define LIST_MAX 600

/*
 * Publish the result of a comparison. The text describes the difference, and is "" if there is
 * none.
 */
__attribute__((format(printf, 2, 3))) static void report(struct compute *compute,
                                                         const char *format, ...)
{
    struct judgement judgement = {.table = &compute_conditions};
    char text[LIST_MAX + 1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    compute_judge_drift(text, compute->drift.unreadable, &judgement);
    conditions_publish(compute->backend->agent, COMPUTE_TOP, &judgement);
}

void compute_keep(struct compute *compute, const char *text, const struct host_names *nodes,
                  const struct conf_pool *wanted)
{
    host_names_free(&compute->leaving);
    for (size_t i = 0; i < nodes->count; i++)
        if (!conf_node_find(wanted, nodes->names[i]))
            host_names_add(&compute->leaving, nodes->names[i]);
    compute->waits = *text;
    struct judgement judgement = {.table = &compute_conditions};
    compute_judge_kept(text, &judgement);
    conditions_publish(compute->backend->agent, COMPUTE_TOP, &judgement);
}

/* Detecting changes of slurm.conf. */

/* Return a fingerprint that changes whenever slurm.conf or one of its included files changes. */
static uint64_t stamp_of(const struct conf_pool *pool, const char *name)
{
    uint64_t stamp = 1;
    for (size_t i = 0; i < pool->file.paths.count || !i; i++) {
        struct stat status = {0};
        const char *path = i ? pool->file.paths.names[i] : name;
        if (path_answers(path))
            stat(path, &status);
        stamp = stamp * 1000003 + status.st_ino + (uint64_t)status.st_size * 7919 +
                (uint64_t)status.st_ctim.tv_sec * 1000000007 + (uint64_t)status.st_ctim.tv_nsec;
    }
    return stamp;
}

/*
 * Return the settings in the block of slurm.conf that the agent has written, as text.
 * @return A string that the caller frees, or NULL if out of memory.
 */
static char *block_of(const struct conf_pool *pool)
{
    struct text block = {.may_fail = true};
    for (size_t i = 0; i < pool->file.count; i++)
        if (pool->file.statements[i].ours && *pool->file.statements[i].pairs)
            text_printf(&block, "%s\n", pool->file.statements[i].pairs);
    return text_take(&block);
}

static enum outcome load(struct compute_drift *known, const char *name, struct error *err)
{
    AUTO_FREE char *text = NULL;
    conf_pool_free(&known->pool);
    enum outcome outcome = conf_text_read(name, &text, err);
    if (outcome == DONE)
        outcome = conf_pool_load(name, text ? text : "", &known->pool, err);
    if (outcome != DONE)
        conf_pool_free(&known->pool);
    known->stamp = stamp_of(&known->pool, name);
    return outcome;
}

void compute_drift_accept(struct compute *compute, const char *name)
{
    struct compute_drift *known = &compute->drift;
    compute_drift_end(known);
    if (!name || load(known, name, NULL) != DONE)
        return;
    known->block = block_of(&known->pool);
    known->loaded = known->pool;
    known->pool = (struct conf_pool){0};
    load(known, name, NULL);
}

void compute_drift_end(struct compute_drift *known)
{
    conf_pool_free(&known->pool);
    conf_pool_free(&known->loaded);
    free(known->block);
    *known = (struct compute_drift){0};
}

/*
 * Report drift if somebody has edited the agent's block in slurm.conf.
 * @return Whether drift was reported.
 */
static bool check_block(struct compute *compute)
{
    const char *written = compute->drift.block;
    AUTO_FREE char *block = block_of(&compute->drift.pool);
    if (!block || !written || !strcmp(block, written))
        return false;
    size_t start = 0; /* The offset of the first line that differs. */
    for (size_t i = 0; block[i] == written[i]; i++)
        start = block[i] == '\n' ? i + 1 : start;
    size_t length = strcspn(block + start, "\n");
    bool added = length && !memmem(written, strlen(written), block + start, length + 1);
    const char *line = (added || !written[start] ? block : written) + start;
    length = strcspn(line, "\n");
    report(compute,
           "The block of noriad in %s was changed: it %s \"%.*s\". Configure that, or "
           "restart noriad to restore the block.",
           compute->file, line == written + start ? "lacks" : "has",
           length < QUOTE_MAX ? (int)length : QUOTE_MAX, line);
    return true;
}

/*
 * Report drift if a setting that the agent manages appears in slurm.conf outside the block that the
 * agent writes.
 * @return Whether drift was reported.
 */
static bool check_others(struct compute *compute)
{
    const struct conf_pool *pool = &compute->drift.pool;
    const struct lyd_node *top =
        compute_top(compute->backend->schema, compute->backend->agent->running);
    for (size_t i = 0; i < pool->setting_count; i++) {
        const struct conf_setting *setting = &pool->settings[i];
        if (!conf_is_replaced(setting, top))
            continue;
        report(compute,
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
    CLEANUP(error_clear) struct error err = {0};
    if (known->postponed && !compute->change) {
        known->postponed = false;
        compute_look(compute);
    }
    if (compute->change || compute->plans ||
        (known->stamp == stamp_of(&known->pool, compute->file) && !known->unreadable))
        return;
    known->unreadable = load(known, compute->file, &err) != DONE;
    if (known->unreadable)
        report(compute, "%s", error_message(&err));
    known->edited = known->unreadable || check_block(compute) || check_others(compute);
    if (!known->edited)
        compute_look(compute);
}

/* Detecting changes of the running slurmctld. */

static void report_overrides(struct compute *compute, const struct compute_overrides *overrides)
{
    CLEANUP(text_free) struct text list = {0};
    char more[128] = "";
    size_t length = 0, told = 0;
    for (; told < overrides->count; told++) {
        text_add_string(&list, told ? "; " : "");
        compute_override_describe(&overrides->items[told], &list);
        if (list.length > LIST_MAX)
            break;
        length = list.length;
    }
    if (told < overrides->count)
        snprintf(more, sizeof(more), "%s%zu %s, which \"noria call preview-pool\" lists",
                 told ? "; and " : "", overrides->count - told, told ? "more" : "settings");
    report(compute,
           "slurmctld differs from %s: %.*s%s. Configure that, or run 'scontrol reconfigure' "
           "to restore the file's settings.",
           compute->file, (int)length, text_string(&list), more);
}

void compute_drift_check_state(struct compute *compute, const struct compute_state *state)
{
    const struct compute_drift *known = &compute->drift;
    CLEANUP(compute_overrides_free) struct compute_overrides overrides = {0};
    if (!known->block || known->edited)
        return;
    compute->drift.postponed = compute->change || compute->reading.begun < compute->changed;
    if (known->postponed)
        return;
    compute_overrides_find(&(struct compute_files){.present = &known->pool}, state, &overrides);
    if (overrides.count)
        report_overrides(compute, &overrides);
    else
        report(compute, "%s", "");
}
