/*
 * DRBD's metrics for OpenMetrics, with the names and labels of drbd-reactor 1.4, so that its
 * dashboards and alerts keep working.
 *
 * The bytes sent to and received from peers are gauges here. As counters, their names would need
 * the suffix "_total", which drbd-reactor omits.
 */
#include <stdio.h>
#include <string.h>

#include "backends/volume/drbd/keywords.h"
#include "backends/volume/metrics.h"
#include "backends/volume/volume.h"

#define KIB 1024
#define SECTOR 512
#define NUMBER_SIZE 16

static const char *number_of(unsigned number, char text[NUMBER_SIZE])
{
    snprintf(text, NUMBER_SIZE, "%u", number);
    return number == DRBD_NO_MINOR ? "unknown" : text;
}

/*
 * Add one metric row for each possible state, with the value 1 for the current state and 0 for the
 * others.
 */
static void add_state_rows(struct metric_table *table, const char **labels, size_t last,
                           const char *const *words, const char *state)
{
    for (; *words; words++) {
        labels[last] = *words;
        metric_table_add(table, labels)[0] = metric_whole(!strcmp(*words, state));
    }
}

/* Resources. */

static void add_resource(struct metric_table *table, const struct drbd_resource *resource)
{
    double *row = metric_table_add(table, (const char *[]){resource->name});
    row[0] = metric_whole(resource->suspended != 0);
    row[1] = volume_metric_is(resource->may_promote, "true");
    if (resource->promotion_score >= 0)
        row[2] = (double)resource->promotion_score;
    row[3] = volume_metric_is(resource->force_io_failures, "true");
}

static void add_role(struct metric_table *table, const struct drbd_resource *resource)
{
    const char *labels[] = {resource->name, NULL};
    add_state_rows(table, labels, 1, drbd_roles, resource->role);
}

/* Connections. */

static void add_connections(struct metric_table *table, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *connection = &resource->connections[i];
        char peer[NUMBER_SIZE];
        double *row = metric_table_add(table, (const char *[]){resource->name, connection->name,
                                                               number_of(connection->peer, peer)});
        row[0] = volume_metric_is(connection->congested, "true");
        row[1] = volume_metric_figure(connection->in_flight * SECTOR,
                                      connection->unknown & DRBD_IN_FLIGHT);
        row[2] = volume_metric_figure(connection->sync_flight * SECTOR,
                                      connection->unknown & DRBD_SYNC_FLIGHT);
    }
}

static void add_connection_states(struct metric_table *table, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *connection = &resource->connections[i];
        char peer[NUMBER_SIZE];
        const char *labels[] = {resource->name, connection->name, number_of(connection->peer, peer),
                                NULL};
        add_state_rows(table, labels, 3, drbd_connection_states, connection->state);
    }
}

static void add_peer_devices(struct metric_table *table, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *connection = &resource->connections[i];
        for (size_t k = 0; k < connection->count; k++) {
            const struct drbd_peer_device *device = &connection->devices[k];
            char peer[NUMBER_SIZE], volume[NUMBER_SIZE];
            double *row =
                metric_table_add(table, (const char *[]){resource->name, connection->name,
                                                         number_of(connection->peer, peer),
                                                         number_of(device->volume, volume)});
            row[0] =
                volume_metric_figure(device->out_of_sync * KIB, device->unknown & DRBD_OUT_OF_SYNC);
            row[1] = volume_metric_figure(device->sent * KIB, device->unknown & DRBD_SENT);
            row[2] = volume_metric_figure(device->received * KIB, device->unknown & DRBD_RECEIVED);
        }
    }
}

/* Devices. */

