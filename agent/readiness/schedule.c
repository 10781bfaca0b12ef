/*
 * Schedules the assessments of this node's readiness, and the notifications to subscribers and
 * other members. The cost of both grows with the configuration, so each gets a bounded share of
 * processor time.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/event/cover.h"
#include "agent/readiness/assess.h"
#include "agent/readiness/evidence.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/judge.h"
#include "agent/readiness/life.h"
#include "agent/readiness/outage.h"
#include "agent/transaction/history_state.h"
#include "base/milliseconds.h"
#include "base/processor_time.h"
#include "base/stall.h"

/*
 * The minimum pause between readiness assessments: PERIOD_MS normally, SETTLING_MS while a service
 * is not ready yet, and REVIEW_MS after a change.
 */
#define PERIOD_MS 1000
#define SETTLING_MS 250
#define REVIEW_MS 20

/*
 * To bound processor use, a pause lasts at least this many times as long as the work before it:
 * IDLE_SHARE normally, and BUSY_SHARE after a change.
 */
#define IDLE_SHARE 100
#define BUSY_SHARE 15

/* The timeout of readiness_refresh(). */
#define REFRESH_MS 3000

/*
 * How often the backends are asked whether their observations are fresh, and for how long. Health
 * checks with the default times need a quarter of that limit to find a silent real server down.
 */
#define QUESTION_MS 50
#define QUESTION_LIMIT_NS (UINT64_C(45) * 1000000000)

/* A pending call of readiness_refresh(). */
struct services_waiter {
    void (*done)(void *arg);
    void *arg;
    json_int_t question;
    int64_t deadline;
    struct services_waiter *next;
};

static void start_timer(uv_timer_t *timer, uv_timer_cb callback, int64_t due)
{
    const int64_t wait = due - milliseconds_now();
    /* With a timeout of 0, libuv 1.44 may run a timer again and again without polling for I/O. */
    uv_timer_start(timer, callback, (uint64_t)MAX(wait, 1), 0);
}

/* Notifying subscribers and other members. */

static void end_waits(struct services *services)
{
    for (struct services_waiter *waiter; (waiter = services->waiters);) {
        const bool answered = services_have_answered(services, waiter->question);
        if (!answered && !services->assessor.stopped && milliseconds_now() < waiter->deadline) {
            services_wake_at(services, waiter->deadline);
            return;
        }
        services->waiters = waiter->next;
        waiter->done(waiter->arg);
        free(waiter);
    }
}

static void on_news(uv_timer_t *timer)
{
    struct services *services = timer->data;
    struct judgement judgement = {.table = &readiness_conditions};
    const int64_t began = processor_ms();
    services->news_due = 0;
    for (struct readiness_follower *next, *at = services->followers; at; at = next) {
        next = at->next; /* the callback may unsubscribe `at` */
        if (at->changed)
            at->changed(at->arg);
    }
    move_watch(services);
    evidence_review(services);
    if (services->unsent)
        services_send(services);
    conditions_review_covers(services->agent);
    readiness_judge(&services->reports, &judgement);
    conditions_publish(services->agent, READINESS_TOP, &judgement);
    outages_review(services);
    const int64_t pause = (processor_ms() - began) * BUSY_SHARE;
    services->quiet_until = milliseconds_now() + MIN(pause, PERIOD_MS / 2);
    end_waits(services);
    services_admit_moves(services);
    move_serve_waiters(services);
}

void services_wake_at(struct services *services, int64_t due)
{
    due = MAX(due, services->quiet_until);
    if (services->assessor.stopped || (services->news_due && services->news_due <= due))
        return;
    services->news_due = due;
    start_timer(&services->news, on_news, due);
}

void services_changed(struct services *services)
{
    services->unsent = true;
    services_wake_at(services, milliseconds_now());
}

/* Running readiness assessments. */

/* The setting needs to know which virtual servers serve nobody, even on a node without a group. */
static bool refuses_loss(const struct agent *agent, const struct snapshot *running)
{
    return running &&
           leaf_flag(lookup_container(agent->schema, running, COMMIT_POLICY), "refuse-loss");
}

static json_t *assess_node(struct agent *agent, bool *settling)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    const bool watched = evidence_is_wanted(agent);
    const bool any =
        watched || refuses_loss(agent, running) || assess_has_services(agent->schema, running);
    struct findings *findings = any ? findings_collect(agent, running) : NULL;
    json_t *result = assess_services(agent->schema, running, findings, settling);
    json_object_set_new(result, REPORT_EVIDENCE,
                        watched ? evidence_of_conditions(findings) : json_null());
    findings_free(findings);
    return result;
}

/* Assess this node's readiness, on the helper thread. If out of memory, the last result is kept. */
static void assess(uv_work_t *work)
{
    struct services *services = work->data;
    struct services_assessor *assessor = &services->assessor;
    const int64_t began = processor_ms();
    uv_mutex_lock(&assessor->running);
    stall_work_begin("readiness");
    json_t *result = assessor->stopped ? NULL : assess_node(services->agent, &assessor->settling);
    stall_work_end();
    uv_mutex_unlock(&assessor->running);
    assessor->differs = result && !json_equal(result, assessor->result);
    json_decref(assessor->differs ? assessor->result : result);
    if (assessor->differs)
        assessor->result = result;
    assessor->cost_ms = processor_ms() - began;
}

