/*
 * What is known of the configured groups beside LVM's metadata.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/storage/storage.h"
#include "base/array.h"

static struct storage_item *find(const struct storage *storage, const char *name)
{
    for (size_t i = 0; i < storage->item_count; i++)
        if (!strcmp(storage->items[i].name, name))
            return &storage->items[i];
    return NULL;
}

void storage_applied_set(struct storage *storage, const struct snapshot *applied)
{
    uv_mutex_lock(&storage->lock);
    struct snapshot *before = storage->applied;
    storage->applied = snapshot_ref(applied);
    uv_mutex_unlock(&storage->lock);
    snapshot_unref(before);
}

struct snapshot *storage_applied(struct storage *storage)
{
    uv_mutex_lock(&storage->lock);
    struct snapshot *applied = snapshot_ref(storage->applied);
    uv_mutex_unlock(&storage->lock);
    return applied;
}

void storage_items_set(struct storage *storage, const struct snapshot *running)
{
    const struct entry_list list = lookup_list(storage->backend->schema, running, STORAGE_GROUP);
    struct storage_item *items = calloc(list.count + 1, sizeof(*items));
    if (!items)
        return;
    uv_mutex_lock(&storage->lock);
    for (size_t i = 0; i < list.count; i++) {
        const char *name = leaf_value(list.entries[i]->node, "name");
        const struct storage_item *before = find(storage, name);
        if (before)
            items[i] = *before;
        else
            snprintf(items[i].name, sizeof(items[i].name), "%s", name);
    }
    free(storage->items);
    storage->items = items;
    storage->item_count = list.count;
    uv_mutex_unlock(&storage->lock);
}

void storage_item_read(struct storage *storage, const char *name, struct storage_item *item)
{
    uv_mutex_lock(&storage->lock);
    const struct storage_item *found = find(storage, name);
    *item = found ? *found : (struct storage_item){0};
    uv_mutex_unlock(&storage->lock);
}

void storage_item_blame(struct storage *storage, const char *name, const char *fault)
{
    uv_mutex_lock(&storage->lock);
    struct storage_item *item = find(storage, name);
    bool news = item && strcmp(item->fault, fault) != 0;
    if (item) {
        snprintf(item->fault, sizeof(item->fault), "%s", fault);
        item->known = true;
    }
    uv_mutex_unlock(&storage->lock);
    if (news && *fault)
        log_warning(AREA_STORAGE, "%s is not as it is configured: %s", name, fault);
}

bool storage_item_order(struct storage *storage, const char *name, const struct order *order)
{
    uv_mutex_lock(&storage->lock);
    struct storage_item *item = find(storage, name);
    if (item)
        item->order = *order;
    uv_mutex_unlock(&storage->lock);
    return item;
}
