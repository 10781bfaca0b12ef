#include "agent/metrics/backend.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/listener_judge.h"
#include "agent/event/verdict.h"
#include "agent/metrics/exchange.h"
#include "agent/metrics/history.h"
#include "agent/metrics/mib/tables.h"
#include "agent/metrics/own.h"
#include "agent/metrics/sampler.h"
#include "agent/metrics/server.h"
#include "agent/metrics/sources.h"
#include "agent/metrics/state.h"
#include "agent/metrics/threshold.h"
#include "agent/metrics/thresholds.h"
#include "agent/node/metrics.h"
#include "agent/orders/metrics.h"
#include "base/log.h"
#include "base/timer.h"

#define METRICS "/noria-metrics:metrics"
#define INTERVAL_MS 5000 /* the interval between checks of the HTTP server */
#define SAMPLING_SECONDS 10

/* The state of the metrics backend. */
struct metrics {
    struct backend *backend;
    struct metrics_settings *settings; /* The settings in effect. Owned. */
    struct metrics_server *server;     /* May be NULL. */
    struct metrics_server *retired;    /* The previous server with the old certificate, or NULL. */
    struct exchanges *exchanges; /* The link to noria-http; NULL until a server is first opened. */
    struct thresholds *thresholds;
    struct own_commands *own;
    uv_timer_t *timer;
};

/* How often the metrics are sampled, in seconds. */
static uint32_t interval_of(const struct schema *schema, const struct snapshot *running)
{
    const struct lyd_node *top = lookup_container(schema, running, METRICS);
    return (uint32_t)leaf_number_or(top, "sampling/interval", SAMPLING_SECONDS);
}

/* The server. */

static void close_one(struct metrics_server **server)
{
    metrics_server_close(*server);
    *server = NULL;
}

static void close_server(struct metrics *metrics)
{
    close_one(&metrics->retired);
    close_one(&metrics->server);
}

/*
 * Open the HTTP server if it is enabled. noria-http is started only then, so a node that never
 * serves metrics has no such process.
 */
static enum outcome open_server(struct metrics *metrics, struct error *err)
{
    if (!metrics->settings->enabled)
        return DONE;
    if (!metrics->exchanges && !(metrics->exchanges = exchanges_new(metrics->backend->agent)))
        return fail(err, TAG_OPERATION_FAILED, METRICS "/openmetrics",
                    "Cannot start the HTTP server: %s.", strerror(errno));
    return metrics_server_open(metrics->exchanges, metrics->settings, &metrics->server, err);
}

/*
 * Report the metrics backend as up or down. If the HTTP server could not be opened, keep the reason
 * that begin_server() has reported.
 */
static void report_status(struct metrics *metrics)
{
    if (metrics->settings->enabled && !metrics->server)
        return;
    if (sampler_hangs(metrics->backend->agent->sampler))
        backend_report_down(metrics->backend,
                            "Metrics are not measured: a disk or the kernel does not answer.");
    else if (metrics->server && exchanges_is_silent(metrics->exchanges))
        backend_report_down(metrics->backend,
                            "noria-http hangs or cannot start, so metrics and the status page are "
                            "not served. The agent starts it again.");
    else
        backend_report_up(metrics->backend);
}

static void begin_server(struct metrics *metrics)
{
    CLEANUP(error_clear) struct error err = {0};
    if (open_server(metrics, &err) == DONE)
        report_status(metrics);
    else
        backend_report_down(metrics->backend, "%s", error_message(&err));
}

/* Switch to a new server if the certificate has been renewed. */
static void renew_server(struct metrics *metrics)
{
    CLEANUP(error_clear) struct error err = {0};
    struct metrics_server *next = NULL;
    if (!metrics_server_is_outdated(metrics->server, metrics->settings))
        return;
    if (metrics_server_renew(metrics->settings, metrics->server, &next, &err) == DONE) {
        close_one(&metrics->retired);
        metrics->retired = metrics->server;
        metrics->server = next;
    } else {
        log_warning(AREA_AGENT, "metrics are served with the certificate as it was: %s",
                    error_message(&err));
    }
}

/*
 * Check the server periodically: pick up a renewed certificate, or retry an address that could not
 * be bound.
 */
static void look_after_server(uv_timer_t *timer)
{
    struct metrics *metrics = timer->data;
    if (metrics->server) {
        renew_server(metrics);
    } else if (metrics->settings->enabled) {
        begin_server(metrics);
    }
    if (metrics->retired && !metrics_server_is_needed(metrics->retired))
        close_one(&metrics->retired);
    if (metrics->exchanges)
        exchanges_rest(metrics->exchanges);
    report_status(metrics);
}

void metrics_start(struct agent *agent)
{
    struct metrics *metrics = agent->metrics;
    struct snapshot *running = agent_running(agent);
    own_commands_follow(metrics->own, running);
    agent->sampler = sampler_start(agent, interval_of(agent->schema, running));
    snapshot_unref(running);
    metrics_history_start(agent);
    begin_server(metrics);
    uv_timer_start(metrics->timer, look_after_server, INTERVAL_MS, INTERVAL_MS);
    metrics->thresholds = thresholds_start(agent);
}

