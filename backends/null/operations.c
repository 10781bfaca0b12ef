/*
 * The operations of the null backend.
 */
#include "backends/null/operations.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "base/timer.h"

/* A call that ends later. */
struct null_call {
    uv_timer_t *timer;
    struct backend_call *call;
    LIST_ENTRY(null_call) link;
};

/* The value that is held of the item that an action was asked of. */
static void put_held(struct null_backend *null, struct backend_call *call)
{
    AUTO_FREE char *key =
        lyd_parent(call->request) ? entry_key_of(lyd_parent(call->request)) : NULL;
    uv_mutex_lock(&null->lock);
    for (const struct held *item = null->items; key && item; item = item->next)
        if (!strcmp(item->key, key))
            state_add(call->reply, "held", item->value);
    uv_mutex_unlock(&null->lock);
}

static enum outcome perform(struct backend_call *call)
{
    const char *outcome = leaf_value(call->request, "outcome");
    if (!strcmp(outcome, "refuse"))
        return refuse(&call->error, TAG_IN_USE, NULL, "The null backend was told to refuse.");
    if (!strcmp(outcome, "fail"))
        return fail(&call->error, TAG_OPERATION_FAILED, NULL, "The null backend was told to fail.");
    if (!leaf_flag(call->request, "spoil"))
        state_add(call->reply, "said", leaf_value(call->request, "say"));
    put_held(call->backend->data, call);
    return DONE;
}

static void end_call(struct null_call *late, enum outcome outcome)
{
    LIST_REMOVE(late, link);
    call_done(late->call, outcome);
    timer_free(late->timer);
    free(late);
}

static void dawdled(uv_timer_t *timer)
{
    struct null_call *late = timer->data;
    end_call(late, perform(late->call));
}

static void run_perform(struct backend *backend, struct backend_call *call)
{
    struct null_backend *null = backend->data;
    uint64_t delay = leaf_number(call->request, "delay");
    if (!delay) {
        call_done(call, perform(call));
        return;
    }
    struct null_call *late = xmalloc(sizeof(*late));
    *late = (struct null_call){.timer = timer_new(backend->loop, late), .call = call};
    LIST_INSERT_HEAD(&null->calls, late, link);
    uv_timer_start(late->timer, dawdled, delay, 0);
}

void null_operations_stop(struct null_backend *null)
{
    for (struct null_call *late; (late = LIST_FIRST(&null->calls));)
        end_call(late,
                 fail(&late->call->error, TAG_OPERATION_FAILED, NULL, "The agent is ending."));
}

static void run_list_held(struct backend *backend, struct backend_call *call)
{
    struct null_backend *null = backend->data;
    uv_mutex_lock(&null->lock);
    for (const struct held *item = null->items; item; item = item->next) {
        struct lyd_node *node = state_add_row(call->reply, "item", NULL, NULL);
        state_add(node, "name", item->key);
        state_add(node, "value", item->value);
    }
    uv_mutex_unlock(&null->lock);
    call_done(call, DONE);
}

const struct backend_operation null_operations[] = {
    {.path = "/noria-null:perform", .run = run_perform},
    {.path = "/noria-null:list-held", .run = run_list_held, .reads = true},
    {.path = "/noria-null:null/item/perform", .run = run_perform},
    {.path = "/noria-null:judge", .run = null_judge},
    {.path = "/noria-null:sum", .run = null_sum, .reads = true},
    {0},
};
