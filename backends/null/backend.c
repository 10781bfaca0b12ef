/*
 * The null backend.
 */
#include "backends/null/backend.h"
#include "agent/core/state.h"
#include "backends/null/area.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/null/area.h"
#include "backends/null/operations.h"
#include "base/timer.h"

/* The items before an apply, for its revert; and a step that ends later. */
struct null_plan {
    struct held *before;
    enum outcome outcome;
};

static void free_items(struct held *items)
{
    struct held *next;
    for (; items; items = next) {
        next = items->next;
        free(items->key);
        free(items->value);
        free(items);
    }
}

/* Put a copy of a key and its value at the head of a list. */
static void add_item(struct held **items, const char *key, const char *value)
{
    struct held *item = xmalloc(sizeof(*item));
    *item = (struct held){.key = xstrdup(key), .value = xstrdup(value), .next = *items};
    *items = item;
}

static void drop_item(struct null_backend *null, const char *key)
{
    for (struct held **at = &null->items; *at; at = &(*at)->next) {
        if (!strcmp((*at)->key, key)) {
            struct held *gone = *at;
            *at = gone->next;
            gone->next = NULL;
            free_items(gone);
            return;
        }
    }
}

static void hold_item(struct null_backend *null, const struct entry *entry)
{
    drop_item(null, entry->key);
    add_item(&null->items, entry->key, leaf_value(entry->node, "value"));
}

/* The module's other lists are there for their rules alone. */
static bool is_item(const struct unit *unit)
{
    return unit->list && !strcmp(unit->list->name, "item");
}

static void hold_changes(struct null_backend *null, const struct change_set *changes)
{
    uv_mutex_lock(&null->lock);
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (!is_item(change->unit))
            continue;
        if (change->after)
            hold_item(null, change->after);
        else
            drop_item(null, change->before->key);
    }
    uv_mutex_unlock(&null->lock);
}

static enum outcome null_start(struct backend *backend, const struct snapshot *running,
                               struct error *err)
{
    struct null_backend *null = xcalloc(1, sizeof(*null));
    uv_mutex_init(&null->lock);
    backend->data = null;
    EACH_ENTRY(backend->schema, running, "/noria-null:null/item", entry)
        hold_item(null, entry);
    backend_report_up(backend);
    return DONE;
}

static void null_stop(struct backend *backend)
{
    struct null_backend *null = backend->data;
    null_operations_stop(null);
    free_items(null->items);
    uv_mutex_destroy(&null->lock);
    free(null);
}

/* What an item wants a step to do. */
static enum outcome behave(const struct entry *entry, const char *step_name, struct error *err)
{
    const char *behaviour = leaf_value(entry->node, step_name);
    AUTO_FREE char *path = lyd_path(entry->node, LYD_PATH_STD, NULL, 0);
    if (!strcmp(behaviour, "refuse"))
        return refuse(err, TAG_INVALID_VALUE, path,
                      "The null backend was told to refuse this item in %s.", step_name);
    if (!strcmp(behaviour, "fail"))
        return fail(err, TAG_OPERATION_FAILED, path, "The null backend was told to fail in %s.",
                    step_name);
    return DONE;
}

static void dawdled(uv_timer_t *timer)
{
    struct backend_step *step = timer->data;
    struct null_plan *plan = step->plan;
    timer_free(timer);
    step_done(step, plan->outcome);
}

/* End a step, after as long as its slowest item wants. */
static void end_step(struct backend_step *step, const char *step_name)
{
    struct null_plan *plan = step->plan;
    uint64_t delay = 0;
    plan->outcome = DONE;
    for (size_t i = 0; i < step->changes->count && plan->outcome == DONE; i++) {
        const struct change *change = &step->changes->changes[i];
        if (!change->after || !is_item(change->unit))
            continue;
        uint64_t wanted = leaf_number(change->after->node, "delay");
        delay = wanted > delay ? wanted : delay;
        plan->outcome = behave(change->after, step_name, &step->error);
    }
    log_debug(AREA_NULL, "%s of %zu changes, after %lu ms", step_name, step->changes->count,
              (unsigned long)delay);
    if (delay)
        uv_timer_start(timer_new(step->backend->loop, step), dawdled, delay, 0);
    else
        step_done(step, plan->outcome);
}

static void null_prepare(struct backend *backend, struct backend_step *step)
{
    step->plan = xcalloc(1, sizeof(struct null_plan));
    end_step(step, "prepare");
}

static bool is_to_fail(const struct backend_step *step)
{
    for (size_t i = 0; i < step->changes->count; i++) {
        const struct change *change = &step->changes->changes[i];
        if (change->after && is_item(change->unit) &&
            strcmp(leaf_value(change->after->node, "apply"), "accept") != 0)
            return true;
    }
    return false;
}

static void null_apply(struct backend *backend, struct backend_step *step)
{
    struct null_backend *null = backend->data;
    struct null_plan *plan = step->plan;
    if (!is_to_fail(step)) { /* else nothing is done half */
        for (const struct held *item = null->items; item; item = item->next)
            add_item(&plan->before, item->key, item->value);
        hold_changes(null, step->changes);
    }
    end_step(step, "apply");
}

static void null_revert(struct backend *backend, struct backend_step *step)
{
    struct null_backend *null = backend->data;
    struct null_plan *plan = step->plan;
    uv_mutex_lock(&null->lock);
    free_items(null->items);
    null->items = plan->before;
    plan->before = NULL;
    uv_mutex_unlock(&null->lock);
    end_step(step, "revert");
}

static void null_release(struct backend *backend, void *plan)
{
    if (plan)
        free_items(((struct null_plan *)plan)->before);
    free(plan);
}

static enum outcome null_operational(struct backend *backend, const struct state_request *request,
                                     struct error *err)
{
    struct null_backend *null = backend->data;
    uv_mutex_lock(&null->lock);
    for (size_t i = 0; i < request->count; i++) {
        const struct held *item = is_item(request->entries[i]->unit) ? null->items : NULL;
        while (item && strcmp(item->key, request->entries[i]->key) != 0)
            item = item->next;
        if (item)
            state_add(request->nodes[i], "held", item->value);
    }
    uv_mutex_unlock(&null->lock);
    return DONE;
}

static const char *const null_claims[] = {"/noria-null:null", NULL};

struct log_area null_area = {.name = "null"};

static const struct yang_module modules[] = {{.name = "noria-null"}, {.name = NULL}};

const struct backend_ops null_backend = {
    .name = "null",
    .summary = "nothing: for tests",
    .claims = null_claims,
    .operations = null_operations,
    .modules = modules,
    .log_area = AREA_NULL,
    .for_tests = true,
    .start = null_start,
    .prepare = null_prepare,
    .apply = null_apply,
    .revert = null_revert,
    .release = null_release,
    .operational = null_operational,
    .stop = null_stop,
};
