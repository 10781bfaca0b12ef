/*
 * The operational state of volumes. Any thread.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "backends/volume/drbd/keywords.h"
#include "backends/volume/use/mounts.h"
#include "backends/volume/volume.h"

/* Add a leaf-list entry for each enum drbd_reason bit in reasons. */
static void add_reasons(struct lyd_node *node, const char *leaf, unsigned reasons)
{
    static const char *const names[] = {"user", "no-data",    "fencing", "quorum",
                                        "peer", "dependency", "other"};
    for (size_t i = 0; i < COUNT(names); i++)
        if (reasons & 1U << i)
            state_add(node, leaf, names[i]);
}

/* Add a statistic, unless DRBD has given no number for it. */
static void add_figure(struct lyd_node *node, const char *leaf, uint64_t value, bool unknown)
{
    if (!unknown)
        state_add_number(node, leaf, value);
}

/* Peers. */

static void add_progress(struct lyd_node *node, const struct drbd_peer_device *device)
{
    char text[24];
    double done = drbd_done(device);
    if (done < 0)
        return;
    snprintf(text, sizeof(text), "%.2f", done > 100 ? 100 : done);
    state_add(node, "done", text);
    if (!device->rate)
        return;
    state_add_number(node, "rate", device->rate);
    if (device->out_of_sync / device->rate <= UINT32_MAX)
        state_add_number(node, "time-left", device->out_of_sync / device->rate);
}

static void add_peer_device(struct lyd_node *node, const struct drbd_peer_device *device)
{
    state_add(node, "replication-state", drbd_known(device->replication));
    state_add(node, "disk-state", drbd_known(device->disk));
    state_add(node, "client", drbd_known(device->client));
    add_reasons(node, "resync-suspended", device->suspended);
    add_progress(node, device);
    add_figure(node, "out-of-sync", device->out_of_sync, device->unknown & DRBD_OUT_OF_SYNC);
    add_figure(node, "statistics/received", device->received, device->unknown & DRBD_RECEIVED);
    add_figure(node, "statistics/sent", device->sent, device->unknown & DRBD_SENT);
    add_figure(node, "statistics/pending", device->pending, device->unknown & DRBD_PENDING);
    add_figure(node, "statistics/unacked", device->unacked, device->unknown & DRBD_UNACKED);
}

/*
 * Add a `peer` list entry for each other node of the resource.
 * @param resource NULL if the resource is down. The entries then have only names.
 */
static void add_peers(struct lyd_node *node, const struct volume *volume,
                      const struct drbd_resource *resource, const struct lyd_node *configured)
{
    CHILDREN(configured, "node", child) {
        const char *name = leaf_value(child, "name");
        if (!strcmp(name, volume->node))
            continue;
        struct lyd_node *peer = state_add_row(node, "peer", name, NULL);
        if (!resource)
            continue;
        const struct drbd_connection *connection =
            volume_connection_to(resource, configured, volume->node, name);
        state_add(peer, "connection-state",
                  connection ? drbd_known(connection->state) : "StandAlone");
        state_add(peer, "role", connection ? connection->role : "Unknown");
        state_add(peer, "congested", connection ? drbd_known(connection->congested) : NULL);
        state_add_time(peer, "last-change", connection ? connection->changed : 0);
    }
}

/* Volumes. */

static void add_volume_peers(struct lyd_node *node, const struct volume *volume,
                             const struct drbd_resource *resource,
                             const struct lyd_node *configured, unsigned number)
{
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *connection = &resource->connections[i];
        const struct drbd_peer_device *device = drbd_peer_device_find(connection, number);
        if (!device)
            continue;
        struct lyd_node *peer = state_add_row(
            node, "peer", volume_peer_name(configured, volume->node, connection->name), NULL);
        add_peer_device(peer, device);
    }
}

static void add_verification(struct lyd_node *node, const struct volume_runtime *runtime,
                             unsigned number)
{
    for (size_t i = 0; runtime && i < runtime->verification_count; i++) {
        const struct volume_verification *check = &runtime->verifications[i];
        if (check->volume != number)
            continue;
        state_add_time(node, "last-verification/started", check->started);
        state_add_time(node, "last-verification/ended", check->ended);
        state_add(node, "last-verification/result", volume_result_name(check->result));
        if (check->ended)
            state_add_number(node, "last-verification/differences", check->differences);
    }
}

