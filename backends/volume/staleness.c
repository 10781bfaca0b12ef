/*
 * Whether the data of this node are current. Without fencing, DRBD calls a disk UpToDate though its
 * peer has gone on alone, so the agent draws its own conclusions:
 *
 * - A resource that has come up, and has not met a peer since, may be behind, unless it was the
 *   last one to be primary alone.
 * - A secondary is behind when somebody has disconnected it from a primary, and when another node
 *   stays VRRP master without it.
 *
 * VRRP is told, so that the address prefers the node with the data.
 */
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/volume/volume.h"
#include "base/clock.h"

/* How long another node has to stay master beyond the time in which VRRP finds a dead one. */
#define BYPASSED_MS 5000

/* The same for this node to be elected. */
#define ELECTION_MS 1000

/* Limits of the VRRP priority. A disconnected secondary never takes the address from a serving
 * primary, which may have newer data. Of two such secondaries, the one that is ahead wins. */
#define PRIORITY_UNFIT 1
#define PRIORITY_DISCONNECTED 2
#define PRIORITY_AHEAD 3

/* The peers of a resource, counted. */
struct peers {
    size_t connected, replicating, with_disks, current;
};

static struct peers count_peers(const struct drbd_resource *resource)
{
    struct peers peers = {0};
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *connection = &resource->connections[i];
        bool current = drbd_replicates(connection), has_disk = false;
        for (size_t j = 0; j < resource->device_count; j++) {
            const unsigned number = resource->devices[j].volume;
            const struct drbd_peer_device *peer = drbd_peer_device_find(connection, number);
            current = current && drbd_peer_is_current(connection, number);
            has_disk = has_disk || (peer && (!strcmp(peer->disk, "UpToDate") ||
                                             !strcmp(peer->disk, "Outdated") ||
                                             !strcmp(peer->disk, "Inconsistent")));
        }
        peers.connected += drbd_is_connected(connection);
        peers.replicating += drbd_replicates(connection);
        peers.with_disks += drbd_replicates(connection) && has_disk;
        peers.current += current;
    }
    return peers;
}

static bool is_up_to_date(const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        if (strcmp(device->disk, "UpToDate") != 0 &&
            !(device->client && !strcmp(device->client, "true")))
            return false;
    }
    return true;
}

