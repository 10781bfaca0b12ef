/*
 * Operators' orders for DRBD resources: down, disconnect and pause-sync.
 */
#include <string.h>

#include "agent/core/agent.h"
#include "backends/volume/volume.h"

/*
 * Record an operator's order for a resource, such as down or disconnect. Reconcile DRBD here only
 * if the order has expired: the action that gives a new order reconciles by itself.
 */
static bool hold(void *arg, const char *name, const struct order *order, enum order_cause cause)
{
    struct volume *volume = arg;
    struct volume_runtime *runtime = volume_runtime_find(volume, name);
    if (!runtime || !runtime->configured)
        return false;
    runtime->may_be_paused =
        runtime->may_be_paused || runtime->order.kind == VOLUME_ORDER_PAUSE_SYNC;
    uv_mutex_lock(&volume->lock);
    runtime->order = *order;
    uv_mutex_unlock(&volume->lock);
    volume_tell_work(volume, runtime);
    if (cause == ORDER_ENDED) {
        runtime->needs_reconcile = true;
        runtime->reconcile_again = 0;
        volume_reconcile_due(volume);
    }
    return true;
}

static const struct order_kind kinds[] = {[VOLUME_ORDER_NONE] = {.name = "none"},
                                          [VOLUME_ORDER_DOWN] = {.name = "down"},
                                          [VOLUME_ORDER_DISCONNECT] = {.name = "disconnect"},
                                          [VOLUME_ORDER_PAUSE_SYNC] = {.name = "pause-sync"},
                                          {0}};

static const struct orders_type type = {
    .file = "volume-orders",
    .object = "volume",
    .area = AREA_VOLUME,
    .kinds = kinds,
    .unit = VOLUME_RESOURCE,
    .hold = hold,
    .only_stored = true,
};

void volume_orders_open(struct volume *volume)
{
    volume->orders = orders_open(&type, volume->backend->agent, volume);
}

const char *volume_order_name(unsigned kind)
{
    return kinds[kind].name;
}