static void add_device(struct lyd_node *node, const struct drbd_device *device)
{
    char path[32];
    snprintf(path, sizeof(path), "/dev/drbd%u", device->minor);
    state_add(node, "device", device->minor == DRBD_NO_MINOR ? NULL : path);
    state_add(node, "disk-state", drbd_known(device->disk));
    state_add(node, "client", drbd_known(device->client));
    state_add(node, "quorum", drbd_known(device->quorum));
    add_figure(node, "size", device->size, device->unknown & DRBD_SIZE);
    add_figure(node, "statistics/read", device->read, device->unknown & DRBD_READ);
    add_figure(node, "statistics/written", device->written, device->unknown & DRBD_WRITTEN);
    add_figure(node, "statistics/al-writes", device->al_writes, device->unknown & DRBD_AL_WRITES);
    add_figure(node, "statistics/bm-writes", device->bm_writes, device->unknown & DRBD_BM_WRITES);
    add_figure(node, "statistics/upper-pending", device->upper_pending,
               device->unknown & DRBD_UPPER_PENDING);
    add_figure(node, "statistics/lower-pending", device->lower_pending,
               device->unknown & DRBD_LOWER_PENDING);
    state_add(node, "statistics/al-suspended", drbd_known(device->al_suspended));
    state_add(node, "statistics/blocked", drbd_known(device->blocked));
}

static void add_volumes(struct lyd_node *node, const struct volume *volume,
                        const struct drbd_resource *resource, const struct volume_runtime *runtime,
                        const struct lyd_node *configured)
{
    AUTO_FREE char *mounts = volume_has_file_system(configured) ? volume_mounts() : NULL;

    CHILDREN(node, "volume", place) {
        struct lyd_node *child = (struct lyd_node *)place;
        unsigned number = leaf_number(child, "number");
        const struct drbd_device *device = drbd_device_find(resource, number);
        if (device)
            add_device(child, device);
        add_verification(child, runtime, number);
        if (device && device->minor != DRBD_NO_MINOR && child_node(child, "file-system"))
            state_add_flag(child, "file-system/mounted",
                           volume_is_mounted(mounts, device->minor, NULL));
        add_volume_peers(child, volume, resource, configured, number);
    }
}

/* Resources. */

static void add_services(struct lyd_node *node, const struct volume_runtime *runtime)
{
    struct ledger_service service;

    EACH_OWN_SERVICE(node, child) {
        if (!ledger_service_get(runtime->ledger, leaf_value(child, "name"), &service))
            service.state = SERVICE_STOPPED;
        else if (service.state == SERVICE_RUNNING && runtime->on_trial)
            service.state = SERVICE_STARTING;
        state_add((struct lyd_node *)child, "state", ledger_state_name(service.state));
    }
}

static void add_resource(struct lyd_node *node, const struct volume *volume,
                         const struct lyd_node *configured)
{
    const char *name = leaf_value(configured, "name");
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, name);
    const struct volume_runtime *runtime = volume_runtime_find(volume, name);
    state_add(node, "role", resource ? resource->role : NULL);
    if (runtime) {
        state_add(node, "fault", runtime->fault);
        state_add(node, "outage", *runtime->outage ? runtime->outage : NULL);
        add_services(node, runtime);
    }
    if (runtime && runtime->order.kind)
        order_add_state(&runtime->order, volume_order_name(runtime->order.kind), node);
    add_peers(node, volume, resource, configured);
    if (!resource)
        return;
    add_reasons(node, "suspended", resource->suspended);
    state_add(node, "write-ordering", drbd_known(resource->write_ordering));
    state_add(node, "may-promote", drbd_known(resource->may_promote));
    if (resource->promotion_score >= 0)
        state_add_number(node, "promotion-score", (uint64_t)resource->promotion_score);
    if (runtime && runtime->scored && volume_is_clustered(configured))
        state_add_number(node, "cluster-score", runtime->score);
    state_add(node, "force-io-failures", drbd_known(resource->force_io_failures));
    state_add_flag(node, "split-brain", runtime && runtime->split_brain);
    state_add_time(node, "last-change", resource->changed);
    add_volumes(node, volume, resource, runtime, configured);
}

static void add_versions(struct lyd_node *node, const struct volume *volume)
{
    if (*volume->module)
        state_add(node, "drbd/module-version", volume->module);
    if (*volume->utilities)
        state_add(node, "drbd/utilities-version", volume->utilities);
}

enum outcome volume_operational(struct backend *backend, const struct state_request *request,
                                struct error *err)
{
    struct volume *volume = backend->data;
    atomic_store(&volume->wanted, true);
    uv_mutex_lock(&volume->lock);
    for (size_t i = 0; i < request->count; i++) {
        const struct entry *entry = request->entries[i];
        if (!strcmp(entry->unit->path, VOLUME_RESOURCE))
            add_resource(request->nodes[i], volume, entry->node);
        else if (!strcmp(entry->unit->path, VOLUME_TOP))
            add_versions(request->nodes[i], volume);
    }
    uv_mutex_unlock(&volume->lock);
    return DONE;
}
