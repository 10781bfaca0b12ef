/*
 * Real servers: from results of checks to verdicts.
 */
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/core/agent.h"
#include "agent/replica/peers.h"
#include "backends/health/announcements.h"
#include "backends/health/evidence.h"
#include "backends/health/watch.h"
#include "base/clock.h"

#define NANOSECONDS 1e9

/*
 * In a new virtual server, all real servers are new. Each gets clients until its first check has
 * failed, or has run this long. Without that time, the table would change with each first result.
 */
#define FIRST_RUN (250 * HEALTH_MS)

/* A dynamic weight: the lowest one that a check wants, and what checks add to it. */
static int32_t weight_of_checks(const struct health_server *server)
{
    int32_t weight = STEERING_WEIGHT_CONFIGURED;
    int64_t adjust = 0;
    for (size_t i = 0; i < server->check_count; i++) {
        int32_t wanted = server->checks[i].weight;
        if (wanted != CHECK_WEIGHT_NONE && (weight < 0 || wanted < weight))
            weight = wanted;
        adjust += server->checks[i].adjust;
    }
    if (!adjust)
        return weight;
    adjust += weight < 0 ? (int64_t)server->weight : weight;
    return adjust < 0 ? 0 : adjust > HEALTH_WEIGHT_MAX ? HEALTH_WEIGHT_MAX : (int32_t)adjust;
}

/* Begin a slow start when a cold server enters service. A catch-up only repeats the past. */
static void follow_service(struct health_server *server)
{
    const bool has_weight =
        farm_quorum_weight(STEERING_UP, server->weight, server->order, server->order_weight);
    server->is_cold |= !has_weight;
    if (!has_weight || server->health == STEERING_DOWN || server->newness == NEW_HELD) {
        server->up_at = 0;
    } else if (server->is_cold) {
        server->is_cold = false;
        server->up_at =
            replica_may_be_stale(server->service->engine->backend->agent) ? 0 : uv_hrtime();
    }
}

/* Return the step of the slow start, or 0, and set the timer for the next step. */
static uint8_t find_ramp_step(struct health_server *server)
{
    const struct health_service *service = server->service;
    const uint64_t length = service->slow_start / STEERING_RAMP_STEPS;
    if (!length || server->sorry || server->order == STEERING_ORDER_UP || server->may_stay) {
        server->is_cold = false;
        server->up_at = 0;
        return 0;
    }
    follow_service(server);
    const uint64_t step = (uv_hrtime() - server->up_at) / length + 1;
    if (!server->up_at || step > STEERING_RAMP_STEPS) {
        server->up_at = 0;
        return 0;
    }
    health_timer_set(service->engine->timers, &server->timer, server->up_at + step * length);
    return (uint8_t)step;
}

/* Whether it is up by results of this run of the agent, and not by a stored verdict. */
static bool is_fresh(const struct health_server *server)
{
    const size_t needed = server->service->needed;
    size_t passed = 0;
    for (size_t i = 0; i < server->check_count; i++)
        passed += server->checks[i].verdict.state == STEERING_UP &&
                  probe_status(server->checks[i].subscriber.probe)->latency;
    return server->health == STEERING_UP &&
           (passed == server->check_count || (needed && passed >= needed));
}

void server_update_steering(struct health_server *server)
{
    const struct health_service *service = server->service;
    struct steering_key key = server_key(server);
    struct steering_verdict verdict = {
        .health = server->health,
        .weight = weight_of_checks(server),
        .inhibit = server->inhibit,
        .since = server->since,
        .fresh = is_fresh(server),
        .is_new = server->newness == NEW_HELD && server->check_count,
        .may_stay = server->may_stay,
        .ramp_step = find_ramp_step(server),
        .failure = reason_to_failure(server->why.reason),
        .port_is_dead = server->why.port_is_dead,
        .has_other_role = server->why.reason && server_has_other_role(server),
    };
    const struct steering_verdict *told = &server->told;
    if (server->told_once && told->health == verdict.health && told->weight == verdict.weight &&
        told->inhibit == verdict.inhibit && told->fresh == verdict.fresh &&
        told->is_new == verdict.is_new && told->may_stay == verdict.may_stay &&
        told->ramp_step == verdict.ramp_step && told->failure == verdict.failure &&
        told->port_is_dead == verdict.port_is_dead &&
        told->has_other_role == verdict.has_other_role)
        return;
    uv_mutex_lock(&service->engine->lock);
    server->told = verdict;
    uv_mutex_unlock(&service->engine->lock);
    server->told_once = true;
    steering_set_verdict(service->engine->backend->agent, &key, &verdict);
}

