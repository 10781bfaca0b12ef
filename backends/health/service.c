/*
 * Virtual servers: putting them to work.
 */
#include "backends/health/service.h"

#include <string.h>

#include "agent/core/agent.h"
#include "agent/steering/ways.h"
#include "backends/health/announcements.h"
#include "backends/health/availability_file.h"
#include "backends/health/former_checks.h"
#include "backends/health/watch.h"

static void copy_verdict(struct health_check *to, const struct health_check *from)
{
    to->verdict = from->verdict;
    to->reason = from->reason;
    to->since = from->since;
    to->weight = from->weight;
    to->adjust = from->adjust;
}

/* What others have found by the same probe. @return Whether there is anything. */
static bool learn_check(struct health_check *check)
{
    const struct probe_status *status = probe_status(check->subscriber.probe);
    const struct probe_subscriber *one = status->runs ? LIST_NEXT(&check->subscriber, link) : NULL;
    for (; one; one = LIST_NEXT(one, link)) {
        if (one->noted != check_noted) /* The subscriber is no real server's check. */
            continue;
        const struct health_check *other = check_of((struct probe_subscriber *)one);
        /* Without either it is down for alpha, and not by a result. */
        if (other->verdict.state != STEERING_UNCHECKED && (other->since || status->failures)) {
            copy_verdict(check, other);
            return true;
        }
    }
    return false;
}

/* A real server of which nothing is known yet; settle() works out what its checks come to. */
static void learn_server(struct health_server *server)
{
    bool learned = false;
    for (size_t i = 0; i < server->check_count; i++)
        learned = learn_check(&server->checks[i]) || learned;
    if (learned)
        server->raw = server->health = STEERING_UNCHECKED;
}

/* Checks of both that are one probe, whatever they are called, go on as they are. */
static void carry_checks(const struct health_server *from, struct health_server *to)
{
    static const struct health_check unknown = {.weight = CHECK_WEIGHT_NONE};
    for (size_t i = 0; i < to->check_count; i++) {
        struct health_check *check = &to->checks[i];
        const struct health_check *before = NULL;
        for (size_t k = 0; k < from->check_count; k++)
            if (from->checks[k].subscriber.probe == check->subscriber.probe)
                before = &from->checks[k];
        copy_verdict(check, before ? before : &unknown);
        if (!before)
            learn_check(check);
    }
}

/* The steering and the conditions know a service by its name. */
static bool has_same_name(const struct health_service *one, const struct health_service *other)
{
    return one && other && !strcmp(one->name, other->name);
}

/* Whether a new floor may take a failed real server back, because no other one serves. */
static bool may_return(const struct health_server *server)
{
    const struct health_service *service = server->service;
    return !service->floor && service->lost && service->answer <= SERVES_SORRY_PAGE &&
           !service->weight_up && !server->sorry && server->health == STEERING_DOWN &&
           server->since;
}

static void carry_server(struct health_server *from, struct health_server *to)
{
    to->order = from->order;
    to->order_weight = from->order_weight;
    to->newness = from->newness;
    to->raw = from->raw;
    to->health = from->health;
    to->is_down_told = from->is_down_told;
    to->since = from->since;
    to->why = from->why;
    to->had_role = from->had_role;
    to->may_stay = to->service->floor && (from->may_stay || may_return(from));
    to->is_cold = from->is_cold;
    to->up_at = from->up_at;
    to->told = from->told;
    to->told_once = from->told_once && has_same_name(from->service, to->service);
    to->is_quiet = from->is_quiet && has_same_name(from->service, to->service);
    if (to->flap && from->flap)
        *to->flap = *from->flap;
    to->history = from->history;
    from->history = NULL;
    carry_checks(from, to);
}

static void carry(struct health_service *from, struct health_service *to)
{
    if (from) {
        to->lost = to->was_lost = from->lost;
        to->is_loss_told = from->is_loss_told;
        to->lost_since = from->lost_since;
        to->latencies = from->latencies;
        to->availability = from->availability;
        from->availability = NULL;
    }
    to->watched_since = from ? from->watched_since : health_time(to->engine);
    if (!from)
        availability_file_recall(to->engine->availability_file, to);
    for (size_t i = 0; i < to->total_count; i++) {
        struct health_server *server = &to->servers[i];
        struct health_server *before = from ? service_find_server(from, server_key(server)) : NULL;
        if (before)
            carry_server(before, server);
        else if (!server->since)
            learn_server(server);
        server->is_cold |= from && !before;
        if (!before && to->engine->begun && !to->suspended && !server->sorry &&
            server->check_count && server->health == STEERING_UNCHECKED)
            server->newness = from ? NEW_HELD : NEW_IF_SLOW;
    }
    if (from && !to->suspended)
        former_checks_keep(from, to);
}

static bool is_flapping(const struct health_server *server)
{
    return server->flap && server->flap->flapping;
}

