/*
 * Creates the metadata of new volumes in a device group. Each member calls the action
 * create-metadata itself, without the input "confirm". So only a disk that is proven empty gets
 * metadata.
 */
#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/replica/peers.h"
#include "backends/volume/action.h"

/* A call of create-metadata that the agent makes itself. */
struct own_call {
    struct backend_call call; /* Must be first, for the cast from a call. */
    /*
     * A copy of the volume's configuration node, with its parents. The request is a child of this
     * node.
     */
    struct lyd_node *volume;
};

static void on_done(struct backend_call *call, enum outcome outcome)
{
    struct own_call *own = (struct own_call *)call;
    log_notice(AREA_VOLUME, "%s/%s %s%s", leaf_value(lyd_parent(own->volume), "name"),
               leaf_value(own->volume, "number"),
               outcome == DONE ? "has got metadata on its empty disk"
                               : "waits for the action create-metadata: ",
               outcome == DONE ? "" : error_message(&call->error));
    error_clear(&call->error);
    lyd_free_all(own->volume);
    free(own);
}

/*
 * Call create-metadata for a volume. If the request cannot be built, the volume waits for an
 * operator's call, as it does outside a device group.
 */
static void create(struct volume *volume, const struct lyd_node *place)
{
    struct own_call *own = xcalloc(1, sizeof(*own));
    struct lyd_node *request = NULL;
    if (lyd_dup_single(place, NULL, LYD_DUP_WITH_PARENTS, &own->volume) ||
        lyd_new_inner(own->volume, NULL, "create-metadata", 0, &request)) {
        lyd_free_all(own->volume);
        free(own);
        return;
    }
    own->call =
        (struct backend_call){.backend = volume->backend, .request = request, .done = on_done};
    action_begin(volume->backend, &own->call, action_create_metadata);
}

/*
 * Return whether this node must wait for a primary peer to attach its disk first. With DRBD 9, a
 * primary can safely attach a disk only before its peers have attached theirs (negotiation.c).
 */
static bool waits_for_primary(const struct volume *volume, const char *name, unsigned number)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, name);
    if (volume->version != DRBD_9 || !resource || drbd_is_primary(resource))
        return false;
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *connection = &resource->connections[i];
        const struct drbd_peer_device *peer = drbd_peer_device_find(connection, number);
        if (!drbd_is_connected(connection) || strcmp(connection->role, "Primary") != 0 ||
            (peer && peer->client && !strcmp(peer->client, "true")))
            continue;
        if (!peer || !strcmp(peer->disk, "DUnknown") || !strcmp(peer->disk, "Diskless") ||
            !strcmp(peer->disk, "Attaching"))
            return true;
    }
    return false;
}

void volume_create_first_metadata(struct volume *volume, const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count && replica_in_group(volume->backend->agent); i++) {
        const struct change *change = &changes->changes[i];
        const char *name = change->after ? volume_change_name(change) : NULL;
        CHILDREN(name ? change->after->node : NULL, "volume", place) {
            const unsigned number = leaf_number(place, "number");
            const struct volume_runtime *runtime = volume_runtime_find(volume, name);
            struct volume_disk *disk = runtime ? volume_disk_find(runtime, number) : NULL;
            /*
             * Also try a disk that is marked as missing. It may be a logical volume that the same
             * commit has created after this backend ran.
             */
            if (!disk || !disk->fresh ||
                (disk->state != VOLUME_DISK_BARE && disk->state != VOLUME_DISK_MISSING) ||
                volume_place_of(change->before ? change->before->node : NULL, number))
                continue;
            if (waits_for_primary(volume, name, number))
                disk->postponed = true;
            else
                create(volume, place);
        }
    }
}

void volume_resume_first_metadata(struct volume *volume)
{
    for (size_t i = 0; i < volume->runtime_count; i++) {
        const struct volume_runtime *runtime = &volume->runtimes[i];
        for (size_t j = 0; runtime->configured && j < runtime->disk_count; j++) {
            struct volume_disk *disk = &runtime->disks[j];
            if (!disk->postponed || !disk->fresh || disk->state != VOLUME_DISK_BARE ||
                volume_is_busy(volume, runtime->name) ||
                waits_for_primary(volume, runtime->name, disk->number))
                continue;
            disk->postponed = false;
            if (replica_in_group(volume->backend->agent))
                create(volume,
                       volume_place_of(volume_node_of(volume, runtime->name), disk->number));
        }
    }
}