static void remember(struct health_server *server, const struct health_occasion *occasion)
{
    const struct probe_result *result = occasion->result;
    size_t kept = 0;
    while (server->history && server->history[kept].time)
        kept++;
    if (kept == HEALTH_HISTORY) {
        kept--;
        free(server->history[kept].check);
        free(server->history[kept].error);
        server->history[kept] = (struct health_change){0};
    }
    struct health_change *history = xreallocarray(server->history, kept + 2, sizeof(*history));
    server->history = history;
    memmove(history + 1, history, kept * sizeof(*history));
    history[kept + 1] = (struct health_change){0};
    history[0] = (struct health_change){
        .time = server->since,
        .health = server->health,
        .cause = occasion->cause,
        .planned = occasion->planned,
        .latency = result ? (uint32_t)(result->latency / 1000) : 0,
        .check = occasion->check ? xstrdup(occasion->check->name) : NULL,
        .error = result ? xstrdup(result->error) : NULL,
    };
}

/* Return why a server is down. The last reason holds until a failed check has one. */
static struct reason_server find_why(const struct health_server *server)
{
    AUTO_FREE struct reason_check *checks = xcalloc(server->check_count, sizeof(*checks));
    for (size_t i = 0; i < server->check_count; i++) {
        const struct health_check *check = &server->checks[i];
        checks[i] = (struct reason_check){check->verdict.state, check->reason.settled, check->aim,
                                          check->only_connects};
    }
    const struct reason_server why = reason_of_checks(checks, server->check_count);
    return why.reason ? why : server->why;
}

/* Follow the reason of a server that stays down. A replica that dies is news, and so is its return.
 */
static void review_why(struct health_server *server, const struct health_occasion *occasion)
{
    struct health_service *service = server->service;
    const struct reason_server why = find_why(server);
    const bool had_other_role = server_has_other_role(server);
    if (!memcmp(&why, &server->why, sizeof(why)))
        return;
    uv_mutex_lock(&service->engine->lock);
    server->why = why;
    uv_mutex_unlock(&service->engine->lock);
    server_update_steering(server);
    if (had_other_role != server_has_other_role(server) &&
        !(server->flap && server->flap->flapping)) {
        struct health_occasion news = *occasion;
        news.health = STEERING_DOWN;
        news.is_repeat = true;
        news.cause = had_other_role ? news.cause : HEALTH_BY_ROLE;
        news.planned = !had_other_role || server_is_out(server);
        queue_server_report(server, &news);
    } else if (occasion->cause == HEALTH_BY_CHECK) {
        publish_server_conditions(server);
        if (server->may_stay && !service->untold)
            review_quorum_conditions(service);
    }
}

/* A new verdict, and all that follows from it. */
static void set_health(struct health_server *server, enum steering_health health,
                       const struct health_occasion *occasion)
{
    struct health_service *service = server->service;
    struct health_occasion news = *occasion;
    if (health == server->health) {
        if (health == STEERING_DOWN)
            review_why(server, occasion);
        return;
    }
    const struct reason_server why =
        health == STEERING_DOWN ? find_why(server) : (struct reason_server){};
    /* Whoever was told that the server is down is also told that it is up. */
    news.planned = ((server_is_out(server) || server->resumed) &&
                    (health == STEERING_DOWN || !server->history || server->history->planned)) ||
                   (service->selects_role && !why.is_mute);
    server->resumed = false;
    uv_mutex_lock(&service->engine->lock);
    server->why = why;
    service->weight_up -= server_weight_up(server);
    server->may_stay = service->floor && health == STEERING_DOWN &&
                       (!server->sorry || server->is_backup) && server->newness != NEW_HELD;
    server->is_cold |= health == STEERING_DOWN;
    server->newness = NEW_NEVER;
    if (!server->sorry && !server->is_removed) {
        --*(server->health == STEERING_DOWN ? &service->down : &service->up);
        ++*(health == STEERING_DOWN ? &service->down : &service->up);
    }
    server->health = health;
    server->since = clock_now();
    service->weight_up += server_weight_up(server);
    remember(server, &news);
    news.health = health;
    news.first = !server->history[1].time;
    uv_mutex_unlock(&service->engine->lock);
    server_update_steering(server);
    queue_server_report(server, &news);
    service_note_quorum(service);
}

