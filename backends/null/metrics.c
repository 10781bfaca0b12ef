/*
 * Simulated metrics for virtual servers that exist in no kernel. There are as many values as the
 * kernel would give, so that the agent's own cost of sampling and scraping can be measured. Each
 * real server gets one connection per second for each unit of its weight.
 */
#include <uv.h>

#include "agent/core/metric.h"
#include "agent/datastore/lookup.h"
#include "backends/null/internal.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define SECOND UINT64_C(1000000000)
#define PACKETS 10  /* Packets per connection. */
#define OCTETS 5000 /* Bytes per connection. */

static void add_real(struct metric_table *table, const char *name, const struct lyd_node *real)
{
    const char *labels[] = {name, leaf_value(real, "address"), leaf_value(real, "port")};
    double *row = metric_table_add(table, labels);
    uint64_t share = leaf_number_or(real, "weight", 1);
    uint64_t connections = share * (uv_hrtime() / SECOND);
    const uint64_t values[] = {
        share, share, 0, 0, connections, PACKETS * connections, 0, OCTETS * connections, 0};
    for (size_t i = 0; i < COUNT(values); i++)
        row[i] = metric_whole(values[i]);
}

static enum outcome read_real_servers(struct backend *backend, const struct snapshot *running,
                                      struct metric_table *table, struct error *err)
{
    EACH_ENTRY(backend->schema, running, SERVERS, entry)
        CHILDREN(entry->node, "real-server", real)
            add_real(table, leaf_value(entry->node, "name"), real);
    return DONE;
}

static const struct metric metrics[] = {
    {"weight", NULL, METRIC_GAUGE, "Weight as configured.", false},
    {"active-connections", NULL, METRIC_GAUGE, "As many as the weight.", false},
    {"inactive-connections", NULL, METRIC_GAUGE, "None.", false},
    {"persistent-connections", NULL, METRIC_GAUGE, "None.", false},
    {"connections", NULL, METRIC_COUNTER, "One a second for each unit of the weight.", false},
    {"in-packets", NULL, METRIC_COUNTER, "Ten of each connection.", false},
    {"out-packets", NULL, METRIC_COUNTER, "None.", false},
    {"in-bytes", "bytes", METRIC_COUNTER, "Some thousand of each connection.", false},
    {"out-bytes", "bytes", METRIC_COUNTER, "None.", false},
    {0},
};

static const struct metric_source real_servers = {
    .resource = "real-server",
    .labels = (const char *const[]){"virtual-server", "address", "port", NULL},
    .metrics = metrics,
    .costly = true,
    .read = read_real_servers,
};

const struct metric_source *const null_metrics[] = {&real_servers, NULL};
