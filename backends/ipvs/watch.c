#include "backends/ipvs/watch.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/readiness/readiness.h"
#include "backends/ipvs/addresses/holders.h"
#include "backends/ipvs/announce/drain.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/guard.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/judge.h"
#include "backends/ipvs/routes/inquiry.h"
#include "base/milliseconds.h"
#include "base/offload.h"
#include "base/timer.h"

#define DIRECTORS "/noria-director:directors/director"
#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define LOOK_MS 3000
#define FRESH_MS 30000
/*
 * The most directors that one poll reads. The director "main" is always read, and the others take
 * turns.
 */
#define GAUGED_MOST 4

struct ipvs_watch {
    struct ipvs_directors *directors;
    uv_timer_t *timer;
    struct readiness_follower follower;
    struct offload *gauging; /* The running read of resource usage, or NULL. */
    /* The index of the director that was read last, not counting the director "main". */
    size_t turn;
};

/*
 * The kernel resource usage that a helper thread reads. For directors other than "main", only the
 * conntrack table is read, because they share all other resources with "main".
 */
struct gauging {
    size_t count;
    struct gauged {
        char name[IPVS_RESOURCE_SIZE];
        char path[PATH_MAX]; /* The namespace's path; "" for the director main. */
        struct ipvs_surroundings found;
    } directors[GAUGED_MOST];
};

static void publish(struct agent *agent, const struct ipvs_observation *observation,
                    int64_t fresh_until)
{
    char scope[IPVS_RESOURCE_SIZE];
    struct judgement judgement = {
        .table = &ipvs_conditions, .topic = observation->topic, .fresh_until = fresh_until};
    ipvs_judge(observation, &judgement);
    conditions_publish(agent, ipvs_resource(observation, scope), &judgement);
}

void ipvs_watch_publish(struct agent *agent, const struct ipvs_observation *observation)
{
    struct ipvs_observation own = *observation;
    for (size_t i = 0; own.topic == IPVS_TOPIC_ROUTING && i < own.routing.session_count; i++) {
        char resource[IPVS_RESOURCE_SIZE];
        if (condition_has_alarm(agent, ipvs_session_alarm(), ipvs_resource(&own, resource),
                                own.routing.sessions[i].name, NULL))
            own.routing.alarmed |= UINT64_C(1) << i;
    }
    publish(agent, &own, 0);
}

void ipvs_watch_forget(const struct ipvs_engine *engine)
{
    char resource[IPVS_RESOURCE_SIZE];
    ipvs_resource(&(struct ipvs_observation){.director = engine->name}, resource);
    conditions_forget(engine->backend->agent, &ipvs_conditions, resource);
}

/* Polling kernel resources and the routing daemon. */

static void gauge(const char *subject, void *data)
{
    struct gauging *gauging = data;
    shortage_read_all(gauging->directors[0].found.levels);
    for (size_t i = 1; i < gauging->count; i++)
        gauging->directors[i].found.levels[SHORTAGE_CONNTRACK] =
            shortage_read_conntrack(gauging->directors[i].path);
}

/*
 * Publish a director's resource shortages. The result for the director "main" expires after
 * FRESH_MS unless it is published again. It thus doubles as a sign that the core thread still
 * manages the IPVS tables.
 */
static void publish_shortages(struct agent *agent, const struct gauged *director)
{
    struct ipvs_observation observation = {.topic = IPVS_TOPIC_SURROUNDINGS,
                                           .director = director->name,
                                           .surroundings = director->found};
    char resource[IPVS_RESOURCE_SIZE];
    ipvs_resource(&observation, resource);
    for (enum shortage_kind i = 0; i < SHORTAGE_KINDS; i++) {
        const char *qualifier;
        const struct condition_kind *kind = ipvs_shortage_alarm(i, &qualifier);
        observation.surroundings.alarmed[i] =
            condition_has_alarm(agent, kind, resource, qualifier, NULL);
    }
    publish(agent, &observation, *director->path ? 0 : milliseconds_now() + FRESH_MS);
}

static void on_gauged(void *arg, const void *data)
{
    struct ipvs_watch *watch = arg;
    const struct gauging *gauging = data;
    watch->gauging = NULL;
    for (size_t i = 0; i < gauging->count; i++)
        if (ipvs_directors_find(watch->directors, gauging->directors[i].name))
            publish_shortages(watch->directors->backend->agent, &gauging->directors[i]);
}