static void await_steadiness(struct health_server *server)
{
    const struct verdict_flap_rule *rule = &server->service->flap_rule;
    health_timer_set(server->service->engine->timers, &server->timer,
                     server->flap->last + rule->hold);
}

static enum steering_health work_out(const struct health_server *server)
{
    struct verdict_count count = {.total = (unsigned)server->check_count};
    for (size_t i = 0; i < server->check_count; i++) {
        count.up += server->checks[i].verdict.state == STEERING_UP;
        count.down += server->checks[i].verdict.state == STEERING_DOWN;
    }
    return verdict_of_checks(&count, server->service->needed, server->raw);
}

static void review(struct health_server *server, const struct health_occasion *occasion)
{
    enum steering_health raw = work_out(server), before = server->raw;
    bool flapping = server->flap && server->flap->flapping, began = false;
    if (raw != before && before != STEERING_UNCHECKED && server->flap) {
        began = verdict_flap_note(server->flap, &server->service->flap_rule, uv_hrtime());
        flapping = server->flap->flapping;
        if (began)
            notice_flapping(server, true);
        if (flapping)
            await_steadiness(server);
    }
    server->raw = raw;
    set_health(server, flapping ? STEERING_DOWN : raw, occasion);
    if (began)
        publish_server_conditions(server);
}

/* By which of its checks it is down, or NULL. */
static const struct health_check *failed_check(const struct health_server *server)
{
    for (size_t i = 0; i < server->check_count; i++)
        if (server->checks[i].verdict.state == STEERING_DOWN)
            return &server->checks[i];
    return NULL;
}

void server_review(struct health_server *server)
{
    bool down = work_out(server) == STEERING_DOWN;
    const struct health_check *failed = down ? failed_check(server) : NULL;
    struct probe_result result = {.ending = CHECK_FAILED};
    /* After a restart, only the alarm still knows that a replica is dead. */
    if (server_has_other_role(server) && !server->why.reason && server_has_alarm(server)) {
        uv_mutex_lock(&server->service->engine->lock);
        server->why.is_mute = server->is_down_told = true;
        uv_mutex_unlock(&server->service->engine->lock);
    }
    if (failed)
        result.error = probe_status(failed->subscriber.probe)->error;
    review(server, &(struct health_occasion){.cause = HEALTH_BY_CONFIGURATION,
                                             .check = failed,
                                             .result = failed ? &result : NULL});
}

void server_await_first_result(struct health_server *server)
{
    uint64_t last = 0;
    for (size_t i = 0; server->newness && i < server->check_count; i++) {
        if (server->newness == NEW_HELD)
            probe_refresh(server->checks[i].subscriber.probe, STEERING_ANY_RESULT);
        last = MAX(last, probe_due(server->checks[i].subscriber.probe));
    }
    if (server->newness == NEW_IF_SLOW)
        health_timer_set(server->service->engine->timers, &server->timer,
                         MAX(last, uv_hrtime()) + FIRST_RUN);
}

static void hold_if_new(struct health_server *server)
{
    uv_mutex_lock(&server->service->engine->lock);
    if (server->newness == NEW_IF_SLOW)
        server->newness = NEW_HELD;
    uv_mutex_unlock(&server->service->engine->lock);
    server_update_steering(server);
}

