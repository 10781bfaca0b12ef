/*
 * The metrics of each real server's checks, and the totals of all checks.
 */
#include "backends/health/metrics.h"

#include <stdio.h>

#include "agent/datastore/lookup.h"
#include "backends/health/service.h"

#define MICROSECONDS 1e6
#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

typedef void (*add_fn)(struct metric_table *table, const struct health_service *service);

/*
 * Add the metrics of all services to the table. The lock is released after each service, so that
 * health checks are not blocked for the whole loop.
 */
static enum outcome read_services(struct backend *backend, const struct snapshot *running,
                                  struct metric_table *table, add_fn add)
{
    struct health_engine *engine = backend->data;
    if (!engine)
        return DONE;
    EACH_ENTRY(backend->schema, running, SERVERS, entry) {
        const char *name = leaf_value(entry->node, "name");
        uv_mutex_lock(&engine->lock);
        const struct health_service *service = hash_table_find_text(&engine->services, name);
        if (service)
            add(table, service);
        uv_mutex_unlock(&engine->lock);
    }
    return DONE;
}

static void add_virtual(struct metric_table *table, const struct health_service *service)
{
    double *row = metric_table_add(table, (const char *[]){service->name});
    row[0] = metric_whole(service->up);
    row[1] = metric_whole(service->down);
    row[2] = metric_whole(!service->lost);
    for (int i = 0; i < AVAILABILITY_WINDOWS; i++)
        row[3 + i] = service_availability(service, (enum availability_window)i);
}

/*
 * Set a real server's median and 99th percentile check latency. If it has several checks, the
 * slowest one's values are used.
 */
static void set_latencies(double *row, const struct health_server *server)
{
    static const unsigned shares[] = {50, 99};
    for (size_t i = 0; i < COUNT(shares); i++) {
        uint32_t most = 0;
        for (size_t c = 0; c < server->check_count; c++) {
            const struct probe_status *status = probe_status(server->checks[c].subscriber.probe);
            uint32_t latency = status ? latency_percentile(status->latency, shares[i]) : 0;
            most = latency > most ? latency : most;
        }
        if (most)
            row[i] = (double)most / MICROSECONDS;
    }
}

/* Return the first end of the certificates that a real server's checks have seen. */
static double find_expiry(const struct health_server *server)
{
    int64_t first = 0;
    for (size_t i = 0; i < server->check_count; i++) {
        const int64_t end = probe_status(server->checks[i].subscriber.probe)->certificate_end;
        if (end && (!first || end < first))
            first = end;
    }
    return first ? metric_whole((uint64_t)first / HEALTH_SECOND) : METRIC_ABSENT;
}

static void add_servers(struct metric_table *table, const struct health_service *service,
                        size_t first, size_t end)
{
    for (size_t i = first; i < end; i++) {
        const struct health_server *server = &service->servers[i];
        char port[8];
        snprintf(port, sizeof(port), "%u", server->port);
        double *row =
            metric_table_add(table, (const char *[]){service->name, server->address, port});
        if (server->health != STEERING_UNCHECKED)
            row[0] = metric_whole(server->health == STEERING_UP);
        set_latencies(row + 1, server);
        if (server_is_out(server))
            row[3] = 1;
        row[4] = find_expiry(server);
    }
}

static void add_reals(struct metric_table *table, const struct health_service *service)
{
    add_servers(table, service, 0, service->server_count);
}

static void add_sorry(struct metric_table *table, const struct health_service *service)
{
    add_servers(table, service, service->server_count, service->total_count);
}

static double share_of(const struct latency_sum *sum, unsigned share)
{
    uint32_t latency = latency_sum_percentile(sum, share);
    return latency ? (double)latency / MICROSECONDS : METRIC_ABSENT;
}

static void add_latencies(struct metric_table *table, const struct health_service *service)
{
    struct latency_sum sum = {0};
    for (size_t i = 0; i < service->server_count; i++) {
        const struct health_server *server = &service->servers[i];
        for (size_t c = 0; c < server->check_count; c++)
            latency_sum_add(&sum, probe_status(server->checks[c].subscriber.probe)->latency);
    }
    double *row = sum.most ? metric_table_add(table, (const char *[]){service->name}) : NULL;
    if (row)
        metric_set_histogram(row, &service->latencies, share_of(&sum, 50), share_of(&sum, 99));
}

static enum outcome read_latencies(struct backend *backend, const struct snapshot *running,
                                   struct metric_table *table, struct error *err)
{
    return read_services(backend, running, table, add_latencies);
}

static enum outcome read_virtual_servers(struct backend *backend, const struct snapshot *running,
                                         struct metric_table *table, struct error *err)
{
    return read_services(backend, running, table, add_virtual);
}

static enum outcome read_real_servers(struct backend *backend, const struct snapshot *running,
                                      struct metric_table *table, struct error *err)
{
    return read_services(backend, running, table, add_reals);
}

