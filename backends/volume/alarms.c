/*
 * Alarms of volumes, derived from the kernel's state.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/alarms.h"
#include "agent/steering/standing.h"
#include "backends/volume/use/mounts.h"
#include "backends/volume/volume.h"
#include "base/clock.h"

#define SECOND INT64_C(1000000000)
#define STALLED (300 * SECOND)

/* States that pass by themselves, as when nodes connect, do so before. */
#define PASSING (5 * SECOND)

#define PREFIX "noria-volume:volume-"

/* A resource whose alarms are looked at. */
struct look {
    struct agent *agent;
    struct volume *volume;
    const struct lyd_node *node; /* its configuration */
    const struct drbd_resource *resource;
    const struct volume_runtime *runtime;
    bool busy;     /* a turn is held or waited for */
    char **mounts; /* volume_mounts(), read on demand */
    char path[DRBD_NAME_SIZE + 64];
};

/* The path of a volume, as a resource of alarms. */
static const char *path_of(const struct look *look, unsigned number, char path[192])
{
    snprintf(path, 192, "%s/volume[number='%u']", look->path, number);
    return path;
}

#define SET(look, is, resource_path, name, severity, ...)                                          \
    do {                                                                                           \
        const struct alarm_id id = {.resource = (resource_path), .type = PREFIX name};             \
        if (is)                                                                                    \
            alarm_raise((look)->agent, &id, severity, __VA_ARGS__);                                \
        else                                                                                       \
            alarm_clear((look)->agent, &id, NULL);                                                 \
    } while (0)

/* An active alarm, perhaps from before a restart, proves that its cause has lasted long enough. */
static bool is_active(const struct look *look, const char *path, const char *type)
{
    return alarm_is_active(look->agent, &(struct alarm_id){.resource = path, .type = type});
}

/* Connections. */

static const char *name_of(const struct look *look, const struct drbd_connection *connection)
{
    return volume_peer_name(look->node, look->volume->node, connection ? connection->name : "peer");
}

/* Find a connection that is down. DRBD may have no object for it. */
static bool find_disconnected(const struct look *look, const struct drbd_connection **disconnected)
{
    *disconnected = NULL;
    for (size_t i = 0; i < look->resource->connection_count; i++) {
        if (!strcmp(look->resource->connections[i].state, "Connected"))
            continue;
        *disconnected = &look->resource->connections[i];
        return true;
    }
    return !look->resource->connection_count;
}

/* Whether all peers replicate. "Connected" is not enough: a split brain is found after that. */
static bool is_replicating(const struct look *look)
{
    for (size_t i = 0; i < look->resource->connection_count; i++)
        if (!drbd_replicates(&look->resource->connections[i]))
            return false;
    return look->resource->connection_count;
}

/* Whether a condition has held for longer than a moment. @param raised Its alarm is active. */
static bool lasts(bool is, int64_t *since, bool raised)
{
    int64_t now = clock_now();
    *since = !is ? 0 : *since ? *since : raised ? now - PASSING : now;
    return is && now - *since >= PASSING;
}

/* DRBD logs its reason only to the kernel's log, which the agent may not read. */
static void explain_refusal(const struct look *look, const char *peer, char text[512])
{
    const struct drbd_resource *resource = look->resource;
    uint64_t size = 0;
    for (size_t i = 0; i < resource->device_count; i++)
        if (strcmp(resource->devices[i].disk, "Inconsistent") != 0)
            size += resource->devices[i].size;
    if (!size)
        snprintf(text, 512,
                 "This node has no data yet, so its disk is smaller than that of %s, or their "
                 "net-options differ. Mend that, then call connect on both nodes.",
                 peer);
    else
        snprintf(text, 512,
                 "If %s has data of its own, the two are unrelated%s: call discard-my-data on the "
                 "node whose data are to be lost, and connect on the other one. Else its disks "
                 "have less room than the %" PRIu64 " KiB here, or their net-options differ: mend "
                 "that, then call connect on both nodes.",
                 peer,
                 look->runtime->stranger ? ", as this node got its data without ever meeting it"
                                         : "",
                 size);
}

