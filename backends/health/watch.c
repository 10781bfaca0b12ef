#include "backends/health/watch.h"

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/steering/farm.h"
#include "backends/health/judge.h"

#define SERVERS "/noria-virtual-server:virtual-servers"

/* @param is_so That the server is down, or without a server that the checks exist. */
static void tell_members(const struct health_service *service, const struct health_server *server,
                         bool is_so)
{
    const struct steering_key key =
        server ? server_key(server) : (struct steering_key){.virtual_server = service->name};
    if (farm_is_checked_by_one(service->entry->node))
        farm_tell_members(service->engine->backend->agent, &key, is_so && !service->suspended);
}

static void publish(const struct health_engine *engine,
                    const struct health_observation *observation)
{
    char scope[HEALTH_RESOURCE_SIZE];
    struct judgement judgement = {.table = &health_conditions, .topic = observation->topic};
    health_judge(observation, &judgement);
    conditions_publish(engine->backend->agent, health_resource(observation, scope), &judgement);
}

/* Start an observation about a real server, or about the virtual server if `server` is NULL. */
static struct health_observation name_observation(enum health_topic topic,
                                                  const struct health_service *service,
                                                  const struct health_server *server)
{
    return (struct health_observation){.topic = topic,
                                       .virtual_server = service->name,
                                       .address = server ? server->address : NULL,
                                       .port = server ? server->port : 0,
                                       .sorry = server && server->sorry,
                                       .suspended = service->suspended};
}

/* Publishing the conditions of real servers. */

/*
 * Return whether a real server still awaits its first check result. With the option alpha, such a
 * server is marked as down, but its `since` time stamp is still 0.
 */
static bool is_untried(const struct health_server *server)
{
    const bool down = server->health == STEERING_DOWN;
    bool untried = server->check_count && !(down && server->since);
    for (size_t i = 0; untried && i < server->check_count; i++) {
        const struct probe_status *status = probe_status(server->checks[i].subscriber.probe);
        untried = !(down ? status->failures : status->runs);
    }
    return untried;
}

static const char *find_error(const struct health_server *server)
{
    for (size_t i = 0; server->why.reason > REASON_LOCAL && i < server->check_count; i++)
        if (server->checks[i].verdict.state == STEERING_DOWN &&
            server->checks[i].reason.settled == server->why.reason)
            return probe_status(server->checks[i].subscriber.probe)->error;
    if (server->history)
        return server->history->error;
    for (size_t i = 0; i < server->check_count; i++) {
        const struct probe_status *status = probe_status(server->checks[i].subscriber.probe);
        if (status->failures)
            return status->error;
    }
    return NULL;
}

static void observe_certificates(const struct health_server *server,
                                 struct health_observation *observation)
{
    struct health_real_observation *real = &observation->real;
    char resource[HEALTH_RESOURCE_SIZE];
    for (size_t i = 0; i < server->check_count; i++) {
        const struct probe_status *status = probe_status(server->checks[i].subscriber.probe);
        if (status->needs_certificate && !status->certificate_end)
            real->warned = condition_has_alarm(server->service->engine->backend->agent,
                                               &health_conditions.kinds[HEALTH_KIND_EXPIRING],
                                               health_resource(observation, resource), NULL, NULL);
        if (status->expiring && (!real->expiring || status->certificate_end < real->expiry)) {
            real->expiring = server->checks[i].name;
            real->expiring_role = status->certificate_role;
            real->expiry = status->certificate_end;
        }
    }
}

bool server_has_alarm(const struct health_server *server)
{
    const struct health_observation observation =
        name_observation(HEALTH_TOPIC_STATE, server->service, server);
    char resource[HEALTH_RESOURCE_SIZE];
    return condition_has_alarm(server->service->engine->backend->agent,
                               &health_conditions.kinds[health_down_kind(&observation)],
                               health_resource(&observation, resource), nullptr, nullptr);
}

void publish_server_conditions(struct health_server *server)
{
    const struct health_engine *engine = server->service->engine;
    struct health_observation observation =
        name_observation(HEALTH_TOPIC_STATE, server->service, server);
    struct health_real_observation *real = &observation.real;
    char resource[HEALTH_RESOURCE_SIZE];
    real->health = server->health;
    real->out = server_is_out(server);
    real->resumed = server->resumed;
    real->has_other_role = server_has_other_role(server);
    real->flapping = server->flap && server->flap->flapping;
    observe_certificates(server, &observation);
    if (server->health == STEERING_DOWN) {
        real->untried = is_untried(server);
        real->inherited = server->since && !server->history;
        real->error = find_error(server);
        real->alarmed = real->untried && server_has_alarm(server);
    }
    struct judgement judgement = {.table = &health_conditions, .topic = observation.topic};
    health_judge(&observation, &judgement);
    /* A commit asks for all servers, and most have nothing to raise or to clear. */
    const bool was_quiet = server->is_quiet;
    server->is_quiet = !judgement.count;
    if (!was_quiet || !server->is_quiet)
        conditions_publish(engine->backend->agent, health_resource(&observation, resource),
                           &judgement);
    tell_members(server->service, server, server->health == STEERING_DOWN);
}