static void add_devices(struct metric_table *table, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        char volume[NUMBER_SIZE], minor[NUMBER_SIZE];
        double *row = metric_table_add(table, (const char *[]){resource->name,
                                                               number_of(device->volume, volume),
                                                               number_of(device->minor, minor)});
        bool client = device->client && !strcmp(device->client, "true");
        row[0] = device->client ? volume_metric_is(device->client, "true") : 0;
        row[1] = client ? 0 : volume_metric_is(device->disk, "Diskless");
        row[2] = volume_metric_is(device->quorum, "true");
        row[3] = volume_metric_figure(device->size * KIB, device->unknown & DRBD_SIZE);
        row[4] = volume_metric_figure(device->read * KIB, device->unknown & DRBD_READ);
        row[5] = volume_metric_figure(device->written * KIB, device->unknown & DRBD_WRITTEN);
        row[6] = volume_metric_figure(device->al_writes, device->unknown & DRBD_AL_WRITES);
        row[7] = volume_metric_figure(device->bm_writes, device->unknown & DRBD_BM_WRITES);
        row[8] = volume_metric_figure(device->upper_pending, device->unknown & DRBD_UPPER_PENDING);
        row[9] = volume_metric_figure(device->lower_pending, device->unknown & DRBD_LOWER_PENDING);
        row[10] = volume_metric_is(device->al_suspended, "true");
    }
}

static void add_disks(struct metric_table *table, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        char volume[NUMBER_SIZE], minor[NUMBER_SIZE];
        const char *labels[] = {resource->name, number_of(device->volume, volume),
                                number_of(device->minor, minor), NULL};
        add_state_rows(table, labels, 3, drbd_disk_states, device->disk);
    }
}

/* The metric sources. */

#define SOURCE(NAME, RESOURCE, ADD, METRICS, ...)                                                  \
    static enum outcome read_##NAME(struct backend *backend, const struct snapshot *running,       \
                                    struct metric_table *table, struct error *err)                 \
    {                                                                                              \
        return volume_metrics_read(backend, table, ADD);                                           \
    }                                                                                              \
    const struct metric_source NAME = {                                                            \
        .resource = RESOURCE,                                                                      \
        .labels = (const char *const[]){__VA_ARGS__, NULL},                                        \
        .metrics = METRICS,                                                                        \
        .foreign = true,                                                                           \
        .read = read_##NAME,                                                                       \
    };

static const struct metric resource_metrics[] = {
    {"suspended", NULL, METRIC_GAUGE, "1 while reads and writes wait, else 0.", false},
    {"maypromote", NULL, METRIC_GAUGE, "1 while the resource may become primary, else 0.", false},
    {"promotionscore", NULL, METRIC_GAUGE, "How well this node is suited to be primary.", false},
    {"forceiofailures", NULL, METRIC_GAUGE, "1 while reads and writes are made to fail, else 0.",
     false},
    {0},
};

static const struct metric role_metrics[] = {
    {"role", NULL, METRIC_GAUGE, "1 for the role that the resource has, else 0.", false},
    {0},
};

static const struct metric connection_metrics[] = {
    {"congested", NULL, METRIC_GAUGE, "1 while the send buffer is more than 80 % full, else 0.",
     false},
    {"apinflight-bytes", "bytes", METRIC_GAUGE, "Requests of applications that are on their way.",
     false},
    {"rsinflight-bytes", "bytes", METRIC_GAUGE, "Requests of a synchronisation on their way.",
     false},
    {0},
};

static const struct metric state_metrics[] = {
    {"state", NULL, METRIC_GAUGE, "1 for the state that it has, else 0.", false},
    {0},
};

static const struct metric peer_device_metrics[] = {
    {"outofsync-bytes", "bytes", METRIC_GAUGE, "Octets that differ from the other node's.", false},
    {"sent-bytes", "bytes", METRIC_GAUGE, "Octets sent to the other node so far.", false},
    {"received-bytes", "bytes", METRIC_GAUGE, "Octets received from the other node so far.", false},
    {0},
};