static void on_assessed(uv_work_t *work, int status)
{
    struct services *services = work->data;
    struct services_assessor *assessor = &services->assessor;
    bool answers = assessor->answered != assessor->answering;
    assessor->working = false;
    assessor->ended = milliseconds_now();
    assessor->answered = assessor->answering;
    for (size_t i = 0; i < services->peer_count; i++) {
        answers |= services->peers[i].answered != services->peers[i].answering;
        services->peers[i].answered = services->peers[i].answering;
    }
    if (assessor->differs) {
        uv_mutex_lock(&services->lock);
        report_put_all(services->own, assessor->result);
        uv_mutex_unlock(&services->lock);
        services_drop_gates(services, false);
    }
    if (assessor->differs || answers || services->unsent) {
        services_changed(services);
    } else if (!assessor->stopped) {
        conditions_review_covers(services->agent); /* they also follow configuration and time */
        outages_review(services);                  /* they also follow the members' summaries */
    }
    services_schedule(services);
    services_release(services);
}

/* Have the backends repeat their old observations. Return whether all of them are fresh now. */
static bool refresh_observations(const struct services *services)
{
    CLEANUP(question_scope_clear) struct question_scope scope;
    question_scope_find(services, &scope);
    const struct readiness_question question = {services->assessor.questioned, scope.decides_move,
                                                &scope};
    bool fresh = true;
    for (const struct readiness_follower *at = services->followers; at; at = at->next)
        if (at->refresh && !at->refresh(at->arg, &question))
            fresh = false;
    return fresh || uv_hrtime() - question.since > QUESTION_LIMIT_NS;
}

/*
 * Return when to look at a new question again, or 0 if an assessment is due before then. No
 * assessment answers the question until the observations are fresh.
 */
static int64_t find_next_look(const struct services_assessor *assessor)
{
    const int64_t next = milliseconds_now() + MAX(QUESTION_MS, assessor->cost_ms * BUSY_SHARE);
    const bool is_due =
        assessor->review || assessor->settling || next >= assessor->ended + PERIOD_MS;
    return assessor->questioned && assessor->urgent && !is_due ? next : 0;
}

static void on_assessment_due(uv_timer_t *timer)
{
    struct services *services = timer->data;
    struct services_assessor *assessor = &services->assessor;
    if (assessor->questioned && refresh_observations(services)) {
        assessor->questioned = 0;
        assessor->answering = services->asked;
        for (size_t i = 0; i < services->peer_count; i++)
            services->peers[i].answering = services->peers[i].asked;
    }
    const int64_t next_look = find_next_look(assessor);
    assessor->review = assessor->urgent = false;
    if (next_look) {
        start_timer(timer, on_assessment_due, next_look);
        return;
    }
    uv_timer_stop(timer); /* a backend may have called readiness_review() */
    assessor->work.data = services;
    assessor->working = !uv_queue_work(timer->loop, &assessor->work, assess, on_assessed);
    services->holders += assessor->working;
}

static int64_t find_pause(const struct services_assessor *assessor)
{
    const int64_t busy = assessor->cost_ms * BUSY_SHARE;
    if (assessor->urgent)
        return 0;
    if (assessor->review)
        return MAX(REVIEW_MS, busy);
    if (assessor->questioned)
        return MAX(QUESTION_MS, busy);
    return assessor->settling ? MAX(SETTLING_MS, 2 * busy)
                              : MAX(PERIOD_MS, assessor->cost_ms * IDLE_SHARE);
}

void services_schedule(struct services *services)
{
    struct services_assessor *assessor = &services->assessor;
    if (!assessor->working && !assessor->stopped &&
        (services->self || assessor->wanted || assessor->questioned || services->watches ||
         move_is(services->moves.record, "state", "moving") ||
         refuses_loss(services->agent, services->agent->running)))
        start_timer(&assessor->timer, on_assessment_due, assessor->ended + find_pause(assessor));
}

void services_take_question(struct services *services)
{
    services->assessor.questioned = uv_hrtime();
    services->assessor.urgent = true;
    services_schedule(services);
}

json_int_t services_ask(struct services *services)
{
    services_take_question(services);
    services_changed(services);
    return ++services->asked;
}

void readiness_review(struct agent *agent)
{
    if (!agent->services || agent->services->assessor.review)
        return;
    agent->services->assessor.review = true;
    services_schedule(agent->services);
}

void readiness_refresh(struct agent *agent, void (*done)(void *arg), void *arg)
{
    struct services *services = agent->services;
    if (!services || services->assessor.stopped) {
        done(arg);
        return;
    }
    struct services_waiter *waiter = xmalloc(sizeof(*waiter));
    *waiter = (struct services_waiter){done, arg, services_ask(services),
                                       milliseconds_now() + REFRESH_MS, NULL};
    struct services_waiter **last = &services->waiters;
    while (*last)
        last = &(*last)->next;
    *last = waiter;
}

void readiness_end_assessments(struct agent *agent)
{
    struct services *services = agent->services;
    if (!services)
        return;
    uv_mutex_lock(&services->assessor.running);
    services->assessor.stopped = true;
    uv_mutex_unlock(&services->assessor.running);
    uv_timer_stop(&services->assessor.timer);
    uv_timer_stop(&services->news);
    services_schedule_ticks(services);
    end_waits(services);
    services_admit_moves(services);
}