static bool look_at_refusal(const struct look *look, struct volume_runtime *runtime,
                            const char *peer)
{
    const bool raised = is_active(look, look->path, PREFIX "refused");
    runtime->refused =
        (runtime->refused || raised) && !is_replicating(look) && !runtime->split_brain;
    const bool refused = lasts(runtime->refused, &runtime->refused_since, raised);
    char why[512] = "";
    if (refused)
        explain_refusal(look, peer, why);
    SET(look, refused, look->path, "refused", ALARM_MAJOR,
        "DRBD refuses to replicate %s between %s and %s; 'dmesg' says why. %s", runtime->name,
        look->volume->node, peer, why);
    return refused;
}

static void look_at_connections(const struct look *look, struct volume_runtime *runtime)
{
    const struct drbd_connection *disconnected;
    const int64_t now = clock_now(),
                  delay = (int64_t)leaf_number(look->node, "connection-alarm-delay");
    bool is_disconnected = find_disconnected(look, &disconnected);
    const bool split =
        (runtime->split_brain || is_active(look, look->path, PREFIX "split-brain")) &&
        (is_disconnected || !is_replicating(look));
    if (split != runtime->split_brain) {
        uv_mutex_lock(&look->volume->lock);
        runtime->split_brain = split;
        uv_mutex_unlock(&look->volume->lock);
    }
    const char *peer = split && *runtime->split_peer
                           ? volume_peer_name(look->node, look->volume->node, runtime->split_peer)
                           : name_of(look, disconnected);
    const bool refused = look_at_refusal(look, runtime, peer);
    if (!is_disconnected || runtime->order.kind == VOLUME_ORDER_DISCONNECT)
        runtime->disconnected_since = 0;
    else if (!runtime->disconnected_since)
        runtime->disconnected_since =
            is_active(look, look->path, PREFIX "not-connected") ? now - delay * SECOND : now;
    bool late = runtime->disconnected_since && now - runtime->disconnected_since >= delay * SECOND;
    SET(look, runtime->split_brain, look->path, "split-brain", ALARM_CRITICAL,
        "%s and %s have both written to %s and refuse to connect. Call discard-my-data on the node "
        "whose changes are to be lost, and connect on the other one.",
        look->volume->node, peer, runtime->name);
    SET(look, late && !split && !refused, look->path, "not-connected", ALARM_MAJOR,
        "%s is not connected to %s (%s): changes are not replicated.", runtime->name,
        name_of(look, disconnected), disconnected ? disconnected->state : "StandAlone");
}

/* Reads and writes. */

static void look_at_use(const struct look *look)
{
    unsigned reasons = look->resource->suspended;
    SET(look, reasons, look->path, "io-frozen", ALARM_CRITICAL,
        "Reads and writes of %s wait:%s%s%s%s%s.%s", look->resource->name,
        reasons & DRBD_QUORUM ? " there is no quorum" : "",
        reasons & DRBD_NO_DATA ? " no current data are within reach" : "",
        reasons & DRBD_FENCING ? " a peer is to be fenced" : "",
        reasons & DRBD_USER ? " an operator has suspended them" : "",
        reasons & DRBD_OTHER ? " see 'drbdsetup status'" : "",
        reasons & (DRBD_FENCING | DRBD_USER)
            ? " If no other node is primary, call the action resume-io."
            : "");
}

/* Volumes. */

static bool is_disk(const char *disk, const char *one, const char *other)
{
    return !strcmp(disk, one) || (other && !strcmp(disk, other));
}

/* Whether some disk is outdated, and no disk is current. */
static bool is_outdated(const struct look *look, const struct drbd_device *device)
{
    bool outdated = is_disk(device->disk, "Outdated", NULL);
    bool current = is_disk(device->disk, "UpToDate", "Consistent");
    for (size_t i = 0; i < look->resource->connection_count; i++) {
        const struct drbd_peer_device *peer =
            drbd_peer_device_find(&look->resource->connections[i], device->volume);
        outdated = outdated || (peer && is_disk(peer->disk, "Outdated", NULL));
        current = current || (peer && is_disk(peer->disk, "UpToDate", "Consistent"));
    }
    return outdated && !current;
}

/* The peer whose synchronisation makes no progress, or NULL. @param raised The alarm is active,
 * perhaps from before a restart. */
static const struct drbd_connection *find_stalled(const struct look *look, unsigned number,
                                                  bool raised)
{
    int64_t now = clock_now();
    for (size_t i = 0; i < look->resource->connection_count; i++) {
        const struct drbd_peer_device *peer =
            drbd_peer_device_find(&look->resource->connections[i], number);
        if (peer && drbd_is_syncing(peer->replication) && peer->progressed &&
            (now - peer->progressed >= STALLED || (raised && !peer->gets_on)))
            return &look->resource->connections[i];
    }
    return NULL;
}