void server_tick(struct health_timer *timer)
{
    struct health_server *server =
        (struct health_server *)((char *)timer - offsetof(struct health_server, timer));
    const struct health_service *service = server->service;
    if (server->flap && server->flap->flapping) {
        if (!verdict_flap_end(server->flap, &service->flap_rule, uv_hrtime())) {
            await_steadiness(server);
            return;
        }
        notice_flapping(server, false);
        set_health(server, server->raw, &(struct health_occasion){.cause = HEALTH_BY_DAMPING});
        publish_server_conditions(server);
    }
    hold_if_new(server);
}

/* Return whether a check has a new reason. @param state The check's state after the run. */
static bool note_reason(struct health_check *check, const struct probe_result *result,
                        enum steering_health state)
{
    const enum reason before = check->reason.settled;
    struct reason_streak streak = check->reason;
    if (result->ending == CHECK_PASSED)
        streak = (struct reason_streak){.settled = state == STEERING_DOWN ? before : REASON_UNTOLD};
    else
        reason_note(&streak, result->reason, check->rule.retry,
                    check->verdict.state == STEERING_DOWN);
    if (memcmp(&streak, &check->reason, sizeof(streak)) != 0) {
        uv_mutex_lock(&check->server->service->engine->lock);
        check->reason = streak;
        uv_mutex_unlock(&check->server->service->engine->lock);
    }
    return streak.settled != before;
}

/* Follow a run in all that does not depend on the check's retries. */
static void note_run(struct health_check *check, const struct probe_result *result)
{
    const bool passed = result->ending == CHECK_PASSED;
    if (!passed && check->log_failures && check->verdict.state != STEERING_DOWN)
        notice_failure(check, result);
    if (result->certificate_changed)
        publish_server_conditions(check->server);
    /* A result from before a start or a failover does not show that a server is cold. */
    check->server->is_cold |=
        !passed && check->server->health == STEERING_DOWN && !check->server->may_stay;
    if (!passed && check->server->resumed) {
        check->server->resumed = false;
        publish_server_conditions(check->server);
    }
    /* With alpha, the first failure changes no verdict, but ends the wait for one. */
    if (!passed && !check->server->since && probe_status(check->subscriber.probe)->failures == 1) {
        publish_server_conditions(check->server);
        publish_quorum_conditions(check->server->service);
        hold_if_new(check->server);
    } else if (!passed && check->server->health == STEERING_DOWN && !check->server->history &&
               probe_status(check->subscriber.probe)->failures == 1) {
        publish_server_conditions(check->server); /* Its alarm lacks the error since the start. */
    }
    if (passed) {
        uv_mutex_lock(&check->server->service->engine->lock);
        if (!check->server->sorry)
            histogram_note(&check->server->service->latencies,
                           (double)result->latency / NANOSECONDS);
        check->was_paused = false;
        uv_mutex_unlock(&check->server->service->engine->lock);
    }
}

bool check_noted(struct probe_subscriber *subscriber, const struct probe_result *result)
{
    struct health_check *check = check_of(subscriber);
    bool passed = result->ending == CHECK_PASSED;
    struct verdict_check verdict = check->verdict;
    note_run(check, result);
    if (!passed && health_repeats_first_run(check))
        return true;
    bool changed = verdict_note(&verdict, &check->rule, passed);
    const bool has_new_reason = note_reason(check, result, verdict.state);
    const bool is_open = verdict_is_changing(&verdict) || check->reason.count;
    bool reweighted =
        passed && (result->weight != check->weight || result->adjust != check->adjust);
    bool proves = passed && !check->server->told.fresh;
    if (!changed && !has_new_reason && !reweighted && !proves &&
        verdict.streak == check->verdict.streak)
        return is_open;
    uv_mutex_lock(&check->server->service->engine->lock);
    check->verdict = verdict;
    if (changed)
        check->since = clock_now();
    if (reweighted) {
        check->weight = result->weight;
        check->adjust = result->adjust;
    }
    uv_mutex_unlock(&check->server->service->engine->lock);
    if (changed || has_new_reason)
        review(check->server, &(struct health_occasion){
                                  .cause = HEALTH_BY_CHECK, .check = check, .result = result});
    if (reweighted || proves)
        server_update_steering(check->server);
    if (reweighted && service_needs_answer(check->server->service) &&
        !check->server->service->untold)
        review_quorum_conditions(check->server->service);
    return is_open;
}
