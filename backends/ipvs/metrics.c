/*
 * All metrics come from the cached copy of the kernel's IPVS table, which requests for operational
 * state also use.
 */
#include "backends/ipvs/metrics.h"

#include "agent/datastore/lookup.h"
#include "agent/steering/steering.h"
#include "backends/ipvs/announce/state.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/ramp.h"
#include "backends/ipvs/director_state.h"
#include "backends/ipvs/filter/state.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/model/group_sum.h"
#include "backends/ipvs/model/policy.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* The metrics that the kernel counts for both services and destinations. */
#define STATISTICS                                                                                 \
    {"connections", NULL, METRIC_COUNTER, "Connections since the kernel began to count.", false},  \
        {"in-packets", NULL, METRIC_COUNTER, "Packets from clients.", false},                      \
        {"out-packets", NULL, METRIC_COUNTER, "Packets to clients that pass the director.",        \
         false},                                                                                   \
        {"in-bytes", "bytes", METRIC_COUNTER, "Octets from clients.", false},                      \
        {"out-bytes", "bytes", METRIC_COUNTER, "Octets to clients that pass the director.",        \
         false},                                                                                   \
        {"connection-rate", NULL, METRIC_GAUGE, "New connections a second.", true},                \
        {"in-packet-rate", NULL, METRIC_GAUGE, "Packets from clients a second.", true},            \
        {"out-packet-rate", NULL, METRIC_GAUGE, "Packets to clients a second.", true},             \
        {"in-byte-rate", NULL, METRIC_GAUGE, "Octets from clients a second.", true},               \
    {                                                                                              \
        "out-byte-rate", NULL, METRIC_GAUGE, "Octets to clients a second.", true                   \
    }

static void set_statistics(double *row, const struct ipvs_statistics *statistics)
{
    const uint64_t values[] = {
        statistics->connections,    statistics->in_packets,      statistics->out_packets,
        statistics->in_bytes,       statistics->out_bytes,       statistics->connection_rate,
        statistics->in_packet_rate, statistics->out_packet_rate, statistics->in_byte_rate,
        statistics->out_byte_rate,
    };
    for (size_t i = 0; i < COUNT(values); i++)
        row[i] = metric_whole(values[i]);
}

/* Adds the metric rows for a virtual server, given its service in the kernel. */
typedef void (*add_fn)(struct metric_table *table, const struct ipvs_engine *engine,
                       const struct lyd_node *node, const struct ipvs_service *service);

static void add_virtual(struct metric_table *table, const struct ipvs_engine *engine,
                        const struct lyd_node *node, const struct ipvs_service *service)
{
    double *row = metric_table_add(table, (const char *[]){leaf_value(node, "name")});
    set_statistics(row, &service->statistics);
}

static void add_real(struct metric_table *table, const char *name, const struct lyd_node *real,
                     const struct ipvs_destination *destination, struct ipvs_ramps *ramps)
{
    const char *labels[] = {name, leaf_value(real, "address"), leaf_value(real, "port")};
    double *row = metric_table_add(table, labels);
    row[0] = metric_whole(ipvs_ramp_unscale(ramps, real, destination->weight));
    row[1] = metric_whole(destination->active);
    row[2] = metric_whole(destination->inactive);
    row[3] = metric_whole(destination->persistent);
    set_statistics(row + 4, &destination->statistics);
}

static void add_reals(struct metric_table *table, const struct ipvs_engine *engine,
                      const struct lyd_node *node, const struct ipvs_service *service)
{
    const char *name = leaf_value(node, "name");
    CHILDREN(node, "real-server", child) {
        struct ipvs_destination_id id;
        if (!steering_takes_part(child) || !ipvs_desired_destination_id(child, &service->id, &id))
            continue;
        const struct ipvs_destination *destination = ipvs_service_find(service, &id);
        if (destination)
            add_real(table, name, child, destination, engine->directors->ramps);
    }
}

static void add_group(struct metric_table *table, const struct ipvs_engine *engine,
                      const struct lyd_node *node, const struct ipvs_index *index, add_fn add)
{
    struct ipvs_group_sum sum;
    ipvs_group_sum(node, index, &sum);
    if (sum.present && sum.present == sum.wanted)
        add(table, engine, node, &sum.service);
    ipvs_group_sum_clear(&sum);
}

/*
 * Return the cached copy of a director's IPVS table, or NULL if the table cannot be read.
 * @param since A copy that was read before this time is too old (metric_table.since). With 0, the
 *     director's configured cache age applies.
 */
static struct ipvs_reading *read_engine(struct ipvs_engine *engine, const struct snapshot *running,
                                        uint64_t since)
{
    struct ipvs_reading *reading = NULL;
    if (!ipvs_engine_is_up(engine))
        return NULL;
    struct ipvs_policy policy = ipvs_policy_of(engine->backend->schema, running, engine->name);
    uint64_t age = since ? uv_hrtime() - since : policy.statistics_age;
    int error = ipvs_cache_read(engine->cache, uv_hrtime(), age, &reading);
    if (!error)
        return reading;
    log_warning(AREA_IPVS, "the metrics of director %s cannot be read: %s", engine->name,
                ipvs_explain_down(error));
    return NULL;
}