static uint64_t differences_of(const struct volume_runtime *runtime, unsigned number)
{
    for (size_t i = 0; i < runtime->verification_count; i++)
        if (runtime->verifications[i].volume == number)
            return runtime->verifications[i].differences;
    return 0;
}

/* Blocks that were found different are equal again after a synchronisation. */
static bool is_in_sync(const struct look *look, unsigned number)
{
    for (size_t i = 0; i < look->resource->connection_count; i++) {
        const struct drbd_peer_device *peer =
            drbd_peer_device_find(&look->resource->connections[i], number);
        if (peer && peer->out_of_sync)
            return false;
    }
    return look->resource->connection_count;
}

/* A peer that is connected without a disk, though it is to have one. */
static void look_at_redundancy(const struct look *look, struct volume_disk *disk, const char *path)
{
    const struct drbd_connection *lacking = NULL;
    const int64_t now = clock_now(),
                  delay = (int64_t)leaf_number(look->node, "connection-alarm-delay") * SECOND;
    for (size_t i = 0; i < look->resource->connection_count; i++) {
        const struct drbd_connection *connection = &look->resource->connections[i];
        const struct drbd_peer_device *peer = drbd_peer_device_find(connection, disk->number);
        if (drbd_is_connected(connection) && !disk->fresh && !look->runtime->stranger &&
            (!peer || is_disk(peer->disk, "Diskless", "DUnknown")) &&
            volume_on_node(volume_place_of(look->node, disk->number), name_of(look, connection),
                           "disk"))
            lacking = connection;
    }
    if (!lacking)
        disk->alone_since = 0;
    else if (!disk->alone_since)
        disk->alone_since =
            is_active(look, path, PREFIX "not-redundant") ? now - delay - PASSING : now;
    SET(look, lacking && now - disk->alone_since >= (delay > PASSING ? delay : PASSING), path,
        "not-redundant", ALARM_MAJOR,
        "%s has no disk for %s/%u: changes are not replicated. Look at the alarms there.",
        name_of(look, lacking), look->runtime->name, disk->number);
}

static void look_at_volume(const struct look *look, const struct volume_runtime *runtime,
                           struct drbd_device *device, struct volume_disk *record, const char *disk)
{
    char path[192];
    path_of(look, device->volume, path);
    const struct drbd_connection *stalled =
        find_stalled(look, device->volume, is_active(look, path, PREFIX "resync-stalled"));
    uint64_t differences =
        is_in_sync(look, device->volume) ? 0 : differences_of(runtime, device->volume);
    /* A new volume waits for its metadata, and a disk that a commit exchanges is being attached. */
    const bool diskless = disk && is_disk(device->disk, "Diskless", "Failed") &&
                          !(record->fresh && record->state == VOLUME_DISK_BARE) &&
                          !(look->busy && record->changed);
    look_at_redundancy(look, record, path);
    SET(look, device->quorum && !strcmp(device->quorum, "false"), path, "no-quorum",
        drbd_is_primary(look->resource) ? ALARM_CRITICAL : ALARM_MAJOR,
        "%s/%u has no quorum on %s: writes fail or wait. Bring back the nodes that are missing.",
        runtime->name, device->volume, look->volume->node);
    SET(look, lasts(diskless, &device->diskless, is_active(look, path, PREFIX "diskless")), path,
        "diskless", ALARM_MAJOR, "%s/%u has no disk on %s: %s is not attached. %s", runtime->name,
        device->volume, look->volume->node, disk,
        record->state == VOLUME_DISK_BARE
            ? "It has no metadata. If it had some, the kernel may have given its name to another "
              "disk: name the disk anew. If it is new, call the action create-metadata."
        : record->state != VOLUME_DISK_FINE ? record->why
        : runtime->fault                    ? runtime->fault
                                            : "Look at the disk, then call the action attach.");
    SET(look,
        lasts(is_outdated(look, device), &device->outdated,
              is_active(look, path, PREFIX "outdated")),
        path, "outdated", ALARM_MAJOR,
        "No node within reach has current data of %s/%u. Bring back the node that was primary "
        "last.",
        runtime->name, device->volume);
    SET(look, stalled && runtime->order.kind != VOLUME_ORDER_PAUSE_SYNC, path, "resync-stalled",
        ALARM_MAJOR, "The synchronisation of %s/%u with %s has not got on for 5 minutes.",
        runtime->name, device->volume, name_of(look, stalled));
    SET(look, differences, path, "differences", ALARM_MAJOR,
        "A verification found %" PRIu64 " KiB of %s/%u that differ between the nodes. Call "
        "invalidate with blocks differing on the node whose data are wrong.",
        differences, runtime->name, device->volume);
}