static enum outcome read_sorry_servers(struct backend *backend, const struct snapshot *running,
                                       struct metric_table *table, struct error *err)
{
    return read_services(backend, running, table, add_sorry);
}

static enum outcome read_engine(struct backend *backend, const struct snapshot *running,
                                struct metric_table *table, struct error *err)
{
    struct health_engine *engine = backend->data;
    double *row = engine ? metric_table_add(table, NULL) : NULL;
    if (!row)
        return DONE;
    uv_mutex_lock(&engine->lock);
    row[0] = metric_whole(engine->figures.probes);
    row[1] = metric_whole(engine->figures.runs);
    row[2] = metric_whole(engine->figures.failures);
    uv_mutex_unlock(&engine->lock);
    return DONE;
}

static const struct metric virtual_metrics[] = {
    {"servers-up", NULL, METRIC_GAUGE, "Real servers that are not down by their checks.", false},
    {"servers-down", NULL, METRIC_GAUGE, "Real servers that are down by their checks.", false},
    {"quorum-met", NULL, METRIC_GAUGE, "1 while enough real servers serve, else 0.", false},
    {"availability-hour-ratio", "ratio", METRIC_GAUGE,
     "Share of the last hour in which enough real servers served.", false},
    {"availability-day-ratio", "ratio", METRIC_GAUGE, "The same of the last 24 hours.", false},
    {"availability-month-ratio", "ratio", METRIC_GAUGE, "The same of the last 30 days.", false},
    {0},
};

static const struct metric latency_metrics[] = {
    METRIC_HISTOGRAM("check", "Time that passed checks of the real servers took"),
    {0},
};

static const struct metric real_metrics[] = {
    {"up", NULL, METRIC_GAUGE, "1 if the real server is up by its checks, 0 if it is down.", false},
    {"check-median-seconds", "seconds", METRIC_GAUGE,
     "Half of the passed runs of its slowest check took no longer.", false},
    {"check-p99-seconds", "seconds", METRIC_GAUGE, "The same of 99 in 100 runs.", false},
    {"taken-out", NULL, METRIC_GAUGE,
     "1 while the real server is drained or forced down; else absent.", false},
    {"certificate-expiry-seconds", "seconds", METRIC_GAUGE,
     "When its certificate ends, in seconds since 1970; absent without a verified check.", false},
    {0},
};

/* add_servers() fills both tables, so they have the same columns. */
static const struct metric sorry_metrics[COUNT(real_metrics)] = {
    {"up", NULL, METRIC_GAUGE, "1 if the sorry server is up by its checks, 0 if it is down.",
     false},
    {"check-median-seconds", "seconds", METRIC_GAUGE,
     "Half of the passed runs of its slowest check took no longer.", false},
    {"check-p99-seconds", "seconds", METRIC_GAUGE, "The same of 99 in 100 runs.", false},
    {"taken-out", NULL, METRIC_GAUGE, "1 while the sorry server is drained; else absent.", false},
    {"certificate-expiry-seconds", "seconds", METRIC_GAUGE,
     "When its certificate ends, in seconds since 1970; absent without a verified check.", false},
    {0},
};

static const struct metric engine_metrics[] = {
    {"probes", NULL, METRIC_GAUGE, "Different checks that run; equal ones are run once.", false},
    {"runs", NULL, METRIC_COUNTER, "Runs of checks since the agent started.", false},
    {"failures", NULL, METRIC_COUNTER, "Runs of checks that failed.", false},
    {0},
};

static const struct metric_source virtual_servers = {
    .resource = "virtual-server",
    .labels = (const char *const[]){"virtual-server", NULL},
    .metrics = virtual_metrics,
    .costly = true,
    .read = read_virtual_servers,
};

static const struct metric_source latencies = {
    .resource = "virtual-server",
    .labels = (const char *const[]){"virtual-server", NULL},
    .metrics = latency_metrics,
    .costly = true,
    .read = read_latencies,
};

static const struct metric_source real_servers = {
    .resource = "real-server",
    .labels = (const char *const[]){"virtual-server", "address", "port", NULL},
    .metrics = real_metrics,
    .costly = true,
    .read = read_real_servers,
};

static const struct metric_source sorry_servers = {
    .resource = "sorry-server",
    .labels = (const char *const[]){"virtual-server", "address", "port", NULL},
    .metrics = sorry_metrics,
    .costly = true,
    .read = read_sorry_servers,
};

static const struct metric_source engine_source = {
    .resource = "health-check",
    .labels = (const char *const[]){NULL},
    .metrics = engine_metrics,
    .read = read_engine,
};

const struct metric_source *const health_metrics[] = {
    &virtual_servers, &latencies, &real_servers, &sorry_servers, &engine_source, NULL};