static const struct metric device_metrics[] = {
    {"client", NULL, METRIC_GAUGE, "1 if it has no disk on purpose, else 0.", false},
    {"unintentionaldiskless", NULL, METRIC_GAUGE, "1 while it lacks its disk, else 0.", false},
    {"quorum", NULL, METRIC_GAUGE, "1 while it has a quorum, else 0.", false},
    {"size-bytes", "bytes", METRIC_GAUGE, "Size of the volume.", false},
    {"read-bytes", "bytes", METRIC_COUNTER, "Octets read from this node's disk.", false},
    {"written-bytes", "bytes", METRIC_COUNTER, "Octets written to this node's disk.", false},
    {"alwrites", NULL, METRIC_COUNTER, "Updates of the activity log.", false},
    {"bmwrites", NULL, METRIC_COUNTER, "Updates of the bitmap.", false},
    {"upperpending", NULL, METRIC_GAUGE, "Requests that DRBD has not answered yet.", false},
    {"lowerpending", NULL, METRIC_GAUGE, "Requests that the disk has not answered yet.", false},
    {"alsuspended", NULL, METRIC_GAUGE, "1 while the activity log is suspended, else 0.", false},
    {0},
};

SOURCE(drbd_resource_source, "drbd-resource", add_resource, resource_metrics, "name")
SOURCE(drbd_role_source, "drbd-resource", add_role, role_metrics, "name", "drbd-resource-role")
SOURCE(drbd_connection_source, "drbd-connection", add_connections, connection_metrics, "name",
       "conn-name", "peer-node-id")
SOURCE(drbd_connection_state_source, "drbd-connection", add_connection_states, state_metrics,
       "name", "conn-name", "peer-node-id", "drbd-connection-state")
SOURCE(drbd_peer_device_source, "drbd-peerdevice", add_peer_devices, peer_device_metrics, "name",
       "conn-name", "peer-node-id", "volume")
SOURCE(drbd_device_source, "drbd-device", add_devices, device_metrics, "name", "volume", "minor")
SOURCE(drbd_disk_source, "drbd-device", add_disks, state_metrics, "name", "volume", "minor",
       "drbd-device-state")

/*
 * Add one metric row if the DRBD module is loaded. Two metric sources share this function; each
 * takes only as many of the label values as it declares labels.
 */
static enum outcome read_module(struct backend *backend, const struct snapshot *running,
                                struct metric_table *table, struct error *err)
{
    struct volume *volume = backend->data;
    uv_mutex_lock(&volume->lock);
    if (*volume->module)
        metric_table_add(table, (const char *[]){volume->module, volume->utilities})[0] = 1;
    uv_mutex_unlock(&volume->lock);
    return DONE;
}

static const struct metric version_metrics[] = {
    {"version", NULL, METRIC_GAUGE, "1, for the versions of the module and of drbd-utils.", false},
    {0},
};

const struct metric_source drbd_version_source = {
    .resource = "drbd",
    .labels = (const char *const[]){"kmod", "utils", NULL},
    .metrics = version_metrics,
    .foreign = true,
    .read = read_module,
};

/* The alert rules for drbd-reactor test whether this metric exists. */
static const struct metric up_metrics[] = {
    {"up", NULL, METRIC_GAUGE, "1 while the figures of DRBD are served.", false},
    {0},
};

const struct metric_source drbd_up_source = {
    .resource = "drbdreactor",
    .labels = (const char *const[]){NULL},
    .metrics = up_metrics,
    .foreign = true,
    .read = read_module,
};

static const struct metric count_metrics[] = {
    {"resources", NULL, METRIC_GAUGE, "Resources that DRBD has.", false},
    {0},
};

static enum outcome read_count(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    struct volume *volume = backend->data;
    uv_mutex_lock(&volume->lock);
    if (volume->table.count)
        metric_table_add(table, NULL)[0] = metric_whole(volume->table.count);
    uv_mutex_unlock(&volume->lock);
    return DONE;
}

const struct metric_source drbd_count_source = {
    .resource = "drbd-resource",
    .labels = (const char *const[]){NULL},
    .metrics = count_metrics,
    .foreign = true,
    .read = read_count,
};