/* Where a resource is primary, its file systems are to be mounted, and to take writes. */
static void look_at_file_system(const struct look *look, const struct volume_runtime *runtime,
                                struct drbd_device *device, struct volume_disk *record,
                                const struct lyd_node *place)
{
    char path[192];
    struct mount_line mount;
    const struct lyd_node *system = child_node(place, "file-system");
    const bool primary = system && !strcmp(look->resource->role, "Primary");
    if (look->busy)
        return;
    if (primary && !*look->mounts)
        *look->mounts = volume_mounts();
    const char *point = system ? leaf_value(system, "mount-point") : "";
    const bool mounted = primary && volume_mount_find(*look->mounts, device->minor, point, &mount);
    path_of(look, device->volume, path);
    SET(look,
        lasts(primary &&
                  (!mounted || volume_mount_is_closed(&mount, leaf_value(system, "mount-options"))),
              &device->unusable, is_active(look, path, PREFIX "not-mounted")),
        path, "not-mounted", ALARM_MAJOR, "%s/%u is primary on %s, and its file system %s %s. %s",
        runtime->name, device->volume, look->volume->node,
        !mounted        ? "is not mounted at"
        : mount.stopped ? "takes no writes after an error at"
                        : "is read-only at",
        point,
        mounted          ? "Stop the programs that use it, unmount it, and call the action primary."
        : runtime->fault ? runtime->fault
                         : "Mount it, or call the action primary.");
    record->percent = mounted ? record->percent : 0;
    if (!mounted || record->percent) /* else not measured yet */
        SET(look, mounted && record->percent >= leaf_number(system, "full-threshold"), path,
            "nearly-full", ALARM_MAJOR,
            "%s (%s/%u) is filled to %u percent. Delete files, or enlarge the volume.", point,
            runtime->name, device->volume, record->percent);
}

/* Resources. */

static void set_standing(const struct look *look)
{
    bool primary = look->resource && !strcmp(look->resource->role, "Primary");
    standing_set(look->agent, STANDING_VOLUME, leaf_value(look->node, "name"),
                 primary ? STANDING_MASTER : STANDING_BACKUP);
}

/* The address is on one node, and the data are on another one or on none. */
static bool look_at_role(const struct look *look, struct volume_runtime *runtime)
{
    const enum standing_role wanted = volume_wanted_role(look->volume, look->node);
    const bool primary = drbd_is_primary(look->resource);
    const bool raised = is_active(look, look->path, PREFIX "wrong-role");
    if (wanted == STANDING_UNKNOWN)
        return raised;
    const bool wrong =
        lasts(primary != (wanted == STANDING_MASTER) && leaf_flag(look->node, "enabled"),
              &runtime->wrong_since, raised);
    const char *fault = runtime->faults[VOLUME_FAULT_ROLE];
    SET(look, wrong, look->path, "wrong-role", ALARM_CRITICAL,
        "%s is %s on %s, which is %s of the VRRP instance %s: the address and the data are apart. "
        "%s",
        runtime->name,
        primary          ? "primary"
        : look->resource ? "secondary"
                         : "down",
        look->volume->node, primary ? "not master" : "master",
        leaf_value(look->node, "vrrp-instance"),
        !look->resource ? "Call the action up."
        : fault         ? fault
        : !primary && drbd_has_primary_peer(look->resource)
            ? "The peer is still primary: look at its alarms."
            : "The role is being changed.");
    return wrong;
}

/* While a service is started again, its alarm stays as it is. */
static void look_at_services(const struct look *look)
{
    const struct ledger *ledger = look->runtime->ledger;
    const char *fault = NULL;
    if (look->busy)
        return;
    for (size_t i = 0; !fault && i < ledger->service_count; i++)
        if (ledger->services[i].state == SERVICE_FAILED)
            fault = ledger->services[i].fault;
    /* A fault before the services has kept them from starting. */
    if (!fault && !ledger->service_count && child_node(look->node, "service") &&
        volume_wanted_role(look->volume, look->node) == STANDING_MASTER)
        fault = look->runtime->faults[VOLUME_FAULT_ROLE];
    SET(look, fault && drbd_is_primary(look->resource), look->path, "service-down", ALARM_CRITICAL,
        "%s does not serve on %s, and the agent tries again. %s", look->runtime->name,
        look->volume->node, fault);
}

