/*
 * The operations of the null backend.
 */
#include "backends/null/operations.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"

/* A call that ends later. */
struct null_call {
    uv_timer_t timer;
    struct null_backend *null;
    struct backend_call *call;
    struct null_call *next;
};

/* The value that is held of the item that an action was asked of. */
static void put_held(struct null_backend *null, struct backend_call *call)
{
    char *key = lyd_parent(call->request) ? entry_key_of(lyd_parent(call->request)) : NULL;
    uv_mutex_lock(&null->lock);
    for (const struct held *item = null->items; key && item; item = item->next)
        if (!strcmp(item->key, key))
            state_put(call->reply, "held", item->value);
    uv_mutex_unlock(&null->lock);
    free(key);
}

static enum outcome perform(struct backend_call *call)
{
    const char *outcome = leaf_value(call->request, "outcome");
    if (!strcmp(outcome, "refuse"))
        return refuse(&call->error, TAG_IN_USE, NULL, "The null backend was told to refuse.");
    if (!strcmp(outcome, "fail"))
        return fail(&call->error, TAG_OPERATION_FAILED, NULL, "The null backend was told to fail.");
    if (!leaf_flag(call->request, "spoil"))
        state_put(call->reply, "said", leaf_value(call->request, "say"));
    put_held(call->backend->data, call);
    return DONE;
}

static void free_call(uv_handle_t *timer)
{
    free(timer->data);
}

static void dawdled(uv_timer_t *timer)
{
    struct null_call *late = timer->data, **at = &late->null->calls;
    while (*at != late)
        at = &(*at)->next;
    *at = late->next;
    call_done(late->call, perform(late->call));
    uv_close((uv_handle_t *)timer, free_call);
}

static void run_perform(struct backend *backend, struct backend_call *call)
{
    struct null_backend *null = backend->data;
    uint64_t delay = leaf_number(call->request, "delay");
    struct null_call *late = delay ? calloc(1, sizeof(*late)) : NULL;
    if (!late) {
        call_done(call, perform(call));
        return;
    }
    *late = (struct null_call){.null = null, .call = call, .next = null->calls};
    null->calls = late;
    uv_timer_init(backend->loop, &late->timer);
    late->timer.data = late;
    uv_timer_start(&late->timer, dawdled, delay, 0);
}

void null_operations_stop(struct null_backend *null)
{
    while (null->calls) {
        struct null_call *late = null->calls;
        null->calls = late->next;
        fail(&late->call->error, TAG_OPERATION_FAILED, NULL, "The agent is ending.");
        call_done(late->call, FAILED);
        uv_close((uv_handle_t *)&late->timer, free_call);
    }
}

static void run_list_held(struct backend *backend, struct backend_call *call)
{
    struct null_backend *null = backend->data;
    uv_mutex_lock(&null->lock);
    for (const struct held *item = null->items; item; item = item->next) {
        struct lyd_node *node = state_put_row(call->reply, "item", NULL, NULL);
        state_put(node, "name", item->key);
        state_put(node, "value", item->value);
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