void metrics_stop(struct agent *agent)
{
    struct metrics *metrics = agent->metrics;
    if (!metrics)
        return;
    uv_timer_stop(metrics->timer);
    thresholds_stop(metrics->thresholds);
    close_server(metrics);
    exchanges_free(metrics->exchanges);
    metrics->exchanges = NULL;
    metrics_history_stop(agent);
    sampler_stop(agent->sampler);
}

struct own_commands *metrics_own_commands(struct agent *agent)
{
    return agent->metrics->own;
}

/* The callbacks of backend_ops. */

static enum outcome start(struct backend *backend, const struct snapshot *running,
                          struct error *err)
{
    struct metrics *metrics = xcalloc(1, sizeof(*metrics));
    metrics->settings = metrics_settings_new(backend->schema, running);
    metrics->own = own_commands_new(backend->agent);
    metrics->backend = backend;
    metrics->timer = timer_new(backend->loop, metrics);
    backend->data = backend->agent->metrics = metrics;
    return DONE;
}

/*
 * step->plan always holds the settings that are not in effect: the new ones before apply, and the
 * old ones after it.
 */
static void prepare(struct backend *backend, struct backend_step *step)
{
    enum outcome outcome = thresholds_check(backend->agent, step->changes->after, &step->error);
    if (outcome == DONE)
        outcome = own_commands_check(backend->agent, step->changes->after, &step->error);
    if (outcome == DONE)
        step->plan = metrics_settings_new(backend->schema, step->changes->after);
    step_done(step, outcome);
}

static void exchange(struct metrics *metrics, struct backend_step *step)
{
    struct metrics_settings *settings = metrics->settings;
    metrics->settings = step->plan;
    step->plan = settings;
}

/*
 * Apply or revert by swapping the settings. The old server is closed before the new one is opened,
 * because both may use the same port.
 */
static void swap(struct backend *backend, struct backend_step *step)
{
    struct metrics *metrics = backend->data;
    bool same = metrics_settings_same(metrics->settings, step->plan);
    exchange(metrics, step);
    if (same) {
        step_done(step, DONE);
        return;
    }
    close_server(metrics);
    enum outcome outcome = open_server(metrics, &step->error);
    if (outcome == DONE) {
        report_status(metrics);
    } else {
        exchange(metrics, step);
        begin_server(metrics);
    }
    step_done(step, outcome);
}

/*
 * Update the sampler and the custom metric commands from the running configuration. This is
 * postponed until the transaction has ended, because the transaction might still be rolled back.
 */
static void follow_running(void *arg)
{
    struct agent *agent = arg;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    if (agent->metrics)
        own_commands_follow(agent->metrics->own, running);
    sampler_set_interval(agent->sampler, interval_of(agent->schema, running));
    sampler_hurry(agent->sampler);
}

static void release(struct backend *backend, void *plan)
{
    metrics_settings_free(plan);
    agent_post(backend->agent, follow_running, backend->agent);
}

static void stop(struct backend *backend)
{
    struct metrics *metrics = backend->data;
    backend->data = backend->agent->metrics = NULL;
    sampler_free(backend->agent->sampler);
    backend->agent->sampler = NULL;
    if (!metrics)
        return;
    own_commands_free(metrics->own);
    timer_free(metrics->timer);
    metrics_settings_free(metrics->settings);
    free(metrics);
}

static void judge(struct backend *backend, const struct snapshot *running,
                  struct judgement *judgement)
{
    const struct lyd_node *server =
        child_node(lookup_container(backend->schema, running, METRICS), "openmetrics");
    if (server)
        listener_judge(backend, server,
                       leaf_flag(server, "enabled") ? LISTENER_FREE_BIND : LISTENER_UNUSED,
                       judgement);
}

static const char *const objects[] = {METRICS "/openmetrics", NULL};

static const char *const claims[] = {METRICS, NULL};

static const struct yang_module modules[] = {{.name = "noria-metrics"}, {.name = NULL}};

static const struct metric_source *const sources[] = {
    &agent_source,
    &agent_backend_source,
    &agent_alarm_source,
    &node_source,
    &node_cpu_source,
    &node_memory_source,
    &node_pressure_source,
    &node_disk_source,
    &node_file_system_source,
    &node_interface_source,
    &own_source,
    &node_status_source,
    &order_source,
    NULL,
};

const struct backend_ops metrics_backend = {
    .name = "metrics",
    .summary = "figures of the node, the agent and the engines",
    .claims = claims,
    .conditions = &listener_conditions,
    .objects = objects,
    .judge = judge,
    .modules = modules,
    .metrics = sources,
    .tables = metrics_tables,
    .start = start,
    .prepare = prepare,
    .apply = swap,
    .revert = swap,
    .release = release,
    .operational = metrics_operational,
    .stop = stop,
};