/* A resource that the kernel lacks: it was taken down by hand, or DRBD has refused it. */
static void look_at_absence(const struct look *look, struct volume_runtime *runtime,
                            bool wrong_role)
{
    const struct alarm_id down = {.resource = look->path, .type = PREFIX "down"};
    if (look->busy) /* it may be brought up, or taken down */
        return;
    if (lasts(volume_is_to_be_up(look->node, runtime), &runtime->down_since,
              alarm_is_active(look->agent, &down)))
        alarm_raise(
            look->agent, &down, ALARM_MAJOR,
            "%s is down on %s, and changes are not replicated there. Call the action up. %s",
            runtime->name, look->volume->node,
            runtime->fault ? runtime->fault : "Nobody has told the agent to take it down.");
    else if (wrong_role)
        alarm_clear(look->agent, &down, NULL);
    else
        alarm_clear_resource(look->agent, look->path);
}

static void look_at(struct volume *volume, struct volume_runtime *runtime, char **mounts)
{
    struct look look = {.agent = volume->backend->agent,
                        .volume = volume,
                        .node = volume_node_of(volume, runtime->name),
                        .resource = drbd_resource_find(&volume->table, runtime->name),
                        .runtime = runtime,
                        .busy = volume_is_busy(volume, runtime->name),
                        .mounts = mounts};
    if (!look.node)
        return;
    snprintf(look.path, sizeof(look.path), VOLUME_RESOURCE "[name='%s']", runtime->name);
    set_standing(&look);
    const bool wrong_role = look_at_role(&look, runtime);
    if (!look.resource) {
        look_at_absence(&look, runtime, wrong_role);
        return;
    }
    runtime->down_since = 0;
    alarm_clear(look.agent, &(struct alarm_id){.resource = look.path, .type = PREFIX "down"}, NULL);
    if (!look.busy && (runtime->faults[VOLUME_FAULT_SETTINGS] || !runtime->needs_reconcile))
        SET(&look, runtime->faults[VOLUME_FAULT_SETTINGS], look.path, "not-as-configured",
            ALARM_MAJOR,
            "%s is not as it is configured and ordered on %s, and the agent tries again: %s",
            runtime->name, volume->node, runtime->faults[VOLUME_FAULT_SETTINGS]);
    look_at_connections(&look, runtime);
    look_at_use(&look);
    look_at_services(&look);
    for (size_t i = 0; i < runtime->disk_count; i++) {
        struct volume_disk *disk = &runtime->disks[i];
        const struct lyd_node *place = volume_place_of(look.node, disk->number);
        struct drbd_device *device = drbd_device_find(look.resource, disk->number);
        if (!device)
            continue;
        look_at_volume(&look, runtime, device, disk, volume_on_node(place, volume->node, "disk"));
        look_at_file_system(&look, runtime, device, disk, place);
    }
}

void volume_alarms(struct volume *volume, const char *name)
{
    char *mounts = NULL;
    for (size_t i = 0; i < volume->runtime_count; i++)
        if (!name || !strcmp(volume->runtimes[i].name, name))
            look_at(volume, &volume->runtimes[i], &mounts);
    free(mounts);
}

void volume_alarms_forget(struct volume *volume, const char *name)
{
    char path[DRBD_NAME_SIZE + 64];
    snprintf(path, sizeof(path), VOLUME_RESOURCE "[name='%s']", name);
    alarm_clear_resource(volume->backend->agent, path);
    standing_set(volume->backend->agent, STANDING_VOLUME, name, STANDING_UNKNOWN);
}

void volume_alarms_forget_volumes(struct volume *volume, const struct volume_runtime *runtime,
                                  const struct lyd_node *node)
{
    char path[DRBD_NAME_SIZE + 96];
    for (size_t i = 0; i < runtime->disk_count; i++) {
        if (volume_place_of(node, runtime->disks[i].number))
            continue;
        snprintf(path, sizeof(path), VOLUME_RESOURCE "[name='%s']/volume[number='%u']",
                 runtime->name, runtime->disks[i].number);
        alarm_clear_resource(volume->backend->agent, path);
    }
}
