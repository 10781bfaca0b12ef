/*
 * The state that the agent keeps in memory for each configured resource, in addition to the table
 * of the kernel's state.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/volume.h"
#include "base/array.h"
#include "base/string_match.h"

/* The maximum number of removed resources whose state is kept, in case a rollback restores them. */
#define RETIRED_MOST 256

struct volume_runtime *volume_runtime_find(const struct volume *volume, const char *name)
{
    for (size_t i = 0; i < volume->runtime_count; i++)
        if (!strcmp(volume->runtimes[i].name, name))
            return &volume->runtimes[i];
    return NULL;
}

static void free_runtime(struct volume_runtime *runtime)
{
    for (size_t i = 0; i < VOLUME_FAULTS; i++)
        free(runtime->faults[i]);
    ledger_free(runtime->ledger);
    free(runtime->verifications);
    free(runtime->disks);
}

struct volume_runtime *volume_runtime_add(struct volume *volume, const char *name)
{
    struct volume_runtime *runtime = volume_runtime_find(volume, name);

    if (runtime)
        return runtime;
    struct volume_runtime added = {.ledger = ledger_open(volume->folder, name, &volume->ending)};
    snprintf(added.name, sizeof(added.name), "%s", name);
    uv_mutex_lock(&volume->lock);
    ARRAY_APPEND(volume->runtimes, volume->runtime_count, volume->runtime_room, added);
    uv_mutex_unlock(&volume->lock);
    return &volume->runtimes[volume->runtime_count - 1];
}

static void forget_retired(struct volume *volume, struct volume_runtime *runtime)
{
    free_runtime(runtime);
    memmove(runtime, runtime + 1,
            (size_t)(&volume->retired[--volume->retired_count] - runtime) * sizeof(*runtime));
}

/*
 * Move the state that a removed resource needs if a rollback restores it: its disks, and what is
 * known of the age of its data. Leave all other fields unchanged.
 */
static void move_stored(struct volume_runtime *to, struct volume_runtime *from)
{
    to->known = from->known;
    to->ahead = from->ahead;
    to->stranger = from->stranger;
    to->disks = from->disks;
    to->disk_count = from->disk_count;
    to->disk_room = from->disk_room;
    from->disks = NULL;
}

void volume_runtime_drop(struct volume *volume, struct volume_runtime *runtime)
{
    if (volume->retired_count == RETIRED_MOST)
        forget_retired(volume, volume->retired);
    struct volume_runtime retired = {0};
    memcpy(retired.name, runtime->name, sizeof(runtime->name));
    move_stored(&retired, runtime);
    ARRAY_APPEND(volume->retired, volume->retired_count, volume->retired_room, retired);
    uv_mutex_lock(&volume->lock);
    free_runtime(runtime);
    memmove(runtime, runtime + 1,
            (size_t)(&volume->runtimes[--volume->runtime_count] - runtime) * sizeof(*runtime));
    uv_mutex_unlock(&volume->lock);
    state_file_changed(volume->stored_state);
}

static void configure(struct volume *volume, const struct lyd_node *node, bool goes_back)
{
    struct volume_runtime *runtime = volume_runtime_add(volume, leaf_value(node, "name"));
    for (size_t i = 0; !runtime->configured && i < volume->retired_count; i++) {
        if (strcmp(volume->retired[i].name, runtime->name) != 0)
            continue;
        if (goes_back && !runtime->disks)
            move_stored(runtime, &volume->retired[i]);
        forget_retired(volume, &volume->retired[i]);
        break;
    }
    uv_mutex_lock(&volume->lock);
    /*
     * Reload the operator's order (such as down), because a rollback may have restored a removed
     * resource.
     */
    if (!runtime->configured && volume->orders)
        orders_read(volume->orders, runtime->name, &runtime->order);
    runtime->configured = true;
    uv_mutex_unlock(&volume->lock);
    volume_disks_set(runtime, node);
}

void volume_runtimes_set(struct volume *volume, bool goes_back)
{
    EACH_ENTRY(volume->backend->schema, volume->running, VOLUME_RESOURCE, entry)
        configure(volume, entry->node, goes_back);
    for (size_t i = 0; i < volume->runtime_count; i++) {
        struct volume_runtime *runtime = &volume->runtimes[i];
        if (!runtime->configured || volume_node_of(volume, runtime->name))
            continue;
        runtime->configured = false;
        volume_observe_removal(volume, runtime->name);
        volume_staleness_update(volume, runtime, NULL);
    }
}

void volume_runtime_set_fault(struct volume *volume, struct volume_runtime *runtime,
                              enum volume_fault kind, const char *fault)
{
    if (same_string(runtime->faults[kind], fault))
        return;
    if (fault)
        log_warning(AREA_VOLUME, "%s: %s", runtime->name, fault);
    uv_mutex_lock(&volume->lock);
    free(runtime->faults[kind]);
    runtime->faults[kind] = xstrdup(fault);
    runtime->fault = NULL;
    for (size_t i = 0; !runtime->fault && i < VOLUME_FAULTS; i++)
        runtime->fault = runtime->faults[i];
    uv_mutex_unlock(&volume->lock);
}

void volume_runtimes_free(struct volume *volume)
{
    for (size_t i = 0; i < volume->runtime_count; i++)
        free_runtime(&volume->runtimes[i]);
    for (size_t i = 0; i < volume->retired_count; i++)
        free_runtime(&volume->retired[i]);
    free(volume->runtimes);
    free(volume->retired);
}

const struct lyd_node *volume_node_of(const struct volume *volume, const char *name)
{
    return lookup_node(volume->backend->schema, volume->running, VOLUME_RESOURCE, name);
}

/*
 * Return whether the string `object` names one of the resource's device minors, or the resource's
 * address on this node, such as "ipv4:10.0.0.1:7788".
 */
static bool has_object(const struct volume *volume, const struct lyd_node *resource,
                       const char *object)
{
    const char *port = strrchr(object, ':');
    const struct lyd_node *own = lookup_child(resource, "node", volume->node);

    CHILDREN(resource, "volume", place)
        if (leaf_is(place, "minor", object))
            return true;
    return port && leaf_is(own, "port", port + 1) && strstr(object, leaf_value(own, "address"));
}

const char *volume_name_of(void *arg, const char *object)
{
    const struct volume *volume = arg;
    for (size_t i = 0; i < volume->runtime_count; i++) {
        const char *name = volume->runtimes[i].name;
        const struct lyd_node *node = volume_node_of(volume, name);
        if (node && has_object(volume, node, object))
            return name;
    }
    return object;
}

const char *volume_peer_name(const struct lyd_node *resource, const char *own, const char *name)
{
    /*
     * DRBD 8.4 has no name for its single peer, and calls it "peer". Any other name is a node's
     * real name.
     */
    if (strcmp(name, "peer") != 0)
        return name;
    CHILDREN(resource, "node", node)
        if (!leaf_is(node, "name", own))
            return leaf_value(node, "name");
    return name;
}

const struct drbd_connection *volume_connection_to(const struct drbd_resource *resource,
                                                   const struct lyd_node *node, const char *own,
                                                   const char *peer)
{
    for (size_t i = 0; i < resource->connection_count; i++)
        if (!strcmp(volume_peer_name(node, own, resource->connections[i].name), peer))
            return &resource->connections[i];
    return NULL;
}
