/*
 * Work around a hang in DRBD 9.3.3. A disk that is attached while peers are connected can stay in
 * the state Negotiating for ever, because the node drops a peer's state that arrives before its own
 * state change. That blocks the attach and all role changes. Reconnecting makes the nodes compare
 * their data again.
 *
 * During such a hang, a primary would serve the attached disk without having compared its data. So
 * a primary never begins such an attach.
 */
#include <stdio.h>
#include <string.h>

#include "backends/volume/volume.h"

#define PATIENCE_MS 5000

/*
 * DRBD negotiates only with peers that have a disk. For a new volume, DRBD does not know the peer's
 * disk yet, so assume that the peer has one.
 */
bool volume_attach_may_hang(const struct volume *volume, const struct drbd_resource *resource,
                            unsigned number)
{
    if (volume->version != DRBD_9 || !drbd_is_primary(resource))
        return false;
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *connection = &resource->connections[i];
        const struct drbd_peer_device *peer = drbd_peer_device_find(connection, number);
        if (drbd_is_connected(connection) &&
            (!peer || (strcmp(peer->disk, "Diskless") != 0 && strcmp(peer->disk, "DUnknown") != 0)))
            return true;
    }
    return false;
}

static bool negotiates(const struct drbd_resource *resource)
{
    for (size_t i = 0; resource && !drbd_is_primary(resource) && i < resource->device_count; i++)
        if (!strcmp(resource->devices[i].disk, "Negotiating"))
            return true;
    return false;
}

/*
 * Disconnect and reconnect all peers. This does not take the resource's lock (turn.h), because the
 * blocked attach holds it.
 */
static void reconnect(struct volume *volume, const struct drbd_resource *resource)
{
    struct command_queue *commands = command_queue_new();
    const char *name = resource->name;
    log_warning(AREA_VOLUME, "%s: a disk stays Negotiating, so the peers are connected anew", name);
    for (size_t i = 0; i < resource->connection_count; i++) {
        char id[16];
        if (!drbd_is_connected(&resource->connections[i]))
            continue;
        snprintf(id, sizeof(id), "%u", resource->connections[i].peer);
        command_queue_add(commands, name,
                          ARGUMENTS("drbdsetup", "disconnect", name, id, "--force"));
        command_queue_allow_failure(commands);
        command_queue_add(commands, name, ARGUMENTS("drbdsetup", "connect", name, id));
        command_queue_allow_failure(commands);
    }
    command_queue_run(&volume->runner, commands,
                      &(struct command_callbacks){.done = volume_log_failure});
}

void volume_negotiations_watch(struct volume *volume)
{
    const uint64_t now = uv_now(volume->backend->loop);
    for (size_t i = 0; volume->version == DRBD_9 && i < volume->runtime_count; i++) {
        struct volume_runtime *runtime = &volume->runtimes[i];
        const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
        if (!negotiates(resource)) {
            runtime->negotiation_ends = 0;
        } else if (now >= runtime->negotiation_ends) {
            if (runtime->negotiation_ends)
                reconnect(volume, resource);
            runtime->negotiation_ends = now + PATIENCE_MS;
        }
    }
}
