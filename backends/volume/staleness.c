/*
 * Tracks whether this node's data are current. Without fencing, DRBD calls a disk UpToDate even
 * though the peer has continued to write alone, so the agent applies its own rules:
 *
 * - A resource that has not connected to a peer since it came up may be stale, unless this node was
 *   the last one to be primary alone.
 * - A secondary is stale if somebody has disconnected it from a primary, or if another node stays
 *   primary or VRRP master while the two are disconnected (policy_bypass_step()).
 * - A secondary is stale if a group member that DRBD does not reach reports newer data.
 * - The last good copy is never stale.
 */
#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/volume.h"

/*
 * Return whether a volume lacks the disk that it should have. A Negotiating disk counts as lacking,
 * because it has not been compared with a peer's yet.
 */
static bool lacks_disk(const struct volume_runtime *runtime, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        if ((!strcmp(device->disk, "Diskless") || !strcmp(device->disk, "Negotiating")) &&
            volume_disk_find(runtime, device->volume) &&
            !(device->client && !strcmp(device->client, "true")))
            return true;
    }
    return false;
}

static void set(struct volume *volume, bool *fact, bool value)
{
    if (*fact != value)
        state_file_changed(volume->stored_state);
    *fact = value;
}

static void fall_behind(struct volume *volume, struct volume_runtime *runtime, const char *why)
{
    log_warning(AREA_VOLUME, "%s: the data of this node %s: %s", runtime->name,
                runtime->ahead ? "may have diverged" : "are outdated", why);
    /*
     * If this node had newer data than its peers, both sides have now written. Do not outdate it
     * then: DRBD detects the split brain by itself.
     */
    runtime->to_outdate = !runtime->ahead;
    set(volume, &runtime->met, false);
    set(volume, &runtime->ahead, false);
}

/* Handling DRBD's events. */

/*
 * Handle a change of a connection's state. A deliberate disconnect passes through TearDown or
 * Disconnecting, whereas a lost connection does not.
 */
static void see_connection(struct volume *volume, struct volume_runtime *runtime,
                           const struct drbd_resource *resource, const struct drbd_event *event)
{
    const char *state = drbd_event_get(event, "connection");
    const struct drbd_connection *connection = drbd_connection_of(resource, event);
    if (!state || !strcmp(state, "Connecting"))
        return;
    if (!strcmp(state, "Connected") || !strcmp(state, "WFReportParams")) {
        runtime->greeting = true;
        return;
    }
    runtime->refused = runtime->refused || runtime->greeting;
    runtime->greeting = false;
    if ((!strcmp(state, "TearDown") || !strcmp(state, "Disconnecting")) &&
        !drbd_is_primary(resource) && runtime->met && !(runtime->last_copy && runtime->ahead) &&
        connection && drbd_is_connected(connection) && drbd_has_primary_peer(resource) &&
        volume_facts_of(resource).peers.connected == 1)
        fall_behind(volume, runtime, "it was disconnected from the primary");
}

void volume_staleness_event(struct volume *volume, const struct drbd_event *event)
{
    const char *name = drbd_event_get(event, "name"), *helper = drbd_event_get(event, "helper"),
               *peer = drbd_event_get(event, "conn-name");
    struct volume_runtime *runtime = name ? volume_runtime_find(volume, name) : NULL;
    const struct drbd_resource *resource =
        runtime ? drbd_resource_find(&volume->table, name) : NULL;
    if (!resource || !volume->table.complete)
        return;
    if (event->object == DRBD_CONNECTION && event->action == DRBD_CHANGE)
        see_connection(volume, runtime, resource, event);
    if (event->object == DRBD_CONNECTION || event->object == DRBD_PEER_DEVICE)
        for (size_t i = 0; i < runtime->disk_count; i++)
            runtime->disks[i].probe = true;
    if (event->object == DRBD_HELPER && event->action == DRBD_CALL && helper &&
        !strcmp(helper, "split-brain")) {
        uv_mutex_lock(&volume->lock);
        runtime->split_brain = true;
        uv_mutex_unlock(&volume->lock);
        snprintf(runtime->split_peer, sizeof(runtime->split_peer), "%s", peer ? peer : "");
    }
}

/* Updating the staleness flags from the table of DRBD's state. */

static void note(struct volume *volume, struct volume_runtime *runtime,
                 const struct drbd_resource *resource, struct volume_facts *facts)
{
    const struct peer_counts *peers = &facts->peers;
    if (!runtime->known) /* With no stored state, trust a resource that was already up. */
        set(volume, &runtime->met, resource);
    set(volume, &runtime->known, true);
    if (!resource) {
        set(volume, &runtime->met, false);
        runtime->to_outdate = runtime->greeting = false;
        return;
    }
    if (peers->replicating && peers->replicating == peers->connected)
        runtime->greeting = false;
    if (peers->replicating && peers->replicating == resource->connection_count)
        runtime->refused = false;
    runtime->refused = runtime->refused || peers->refused;
    if (peers->with_disks)
        set(volume, &runtime->stranger, false);
    bool ahead = runtime->ahead;
    if (facts->primary || peers->with_disks || (peers->replicating && peers->primary)) {
        runtime->to_outdate = false;
        set(volume, &runtime->met, true);
        ahead = !peers->current && (facts->primary ? facts->up_to_date : ahead && !peers->primary);
    } else if (lacks_disk(runtime, resource)) {
        /* A disk that is attached later has not been compared with the peer's. */
        set(volume, &runtime->met, false);
    }
    facts->met = runtime->met;
    set(volume, &runtime->last_copy, policy_is_last_copy(facts));
    set(volume, &runtime->ahead, ahead || runtime->last_copy);
}

void volume_staleness_update(struct volume *volume, struct volume_runtime *runtime,
                             const struct lyd_node *node)
{
    struct volume_facts facts = volume_gather(volume, runtime, node);
    if (node) {
        note(volume, runtime, drbd_resource_find(&volume->table, runtime->name), &facts);
        volume_recall(runtime, &facts);
        const char *why = policy_bypass_step(&runtime->bypass, &facts);
        if (why)
            fall_behind(volume, runtime, why);
        volume_recall(runtime, &facts);
    }
    uv_mutex_lock(&volume->lock);
    runtime->score = policy_score(&facts);
    runtime->scored = true;
    uv_mutex_unlock(&volume->lock);
    policy_yield_step(&runtime->yield, &facts);
    const bool resumed = runtime->succession.resumes;
    policy_succession_step(&runtime->succession, &facts);
    if (runtime->succession.resumes != resumed)
        state_file_changed(volume->stored_state);
    volume_address_update(volume, runtime, facts.follows ? leaf_value(node, "vrrp-instance") : "",
                          &facts);
}