/* Add the metric rows for all virtual servers of a director. */
static void add_servers(struct metric_table *table, const struct snapshot *running,
                        const struct ipvs_engine *engine, const struct ipvs_reading *reading,
                        add_fn add)
{
    EACH_ENTRY(engine->backend->schema, running, SERVERS, entry) {
        const struct lyd_node *node = entry->node;
        struct ipvs_service_id id;
        if (!ipvs_engine_serves(engine, node))
            continue;
        if (ipvs_group_member(lyd_child(node))) {
            add_group(table, engine, node, &reading->index, add);
        } else if (ipvs_desired_service_id(node, &id)) {
            const struct ipvs_service *service = ipvs_index_find(&reading->index, &id);
            if (service)
                add(table, engine, node, service);
        }
    }
}

static void read_servers(struct backend *backend, const struct snapshot *running,
                         struct metric_table *table, add_fn add)
{
    size_t count;
    struct ipvs_engine **engines = ipvs_directors_take(backend->data, &count);
    for (size_t i = 0; i < count; i++) {
        struct ipvs_reading *reading = read_engine(engines[i], running, table->since);
        if (reading)
            add_servers(table, running, engines[i], reading, add);
        ipvs_reading_unref(reading);
    }
    ipvs_directors_give(engines, count);
}

static enum outcome read_virtual_servers(struct backend *backend, const struct snapshot *running,
                                         struct metric_table *table, struct error *err)
{
    read_servers(backend, running, table, add_virtual);
    return DONE;
}

static enum outcome read_real_servers(struct backend *backend, const struct snapshot *running,
                                      struct metric_table *table, struct error *err)
{
    read_servers(backend, running, table, add_reals);
    return DONE;
}

/*
 * Fill in a director's metrics for the number of services, the number of destinations, and the
 * total connections of the destinations.
 */
static void set_sizes(double *row, const struct ipvs_table *held)
{
    uint64_t destinations = 0, active = 0, inactive = 0;
    for (size_t i = 0; i < held->count; i++) {
        const struct ipvs_service *service = &held->services[i];
        destinations += service->count;
        for (size_t d = 0; d < service->count; d++) {
            active += service->destinations[d].active;
            inactive += service->destinations[d].inactive;
        }
    }
    row[1] = metric_whole(held->count);
    row[2] = metric_whole(destinations);
    row[3] = metric_whole(active);
    row[4] = metric_whole(inactive);
}

static enum outcome read_directors(struct backend *backend, const struct snapshot *running,
                                   struct metric_table *table, struct error *err)
{
    size_t count;
    struct ipvs_engine **engines = ipvs_directors_take(backend->data, &count);
    for (size_t i = 0; i < count; i++) {
        if (!ipvs_engine_is_up(engines[i]) && !ipvs_engine_is_used(engines[i], running))
            continue;
        struct ipvs_reading *reading = read_engine(engines[i], running, table->since);
        double *row = metric_table_add(table, (const char *[]){engines[i]->name});
        row[0] = metric_whole(ipvs_engine_is_up(engines[i]));
        if (reading) {
            set_sizes(row, &reading->table);
            row[5] = metric_whole(ipvs_connection_table_size(engines[i]));
        }
        ipvs_reading_unref(reading);
    }
    ipvs_directors_give(engines, count);
    return DONE;
}

static const struct metric director_metrics[] = {
    {"up", NULL, METRIC_GAUGE, "1 while the kernel's IPVS works for the director, else 0.", false},
    {"virtual-servers", NULL, METRIC_GAUGE, "Services in the kernel's table.", false},
    {"real-servers", NULL, METRIC_GAUGE, "Destinations in the kernel's table.", false},
    {"active-connections", NULL, METRIC_GAUGE, "Connections to all destinations.", false},
    {"inactive-connections", NULL, METRIC_GAUGE,
     "Connections that have ended or not begun, and that the kernel remembers.", false},
    {"connection-buckets", NULL, METRIC_GAUGE,
     "Hash buckets of the table of connections; with far more connections, it gets slow.", false},
    {0},
};

static const struct metric virtual_metrics[] = {STATISTICS, {0}};

static const struct metric real_metrics[] = {
    {"weight", NULL, METRIC_GAUGE, "Weight in effect, on the configuration's scale.", false},
    {"active-connections", NULL, METRIC_GAUGE, "Connections that are established.", false},
    {"inactive-connections", NULL, METRIC_GAUGE,
     "Connections that have ended or not begun, and that the kernel remembers.", false},
    {"persistent-connections", NULL, METRIC_GAUGE, "Clients that persistence ties to it.", false},
    STATISTICS,
    {0},
};

static const struct metric_source directors = {
    .resource = "director",
    .labels = (const char *const[]){"director", NULL},
    .metrics = director_metrics,
    .costly = true,
    .read = read_directors,
};

static const struct metric_source virtual_servers = {
    .resource = "virtual-server",
    .labels = (const char *const[]){"virtual-server", NULL},
    .metrics = virtual_metrics,
    .costly = true,
    .read = read_virtual_servers,
};

static const struct metric_source real_servers = {
    .resource = "real-server",
    .labels = (const char *const[]){"virtual-server", "address", "port", NULL},
    .metrics = real_metrics,
    .costly = true,
    .read = read_real_servers,
};

const struct metric_source *const ipvs_metrics[] = {&directors,
                                                    &virtual_servers,
                                                    &real_servers,
                                                    &ipvs_announce_metrics,
                                                    &ipvs_session_metrics,
                                                    &ipvs_filter_metrics,
                                                    NULL};