static bool lacks_disk(const struct volume_runtime *runtime, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        if (!strcmp(device->disk, "Diskless") && volume_disk_find(runtime, device->volume) &&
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
    log_warning(AREA_VOLUME, "%s: the data of this node are outdated: %s", runtime->name, why);
    runtime->to_outdate = !runtime->ahead; /* else both have written, which DRBD finds by itself */
    set(volume, &runtime->met, false);
    set(volume, &runtime->ahead, false);
}

/* Events. */

/* A deliberate disconnect passes through TearDown or Disconnecting; a lost connection does not. */
static void see_connection(struct volume *volume, struct volume_runtime *runtime,
                           const struct drbd_resource *resource, const struct drbd_event *event)
{
    const char *state = drbd_event_get(event, "connection");
    if (!state || !strcmp(state, "Connecting"))
        return;
    if (!strcmp(state, "Connected") || !strcmp(state, "WFReportParams")) {
        runtime->greeting = true;
        return;
    }
    runtime->refused = runtime->refused || runtime->greeting;
    runtime->greeting = false;
    if ((!strcmp(state, "TearDown") || !strcmp(state, "Disconnecting")) &&
        !drbd_is_primary(resource) && runtime->met && drbd_has_primary_peer(resource) &&
        count_peers(resource).connected == 1)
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

/* The table. */

static void note(struct volume *volume, struct volume_runtime *runtime,
                 const struct drbd_resource *resource, const struct peers *peers)
{
    if (!runtime->known) /* trust a resource that was up before the agent */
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
    if (peers->with_disks)
        set(volume, &runtime->stranger, false);
    if (drbd_is_primary(resource)) {
        runtime->to_outdate = false;
        set(volume, &runtime->met, true);
        set(volume, &runtime->ahead, !peers->current && is_up_to_date(resource));
    } else if (peers->with_disks || (peers->replicating && drbd_has_primary_peer(resource))) {
        runtime->to_outdate = false;
        set(volume, &runtime->met, true);
        set(volume, &runtime->ahead,
            runtime->ahead && !peers->current && !drbd_has_primary_peer(resource));
    } else if (lacks_disk(runtime, resource)) { /* a disk that comes now has not met the peer */
        set(volume, &runtime->met, false);
    }
}

/* The time after which a backup takes over from a master that is dead (RFC 5798, 6.1). */
static uint64_t master_down_ms(const struct volume *volume, const char *instance)
{
    const struct lyd_node *node =
        lookup_node(volume->backend->schema, volume->running, VOLUME_VRRP "/instance", instance);
    return 10 * leaf_number(node, "advertise-interval") *
           (leaf_number(node, "down-timer-advertisements") + 1);
}

/* A master that goes on advertising is alive, and so is primary and writes. */
static void look_for_bypass(struct volume *volume, struct volume_runtime *runtime,
                            const char *instance, bool disconnected)
{
    const uint64_t now = uv_now(volume->backend->loop);
    if (!disconnected || !instance || (!runtime->met && !runtime->ahead) ||
        !standing_get(volume->backend->agent, STANDING_MASTER_ELSEWHERE, instance, 0))
        runtime->bypassed_since = 0;
    else if (!runtime->bypassed_since)
        runtime->bypassed_since = now;
    else if (now - runtime->bypassed_since >= master_down_ms(volume, instance) + BYPASSED_MS)
        fall_behind(volume, runtime, "another node is master of its VRRP instance without it");
}

/* Each instance begins as backup. A primary that has not been master yet keeps its role until VRRP
 * has had the time to elect it, so that it goes on serving when an instance is added. */
static void look_for_election(struct volume *volume, struct volume_runtime *runtime,
                              const char *instance, bool primary)
{
    const struct agent *agent = volume->backend->agent;
    const uint64_t now = uv_now(volume->backend->loop);
    const int role = instance && primary
                         ? standing_get(agent, STANDING_INSTANCE, instance, STANDING_UNKNOWN)
                         : STANDING_UNKNOWN;
    runtime->was_master =
        role == STANDING_MASTER || (role == STANDING_BACKUP && runtime->was_master);
    if (role != STANDING_BACKUP || runtime->was_master ||
        !standing_get(agent, STANDING_MASTER_ELSEWHERE, instance, 0))
        runtime->backup_since = 0;
    else if (!runtime->backup_since)
        runtime->backup_since = now;
    runtime->electing = runtime->backup_since && now - runtime->backup_since <
                                                     master_down_ms(volume, instance) + ELECTION_MS;
}

static int find_priority_limit(const struct volume *volume, const struct volume_runtime *runtime,
                               const struct drbd_resource *resource, const struct peers *peers)
{
    if (runtime->yields_until)
        return PRIORITY_UNFIT;
    if (drbd_is_primary(resource))
        return 0;
    if (!resource || (!runtime->met && !runtime->ahead))
        return PRIORITY_UNFIT;
    if (!is_up_to_date(resource)) /* beside a peer that has no data either, the priorities hold */
        return peers->connected && !peers->current ? 0 : PRIORITY_UNFIT;
    return peers->with_disks ? 0 : runtime->ahead ? PRIORITY_AHEAD : PRIORITY_DISCONNECTED;
}

/* Several resources may follow one instance. */
static void publish_to_instance(struct volume *volume, const char *instance)
{
    int limit = 0;
    bool behind = false;
    for (size_t i = 0; i < volume->runtime_count; i++) {
        const struct volume_runtime *runtime = &volume->runtimes[i];
        if (strcmp(runtime->instance, instance) != 0)
            continue;
        if (runtime->priority_limit && (!limit || runtime->priority_limit < limit))
            limit = runtime->priority_limit;
        behind = behind || runtime->peer_behind;
    }
    standing_set(volume->backend->agent, STANDING_PRIORITY_LIMIT, instance, limit);
    standing_set(volume->backend->agent, STANDING_PEER_BEHIND, instance, behind);
}

static void publish_to_vrrp(struct volume *volume, struct volume_runtime *runtime,
                            const char *instance, int limit, bool behind)
{
    char former[sizeof(runtime->instance)];
    if (!strcmp(runtime->instance, instance) && runtime->priority_limit == limit &&
        runtime->peer_behind == behind)
        return;
    if (*instance && limit != runtime->priority_limit && limit && !runtime->yields_until)
        log_notice(AREA_VOLUME,
                   "%s: its data may be behind, so the instance %s has the priority %d",
                   runtime->name, instance, limit);
    memcpy(former, runtime->instance, sizeof(former));
    snprintf(runtime->instance, sizeof(runtime->instance), "%s", instance);
    runtime->priority_limit = limit;
    runtime->peer_behind = behind;
    if (*former)
        publish_to_instance(volume, former);
    if (*instance)
        publish_to_instance(volume, instance);
}

void volume_staleness_update(struct volume *volume, struct volume_runtime *runtime,
                             const struct lyd_node *node)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
    const struct peers peers = resource ? count_peers(resource) : (struct peers){0};
    const bool enabled = leaf_flag(node, "enabled");
    const char *instance = enabled ? leaf_value(node, "vrrp-instance") : NULL;
    if (uv_now(volume->backend->loop) >= runtime->yields_until)
        runtime->yields_until = 0;
    if (node) {
        note(volume, runtime, resource, &peers);
        look_for_election(volume, runtime, instance, drbd_is_primary(resource));
        look_for_bypass(volume, runtime, instance,
                        resource && !drbd_is_primary(resource) && !peers.connected);
    }
    if (instance)
        publish_to_vrrp(volume, runtime, instance,
                        find_priority_limit(volume, runtime, resource, &peers),
                        drbd_is_primary(resource) && !peers.current);
    else
        publish_to_vrrp(volume, runtime, "", 0, false);
}

bool volume_is_current(const struct volume *volume, const struct volume_runtime *runtime,
                       const struct drbd_resource *resource, char why[VOLUME_FAULT_SIZE])
{
    char lacking[VOLUME_FAULT_SIZE / 2] = "", since[CLOCK_TEXT_SIZE] = "";
    size_t length = 0;
    for (size_t i = 0; i < resource->device_count && length < sizeof(lacking); i++) {
        const struct drbd_device *device = &resource->devices[i];
        if (!drbd_has_current(resource, device))
            length += (size_t)snprintf(lacking + length, sizeof(lacking) - length,
                                       "%s%s/%u on %s are %s", length ? ", those of " : "",
                                       runtime->name, device->volume, volume->node, device->disk);
    }
    if (runtime->parted)
        clock_text(runtime->parted, since);
    if (length)
        return volume_fail(why,
                           "The data of %s, and no node within reach%s%s has current ones. Bring "
                           "back a node that has. Or call primary with confirm use-local-data: "
                           "what only other nodes hold is lost then.",
                           lacking, *since ? " since " : "", since);
    return runtime->met || runtime->ahead ||
           volume_fail(why,
                       "The data of %s on %s may be behind: its peer may have been primary while "
                       "the two were apart, and they have not met since. Bring back the peer. Or "
                       "call primary with confirm use-local-data: what only the peer holds is "
                       "lost then.",
                       runtime->name, volume->node);
}
