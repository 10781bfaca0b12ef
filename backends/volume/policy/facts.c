#include "backends/volume/policy/facts.h"

#include <string.h>

static bool is(const char *state, const char *word)
{
    return state && !strcmp(state, word);
}

static void count_peer(const struct drbd_resource *resource,
                       const struct drbd_connection *connection, struct peer_counts *peers)
{
    bool current = true, has_disk = false, lacks = false;
    peers->all++;
    peers->connected += drbd_is_connected(connection);
    peers->primary += drbd_is_connected(connection) && is(connection->role, "Primary");
    peers->refused += connection->refused && is(connection->state, "StandAlone");
    if (!drbd_replicates(connection))
        return;
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_peer_device *copy =
            drbd_peer_device_find(connection, resource->devices[i].volume);
        const char *disk = copy ? copy->disk : NULL;
        const bool behind = is(disk, "Outdated") || is(disk, "Inconsistent");
        current = current && is(disk, "UpToDate");
        has_disk = has_disk || behind || is(disk, "UpToDate");
        lacks = lacks || behind || is(disk, "Diskless");
    }
    peers->replicating++;
    peers->with_disks += has_disk;
    peers->current += current;
    peers->lacking += lacks;
}

struct volume_facts volume_facts_of(const struct drbd_resource *resource)
{
    if (!resource)
        return (struct volume_facts){0};
    struct volume_facts facts = {.up = true,
                                 .primary = drbd_is_primary(resource),
                                 .up_to_date = resource->device_count,
                                 .reaches_all = resource->device_count,
                                 .frozen = resource->suspended & (DRBD_QUORUM | DRBD_NO_DATA)};
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        const bool client = is(device->client, "true");
        const bool reached = drbd_has_current(resource, device);
        facts.up_to_date &= client || is(device->disk, "UpToDate");
        facts.outdated |= is(device->disk, "Outdated");
        facts.client |= client;
        facts.reaches_all &= reached;
        facts.reaches_some |= reached;
        /*
         * A volume that has never had data reports no quorum. Do not count that as a loss of
         * quorum.
         */
        facts.quorum_lost |= reached && is(device->quorum, "false");
    }
    for (size_t i = 0; i < resource->connection_count; i++)
        count_peer(resource, &resource->connections[i], &facts.peers);
    return facts;
}
