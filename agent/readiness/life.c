#include "agent/readiness/life.h"

#include <stdlib.h>

#include "agent/readiness/cover.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/judge.h"
#include "agent/readiness/mib/notifications.h"
#include "agent/readiness/outage.h"
#include "base/milliseconds.h"
#include "base/state_file.h"

bool services_await_port(const struct services *services)
{
    return atomic_load(&services->maintenance) && !services->departed_at &&
           milliseconds_now() - services->started < SLOW_PORT_MS;
}

static enum cover find_cover(void *arg, const struct condition *condition)
{
    struct services *services = arg;
    const bool maintenance = atomic_load(&services->maintenance);
    /* Thousands of real servers may be down, so take no locks for what cannot be lowered. */
    if (!maintenance && !condition_is_critical(condition))
        return COVER_NONE;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(services->agent);
    AUTO_SNAPSHOT struct snapshot *configured = agent_configured(services->agent);
    const int64_t lately = milliseconds_now() - MEETING_MS;
    uv_mutex_lock(&services->lock);
    const struct cover_facts facts = {
        .schema = services->agent->schema,
        .running = running,
        .configured = configured,
        .reports = &services->reports,
        .meeting = services->started > lately || services_await_port(services),
        .departed = services->departed_at > lately ? services->departed : NULL,
    };
    const bool has_peers = services->reports.count > 1 || services->reports.away;
    const enum cover cover =
        has_peers || (maintenance && facts.meeting) ? cover_find(&facts, condition) : COVER_NONE;
    uv_mutex_unlock(&services->lock);
    return cover;
}

static void on_commit(void *arg, const struct change_set *changes)
{
    struct agent *agent = arg;
    if (!changes)
        return;
    readiness_review(agent);
    services_schedule(agent->services); /* The commit may have set refuse-loss. */
    if (!agent->services->self) /* no assessment follows, but a service may have come or gone */
        outages_review(agent->services);
}

static void open_timer(struct services *services, uv_timer_t *timer)
{
    uv_timer_init(&services->agent->loop, timer);
    timer->data = services;
    services->holders++;
}

void readiness_start(struct agent *agent)
{
    struct services *services = xcalloc(1, sizeof(*services));
    agent->services = services;
    services->agent = agent;
    uv_mutex_init(&services->lock);
    uv_mutex_init(&services->assessor.running);
    open_timer(services, &services->news);
    open_timer(services, &services->tick);
    open_timer(services, &services->assessor.timer);
    services->own = report_new(allocated(json_pack("{s{}}", REPORT_SIGHTS)));
    services->reports = (struct reports){.members = {{.report = services->own}}, .count = 1};
    services->commits = (struct transactions_follower){.ended = on_commit, .arg = agent};
    transactions_follow(agent->transactions, &services->commits);
    services->renames = (struct rename_follower){.told = services_renamed, .arg = services};
    renames_follow(agent->transactions, &services->renames);
    services_duty_open(services);
    move_open(services);
    services->started = milliseconds_now();
    conditions_set_cover_finder(agent, find_cover, services);
}

void services_release(struct services *services)
{
    if (--services->holders)
        return;
    services_drop_gates(services, true);
    outages_drop(services, true);
    for (size_t i = 0; i < services->peer_count; i++)
        report_free(services->peers[i].report);
    json_decref(services->assessor.result);
    json_decref(services->moves.record);
    free(services->moves.services);
    pool_clear(&services->moves.pool);
    report_free(services->departed);
    report_free(services->own);
    uv_mutex_destroy(&services->assessor.running);
    uv_mutex_destroy(&services->lock);
    free(services);
}

static void on_closed(uv_handle_t *handle)
{
    services_release(handle->data);
}

void readiness_stop(struct agent *agent)
{
    struct services *services = agent->services;
    if (!services)
        return;
    conditions_set_cover_finder(agent, NULL, NULL);
    orders_close(services->orders);
    state_file_close(services->moves.file);
    transactions_unfollow(agent->transactions, &services->commits);
    renames_unfollow(agent->transactions, &services->renames);
    agent->services = NULL;
    uv_close((uv_handle_t *)&services->news, on_closed);
    uv_close((uv_handle_t *)&services->tick, on_closed);
    uv_close((uv_handle_t *)&services->assessor.timer, on_closed);
}

/* The backend's callbacks. */

static enum outcome start(struct backend *backend, const struct snapshot *running,
                          struct error *err)
{
    if (backend->agent->services) {
        services_exchange_open(backend->agent->services);
        services_schedule(backend->agent->services);
    }
    return backend_start_at_once(backend, running, err);
}

static void stop(struct backend *backend)
{
    group_listen(backend->agent->group, RING_READINESS, NULL);
}

static const char *const claims[] = {NULL}, *const follows[] = {READINESS_TOP, NULL};

static const struct backend_operation operations[] = {
    {.path = "/noria-device-group:begin-maintenance", .run = services_begin_maintenance},
    {.path = "/noria-device-group:end-maintenance", .run = services_end_maintenance},
    {0},
};

const struct backend_ops readiness_backend = {
    .name = "readiness",
    .summary = "which members serve and are ready; maintenance",
    .claims = claims,
    .follows = follows,
    .operations = operations,
    .metrics = (const struct metric_source *const[]){&services_duty_source, NULL},
    .notifications = readiness_notifications,
    .conditions = &readiness_conditions,
    .start = start,
    .prepare = backend_step_nothing,
    .apply = backend_step_nothing,
    .revert = backend_step_nothing,
    .operational = services_operational,
    .stop = stop,
};