static void begin_gauging(struct ipvs_watch *watch)
{
    const struct ipvs_directors *directors = watch->directors;
    struct gauging gauging = {.count =
                                  directors->count < GAUGED_MOST ? directors->count : GAUGED_MOST};
    for (size_t i = 0; i < gauging.count; i++) {
        if (i && ++watch->turn >= directors->count)
            watch->turn = 1;
        const struct ipvs_engine *engine = directors->engines[i ? watch->turn : 0];
        struct gauged *director = &gauging.directors[i];
        snprintf(director->name, sizeof director->name, "%s", engine->name);
        snprintf(director->path, sizeof director->path, "%s", engine->path ? engine->path : "");
    }
    const struct offload_call call = {"the kernel's tables", gauge, &gauging, sizeof gauging};
    watch->gauging = offload_start(directors->backend->loop, &call, on_gauged, watch);
}

static void ask_daemon(struct ipvs_engine *engine)
{
    const char *wanted = leaf_value(
        lookup_node(engine->backend->schema, engine->directors->running, DIRECTORS, engine->name),
        "routing-daemon");
    ipvs_inquiry_begin(ipvs_announcer_keeper(engine->announcer), engine->sock ? wanted : "none",
                       &engine->id);
}

static void look(uv_timer_t *timer)
{
    struct ipvs_watch *watch = timer->data;
    const struct ipvs_directors *directors = watch->directors;
    for (size_t i = 0; i < directors->count; i++)
        ask_daemon(directors->engines[i]);
    if (lookup_list(directors->backend->schema, directors->running, SERVERS).count) {
        if (!watch->gauging)
            begin_gauging(watch);
        return;
    }
    uv_timer_stop(timer);
    offload_cancel(watch->gauging);
    watch->gauging = NULL;
    for (size_t i = 0; i < directors->count; i++) {
        const struct ipvs_observation nothing = {.topic = IPVS_TOPIC_SURROUNDINGS,
                                                 .director = directors->engines[i]->name,
                                                 .surroundings = {.alarmed = {false}}};
        publish(directors->backend->agent, &nothing, 0);
    }
}

/* Following the other members of the device group. */

static void follow_members(void *arg)
{
    const struct ipvs_directors *directors = arg;
    for (size_t i = 0; i < directors->count; i++) {
        ipvs_placement_review(directors->engines[i]->placement);
        ipvs_director_drain_follow_duty(directors->engines[i]);
        ipvs_announcer_follow_readiness(directors->engines[i]->announcer);
        guard_review(directors->engines[i]->guard);
    }
}

static bool refresh(void *arg, const struct readiness_question *question)
{
    const struct ipvs_directors *directors = arg;
    const int64_t age_ms = (int64_t)((uv_hrtime() - question->since) / 1000000);
    bool fresh = true;
    for (size_t i = 0; i < directors->count; i++) {
        if (!ipvs_inquiry_is_due(ipvs_announcer_keeper(directors->engines[i]->announcer), age_ms))
            continue;
        ask_daemon(directors->engines[i]);
        fresh = false;
    }
    return fresh;
}

/* Starting and stopping. */

struct ipvs_watch *ipvs_watch_begin(struct ipvs_directors *directors)
{
    struct ipvs_watch *watch = xcalloc(1, sizeof *watch);
    struct agent *agent = directors->backend->agent;
    directors->holders = ipvs_holders_begin(agent, follow_members, directors);
    watch->follower = (struct readiness_follower){
        .changed = follow_members, .refresh = refresh, .arg = directors};
    readiness_follow(agent, &watch->follower);
    watch->directors = directors;
    watch->timer = timer_new(directors->backend->loop, watch);
    ipvs_watch_resume(watch);
    return watch;
}

void ipvs_watch_resume(struct ipvs_watch *watch)
{
    for (size_t i = 0; i < watch->directors->count; i++)
        guard_review(watch->directors->engines[i]->guard);
    if (!uv_is_active((uv_handle_t *)watch->timer))
        uv_timer_start(watch->timer, look, 0, LOOK_MS);
}

void ipvs_watch_end(struct ipvs_watch *watch)
{
    readiness_unfollow(watch->directors->backend->agent, &watch->follower);
    offload_cancel(watch->gauging);
    ipvs_holders_end(watch->directors->holders);
    timer_free(watch->timer);
    free(watch);
}