/* Publishing the conditions of virtual servers. */

/*
 * Return whether the quorum would be met if the servers that await their first check passed it.
 * Once no such server is left, service->tried is set, and later calls skip the loop.
 */
static bool waits_for_quorum(struct health_service *service)
{
    uint64_t weight = service->weight_up;
    bool waits = false;
    for (size_t i = 0; !service->tried && i < service->server_count; i++) {
        const struct health_server *server = &service->servers[i];
        if (server->health != STEERING_DOWN || !is_untried(server))
            continue;
        waits = true;
        weight +=
            farm_quorum_weight(STEERING_UP, server->weight, server->order, server->order_weight);
        if (!farm_quorum_is_lost(true, weight, service->quorum, service->hysteresis))
            return true;
    }
    service->tried = !waits;
    return false;
}

void publish_quorum_conditions(struct health_service *service)
{
    struct health_observation observation = name_observation(HEALTH_TOPIC_QUORUM, service, NULL);
    observation.quorum =
        (struct health_quorum_observation){.lost = service->lost,
                                           .answer = service->answer,
                                           .kept = service->kept,
                                           .untried = service->lost && waits_for_quorum(service),
                                           .up = service->up,
                                           .weight_up = service->weight_up,
                                           .quorum = service->quorum,
                                           .hysteresis = service->hysteresis,
                                           .ha_suspend = service->ha_suspend};
    publish(service->engine, &observation);
}

void review_quorum_conditions(struct health_service *service)
{
    service_ask_who_serves(service);
    service_note_quorum(service); /* The floor may have let a server go. */
    publish_quorum_conditions(service);
}

void publish_service_conditions(struct health_service *service)
{
    for (size_t i = 0; i < service->total_count; i++)
        publish_server_conditions(&service->servers[i]);
    review_quorum_conditions(service);
    tell_members(service, NULL, true);
}

void withdraw_conditions(const struct health_service *service, const struct health_server *server)
{
    const struct health_observation observation =
        name_observation(server ? HEALTH_TOPIC_STATE : HEALTH_TOPIC_QUORUM, service, server);
    publish(service->engine, &observation);
    tell_members(service, server, false);
}

/* Publishing the conditions of the health check engine. */

void publish_engine_conditions(struct health_engine *engine, const char *lack)
{
    publish(engine, &(struct health_observation){.topic = HEALTH_TOPIC_ENGINE, .lack = lack});
}

void watch_begin(struct health_engine *engine)
{
    publish_engine_conditions(engine, NULL);
    conditions_settle(engine->backend->agent, &health_conditions, SERVERS);
}

/* Finding real servers whose check results are missing or overdue. */

static void judge_service(const struct health_service *service, uint64_t now,
                          struct judgement *judgement)
{
    bool any_up = false;
    for (size_t i = 0; i < service->server_count && !any_up; i++)
        any_up = service->servers[i].health == STEERING_UP && !service->servers[i].is_removed;
    for (size_t i = 0; i < service->server_count; i++) {
        const struct health_server *server = &service->servers[i];
        if (server->is_removed)
            continue;
        struct health_observation observation =
            name_observation(HEALTH_TOPIC_RESULTS, service, server);
        observation.real.health = server->health;
        observation.real.checked = server->check_count;
        observation.real.untried = is_untried(server);
        observation.real.held = any_up && server->newness == NEW_HELD;
        for (const struct health_check *check = server->checks;
             check < server->checks + server->check_count; check++) {
            observation.real.overdue |= now > probe_status(check->subscriber.probe)->overdue;
            observation.real.unproven |= check->was_paused && verdict_is_changing(&check->verdict);
        }
        health_judge(&observation, judgement);
    }
}

/*
 * The lock is released after each virtual server, so that health checks are not blocked for the
 * whole loop.
 */
void health_judge_results(struct backend *backend, const struct snapshot *running,
                          struct judgement *judgement)
{
    struct health_engine *engine = backend->data;
    const uint64_t now = uv_hrtime();
    if (!engine)
        return;
    EACH_ENTRY(backend->schema, running, SERVERS "/virtual-server", entry) {
        const struct lyd_node *health = child_node(entry->node, "health");
        const bool served = steering_serves(backend->agent, entry->node);
        const bool checked = served && health && !leaf_is(health, "enabled", "false");
        uv_mutex_lock(&engine->lock);
        const struct health_service *service =
            checked ? hash_table_find_text(&engine->services, leaf_value(entry->node, "name"))
                    : NULL;
        if (service)
            judge_service(service, now, judgement);
        uv_mutex_unlock(&engine->lock);
        if (service || !checked)
            judgement_saw(judgement, entry->node);
        if (served && !checked)
            CHILDREN(entry->node, "real-server", real)
                judgement->unchecked += !leaf_is(real, "enabled", "false");
    }
}
