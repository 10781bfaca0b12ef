#include "backends/ipvs/watch.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/readiness/readiness.h"
#include "backends/ipvs/addresses/holders.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/guard.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/judge.h"
#include "backends/ipvs/routes/inquiry.h"
#include "base/file.h"
#include "base/milliseconds.h"

#define DIRECTORS "/noria-director:directors/director"
#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define CONNTRACK "/proc/sys/net/netfilter/nf_conntrack_"
#define LOOK_MS 3000
#define FRESH_MS 30000

struct ipvs_watch {
    struct ipvs_directors *directors;
    uv_timer_t timer;
    struct readiness_follower follower;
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
    publish(agent, observation, 0);
}

void ipvs_watch_forget(const struct ipvs_engine *engine)
{
    char resource[IPVS_RESOURCE_SIZE];
    ipvs_resource(&(struct ipvs_observation){.director = engine->name}, resource);
    conditions_forget(engine->backend->agent, &ipvs_conditions, resource);
}

/* The surroundings. */

static uint64_t read_number(const char *path)
{
    char *text = file_read_at(AT_FDCWD, path, 64, NULL);
    const uint64_t number = text ? strtoull(text, NULL, 10) : 0;
    free(text);
    return number;
}

static void observe_conntrack(struct agent *agent, struct ipvs_observation *observation)
{
    struct ipvs_surroundings *around = &observation->surroundings;
    char resource[IPVS_RESOURCE_SIZE];
    if (!(around->tracked = read_number(CONNTRACK "count")))
        return;
    around->tracked_most = read_number(CONNTRACK "max");
    around->crowded = condition_has_alarm(agent, ipvs_conntrack_full,
                                          ipvs_resource(observation, resource), NULL, NULL);
}

static void ask_daemon(struct ipvs_engine *engine)
{
    const char *wanted = leaf_value(
        lookup_node(engine->backend->schema, engine->directors->running, DIRECTORS, engine->name),
        "routing-daemon");
    ipvs_inquiry_begin(ipvs_announcer_keeper(engine->announcer), engine->sock ? wanted : "none",
                       &engine->id);
}

/* The look at main is also the sign that the core thread still steers the tables. */
static void look(uv_timer_t *timer)
{
    const struct ipvs_directors *directors = ((struct ipvs_watch *)timer->data)->directors;
    struct agent *agent = directors->backend->agent;
    const bool serves = lookup_list(directors->backend->schema, directors->running, SERVERS).count;
    for (size_t i = 0; i < directors->count; i++) {
        struct ipvs_engine *engine = directors->engines[i];
        struct ipvs_observation observation = {
            .topic = IPVS_TOPIC_SURROUNDINGS, .director = engine->name, .surroundings = {0}};
        if (serves && !engine->path)
            observe_conntrack(agent, &observation);
        ask_daemon(engine);
        publish(agent, &observation, serves && !engine->path ? milliseconds_now() + FRESH_MS : 0);
    }
    if (!serves)
        uv_timer_stop(timer);
}

/* The other members. */

static void follow_members(void *arg)
{
    const struct ipvs_directors *directors = arg;
    for (size_t i = 0; i < directors->count; i++) {
        ipvs_placement_review(directors->engines[i]->placement);
        ipvs_announcer_follow_readiness(directors->engines[i]->announcer);
        guard_review(directors->engines[i]->guard);
    }
}

/* Life. */

struct ipvs_watch *ipvs_watch_begin(struct ipvs_directors *directors)
{
    struct ipvs_watch *watch = calloc(1, sizeof *watch);
    struct agent *agent = directors->backend->agent;
    if (!watch || !(directors->holders = ipvs_holders_begin(agent, follow_members, directors))) {
        free(watch);
        return NULL;
    }
    watch->follower = (struct readiness_follower){.changed = follow_members, .arg = directors};
    readiness_follow(agent, &watch->follower);
    watch->directors = directors;
    uv_timer_init(directors->backend->loop, &watch->timer);
    watch->timer.data = watch;
    ipvs_watch_resume(watch);
    return watch;
}

void ipvs_watch_resume(struct ipvs_watch *watch)
{
    for (size_t i = 0; i < watch->directors->count; i++)
        guard_review(watch->directors->engines[i]->guard);
    if (!uv_is_active((uv_handle_t *)&watch->timer))
        uv_timer_start(&watch->timer, look, 0, LOOK_MS);
}

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

void ipvs_watch_end(struct ipvs_watch *watch)
{
    if (!watch)
        return;
    readiness_unfollow(watch->directors->backend->agent, &watch->follower);
    ipvs_holders_end(watch->directors->holders);
    uv_close((uv_handle_t *)&watch->timer, on_closed);
}
