/*
 * Orders on resources: down, disconnect, pause-sync.
 */
#include <string.h>

#include "agent/core/agent.h"
#include "backends/volume/volume.h"

/* The action that gives an order brings it about, too. */
static bool hold(void *arg, const char *name, const struct order *order, enum order_cause cause)
{
    struct volume *volume = arg;
    struct volume_item *item = volume_item_find(volume, name);
    if (!item || !item->configured)
        return false;
    item->may_be_paused = item->may_be_paused || item->order.kind == VOLUME_ORDER_PAUSE_SYNC;
    uv_mutex_lock(&volume->lock);
    item->order = *order;
    uv_mutex_unlock(&volume->lock);
    if (cause == ORDER_ENDED) {
        item->owed = true;
        item->obey_again = 0;
        volume_obey_owed(volume);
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
    .area = AREA_VOLUME,
    .kinds = kinds,
    .unit = VOLUME_RESOURCE,
    .hold = hold,
};

bool volume_orders_open(struct volume *volume)
{
    volume->orders = orders_open(&type, volume->backend->agent, volume);
    return volume->orders;
}

const char *volume_order_name(unsigned kind)
{
    return kinds[kind].name;
}
