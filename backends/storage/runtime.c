/*
 * The state that the agent keeps in memory for each configured volume group, in addition to LVM's
 * metadata.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/storage/nesting.h"
#include "backends/storage/places.h"
#include "backends/storage/storage.h"
#include "base/milliseconds.h"

static struct storage_runtime *find(const struct storage *storage, const char *name)
{
    for (size_t i = 0; i < storage->runtime_count; i++)
        if (!strcmp(storage->runtimes[i].name, name))
            return &storage->runtimes[i];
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

/* The groups are started in the order of their runtimes, so put each before its inner groups. */
static void put_outer_first(struct storage *storage, const struct places *places)
{
    for (size_t i = places->count; i-- > 0;) {
        for (size_t j = i + 1; j < places->count; j++) {
            const struct place *outer = &places->list[i], *inner = &places->list[j];
            if (!nesting_is_below(inner->volume.mount_point, outer->volume.mount_point))
                continue;
            struct storage_runtime *from = find(storage, outer->group.name),
                                   *to = find(storage, inner->group.name);
            if (from <= to)
                continue;
            const struct storage_runtime moved = *from;
            memmove(to + 1, to, (size_t)(from - to) * sizeof(moved));
            *to = moved;
        }
    }
}

void storage_runtimes_set(struct storage *storage, const struct snapshot *running)
{
    const struct entry_list list = lookup_list(storage->backend->schema, running, STORAGE_GROUP);
    struct storage_runtime *runtimes = xcalloc(list.count, sizeof(*runtimes));
    CLEANUP(places_free) struct places places = {0};

    places_add(&places, storage, running);
    uv_mutex_lock(&storage->lock);
    for (size_t i = 0; i < list.count; i++) {
        const char *name = leaf_value(list.entries[i]->node, "name");
        const struct storage_runtime *before = find(storage, name);
        runtimes[i].since = milliseconds_now();
        if (before)
            runtimes[i] = *before;
        else
            snprintf(runtimes[i].name, sizeof(runtimes[i].name), "%s", name);
    }
    free(storage->runtimes);
    storage->runtimes = runtimes;
    storage->runtime_count = list.count;
    put_outer_first(storage, &places);
    uv_mutex_unlock(&storage->lock);
}

void storage_runtime_read(struct storage *storage, const char *name,
                          struct storage_runtime *runtime)
{
    uv_mutex_lock(&storage->lock);
    const struct storage_runtime *found = find(storage, name);
    *runtime = found ? *found : (struct storage_runtime){0};
    uv_mutex_unlock(&storage->lock);
}

void storage_runtime_set_fault(struct storage *storage, const char *name, const char *fault)
{
    uv_mutex_lock(&storage->lock);
    struct storage_runtime *runtime = find(storage, name);
    bool news = runtime && strcmp(runtime->fault, fault) != 0;
    if (runtime && (news || !runtime->known)) {
        atomic_fetch_add(&storage->changes, 1);
        snprintf(runtime->fault, sizeof(runtime->fault), "%s", fault);
        runtime->known = true;
    }
    uv_mutex_unlock(&storage->lock);
    if (news && *fault)
        log_warning(AREA_STORAGE, "%s is not as it is configured: %s", name, fault);
}

bool storage_runtime_set_order(struct storage *storage, const char *name, const struct order *order)
{
    uv_mutex_lock(&storage->lock);
    struct storage_runtime *runtime = find(storage, name);
    if (runtime && runtime->order.kind != order->kind) {
        runtime->known = false;
        runtime->since = milliseconds_now();
    }
    if (runtime)
        runtime->order = *order;
    uv_mutex_unlock(&storage->lock);
    return runtime;
}