/* A service rests; what the one after it does not check any more serves unchecked. */
static void retire(struct health_service *from, const struct health_service *to)
{
    struct agent *agent = from->engine->backend->agent;
    const bool stays = has_same_name(from, to);
    service_for_each_check(from, probe_unsubscribe);
    former_checks_drop(from);
    for (size_t i = 0; i < from->total_count; i++) {
        struct health_server *server = &from->servers[i];
        struct steering_key key = server_key(server);
        const struct health_server *next = to ? service_find_server(to, server_key(server)) : NULL;
        health_timer_unset(from->engine->timers, &server->timer);
        /* What damps flaps may go with the change, or come back with its end. */
        if (is_flapping(server) != (next && is_flapping(next)))
            notice_flapping(server, !is_flapping(server));
        if (server->by_way && !(next && next->by_way && stays))
            steering_leave_way(agent, &key);
        if (next && stays)
            continue;
        withdraw_conditions(from, server);
        server->told_once = false;
        steering_set_verdict(agent, &key,
                             &(struct steering_verdict){.weight = STEERING_WEIGHT_CONFIGURED});
    }
    if (stays)
        return;
    steering_set_quorum_lost(agent, from->name, false, false);
    withdraw_conditions(from, NULL);
}

/* Rules may be others than before, so every verdict is worked out anew. */
static void settle(struct health_service *service)
{
    for (size_t i = 0; i < service->total_count; i++) {
        struct health_server *server = &service->servers[i];
        struct steering_key key = server_key(server);
        if (server->by_way)
            steering_want_way(service->engine->backend->agent, &key);
        server_review(server);
        server_update_steering(server);
        server_await_first_result(server);
        if (is_flapping(server))
            health_timer_set(service->engine->timers, &server->timer, uv_hrtime());
    }
    service_note_quorum(service);
    publish_service_conditions(service);
}

void service_begin(struct health_engine *engine, struct health_service *from,
                   struct health_service *to)
{
    if (from)
        flush_service_reports(from);
    if (to)
        to->suspended = service_is_suspended(to);
    if (to && !to->suspended)
        service_for_each_check(to, probe_subscribe);
    uv_mutex_lock(&engine->lock);
    if (from)
        hash_table_remove(&engine->services, &from->link);
    if (to) {
        carry(from, to);
        service_read_orders(to);
        service_count_servers(to);
        hash_table_add_text(&engine->services, &to->link, to->name);
    }
    uv_mutex_unlock(&engine->lock);
}

void service_settle(struct health_engine *engine, struct health_service *from,
                    struct health_service *to)
{
    bool lost = to && to->lost;
    if (from)
        retire(from, to);
    if (to)
        settle(to);
    if (!to || has_same_name(from, to))
        return;
    if (!from && to->hook_at_start && to->lost == lost) /* else a change is announced */
        hook_quorum(to, &(struct health_quorum){lost, to->weight_up});
    /* What the steering knows is of before a restart, or of before this was taken back. */
    steering_set_quorum_lost(engine->backend->agent, to->name, to->lost, false);
}

/* A slow start would give this director other weights than the directors that serve have. */
bool service_check_now(struct health_service *service, uint64_t since)
{
    bool complete = true;
    for (size_t i = 0; i < service->server_count; i++) {
        struct health_server *server = &service->servers[i];
        if (server->order != STEERING_ORDER_NONE && server->order != STEERING_ORDER_WEIGHT)
            continue; /* the order decides whether it takes clients */
        for (size_t c = 0; c < server->check_count; c++)
            if (!probe_refresh(server->checks[c].subscriber.probe, since) ||
                verdict_is_changing(&server->checks[c].verdict))
                complete = false;
        if (server->up_at && since != STEERING_ANY_RESULT) {
            server->up_at = 0;
            server_update_steering(server);
        }
    }
    return complete;
}

bool service_confirm(struct health_service *service, uint64_t since)
{
    bool confirmed = !service->untold; /* The status lacks a result until it is announced. */
    for (size_t i = 0; i < service->server_count && !service->suspended; i++) {
        const struct health_server *server = &service->servers[i];
        for (size_t c = 0; c < server->check_count; c++) {
            const bool fresh = probe_refresh(server->checks[c].subscriber.probe, since);
            if ((!fresh && (server->health != STEERING_DOWN || server->checks[c].was_paused)) ||
                verdict_is_changing(&server->checks[c].verdict))
                confirmed = false;
        }
    }
    return confirmed;
}

/* Omega: what was told to be up is told to be down when the agent ends. */
static void say_good_bye(struct health_service *service)
{
    for (size_t i = 0; i < service->server_count && service->omega; i++) {
        struct health_server *server = &service->servers[i];
        if (server->health == STEERING_DOWN)
            continue;
        server->health = STEERING_DOWN; /* the steering is not told */
        hook_server(server,
                    &(struct health_occasion){.cause = HEALTH_BY_STOP, .health = STEERING_DOWN});
    }
    if (service->omega && !service->lost) {
        service->lost = true;
        hook_quorum(service, &(struct health_quorum){true, service->weight_up});
    }
}

void service_rest(struct health_service *service)
{
    struct health_engine *engine = service->engine;
    flush_service_reports(service);
    former_checks_drop(service);
    uv_mutex_lock(&engine->lock);
    hash_table_remove(&engine->services, &service->link);
    uv_mutex_unlock(&engine->lock);
    service_for_each_check(service, probe_unsubscribe);
    for (size_t i = 0; i < service->total_count; i++)
        health_timer_unset(engine->timers, &service->servers[i].timer);
    say_good_bye(service);
}
