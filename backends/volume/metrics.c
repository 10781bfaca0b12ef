/*
 * Metrics of replicated volumes, from DRBD's last statistics.
 */
#include "backends/volume/metrics.h"

#include <stdio.h>
#include <string.h>

#include "backends/volume/drbd/keywords.h"
#include "backends/volume/volume.h"

#define KIB 1024

enum outcome volume_metrics_read(struct backend *backend, struct metric_table *table,
                                 volume_metrics_fn add)
{
    struct volume *volume = backend->data;
    atomic_store(&volume->wanted, true);
    uv_mutex_lock(&volume->lock);
    for (size_t i = 0; i < volume->table.count; i++)
        add(table, &volume->table.resources[i]);
    uv_mutex_unlock(&volume->lock);
    return DONE;
}

double volume_metric_is(const char *state, const char *wanted)
{
    return drbd_known(state) ? metric_whole(!strcmp(state, wanted)) : METRIC_ABSENT;
}

double volume_metric_figure(uint64_t value, bool unknown)
{
    return unknown ? METRIC_ABSENT : metric_whole(value);
}

static void add_role(struct metric_table *table, const struct drbd_resource *resource)
{
    double *row = metric_table_add(table, (const char *[]){resource->name});
    row[0] = volume_metric_is(resource->role, "Primary");
    row[1] = metric_whole(resource->suspended != 0);
}

static void add_devices(struct metric_table *table, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        char number[16];
        snprintf(number, sizeof(number), "%u", device->volume);
        double *row = metric_table_add(table, (const char *[]){resource->name, number});
        row[0] = volume_metric_is(device->disk, "UpToDate");
        row[1] = volume_metric_figure(device->size * KIB, device->unknown & DRBD_SIZE);
        row[2] = volume_metric_figure(device->read * KIB, device->unknown & DRBD_READ);
        row[3] = volume_metric_figure(device->written * KIB, device->unknown & DRBD_WRITTEN);
    }
}

static void add_peer(struct metric_table *table, const struct drbd_resource *resource,
                     const struct drbd_connection *connection)
{
    for (size_t i = 0; i < connection->count; i++) {
        const struct drbd_peer_device *device = &connection->devices[i];
        char number[16];
        snprintf(number, sizeof(number), "%u", device->volume);
        double *row =
            metric_table_add(table, (const char *[]){resource->name, number, connection->name});
        row[0] = volume_metric_is(connection->state, "Connected");
        row[1] =
            volume_metric_figure(device->out_of_sync * KIB, device->unknown & DRBD_OUT_OF_SYNC);
        row[2] = volume_metric_figure(device->sent * KIB, device->unknown & DRBD_SENT);
        row[3] = volume_metric_figure(device->received * KIB, device->unknown & DRBD_RECEIVED);
    }
}

static void add_peers(struct metric_table *table, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->connection_count; i++)
        add_peer(table, resource, &resource->connections[i]);
}

static enum outcome read_roles(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    return volume_metrics_read(backend, table, add_role);
}

static enum outcome read_devices(struct backend *backend, const struct snapshot *running,
                                 struct metric_table *table, struct error *err)
{
    return volume_metrics_read(backend, table, add_devices);
}

static enum outcome read_peers(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    return volume_metrics_read(backend, table, add_peers);
}

static const struct metric role_metrics[] = {
    {"primary", NULL, METRIC_GAUGE, "1 while this node is primary, else 0.", false},
    {"suspended", NULL, METRIC_GAUGE, "1 while reads and writes wait, else 0.", false},
    {0},
};

static const struct metric device_metrics[] = {
    {"up-to-date", NULL, METRIC_GAUGE, "1 while this node's data are current, else 0.", false},
    {"size-bytes", "bytes", METRIC_GAUGE, "Size of the volume.", false},
    {"read-bytes", "bytes", METRIC_COUNTER, "Octets read from this node's disk.", false},
    {"written-bytes", "bytes", METRIC_COUNTER, "Octets written to this node's disk.", false},
    {0},
};

static const struct metric peer_metrics[] = {
    {"connected", NULL, METRIC_GAUGE, "1 while the other node is connected, else 0.", false},
    {"out-of-sync-bytes", "bytes", METRIC_GAUGE, "Octets that differ from the other node's.",
     false},
    {"sent-bytes", "bytes", METRIC_COUNTER, "Octets sent to the other node.", false},
    {"received-bytes", "bytes", METRIC_COUNTER, "Octets received from the other node.", false},
    {0},
};

static const struct metric_source roles = {
    .resource = "volume-resource",
    .labels = (const char *const[]){"resource", NULL},
    .metrics = role_metrics,
    .read = read_roles,
};

static const struct metric_source devices = {
    .resource = "volume",
    .labels = (const char *const[]){"resource", "volume", NULL},
    .metrics = device_metrics,
    .read = read_devices,
};

static const struct metric_source peers = {
    .resource = "volume-peer",
    .labels = (const char *const[]){"resource", "volume", "peer", NULL},
    .metrics = peer_metrics,
    .read = read_peers,
};

const struct metric_source *const volume_metrics[] = {
    &roles,
    &devices,
    &peers,
    &drbd_resource_source,
    &drbd_role_source,
    &drbd_connection_source,
    &drbd_connection_state_source,
    &drbd_peer_device_source,
    &drbd_device_source,
    &drbd_disk_source,
    &drbd_count_source,
    &drbd_version_source,
    &drbd_up_source,
    NULL,
};
