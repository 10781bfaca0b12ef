#include "backends/ipvs/director/ramp.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/group/group.h"
#include "agent/readiness/notes.h"
#include "agent/steering/progress.h"
#include "agent/steering/slow_start.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/steered.h"
#include "base/hash_table.h"
#include "base/string_match.h"

constexpr char SERVERS[] = "/noria-virtual-server:virtual-servers/virtual-server";
constexpr char STAND_IN[] = "wrr";
constexpr uint64_t TICK_MS = 2000;
constexpr uint64_t LEVELLING_MS = 300'000; /* A closed connection counts for two minutes. */
constexpr uint64_t JOINING_MS = 60'000;    /* So long after its start, a member takes ramps over. */
constexpr double LEVEL = 4; /* So many clients in a row may go to one server after the stand-in. */

/* What a real server shows in place of the kernel's weight. */
struct shown {
    uint64_t server; /* From hash_server(). */
    uint32_t weight;
};

/* One virtual server. Each tick steers it again, and ends the ramp if nothing has needed it. */
struct ramp {
    struct hash_link link;
    char *name;          /* Owned. */
    struct shown *shown; /* Sorted by `server`. Owned. */
    size_t count;
    uint64_t carriers; /* See slow_start_weigh(). */
    uint64_t cold_at;  /* When a server was last seen in its slow start, by uv_now(). */
    bool has_cold;     /* This member has seen a server in its slow start. */
    bool is_own;       /* The other members have a note of that. */
    bool is_needed;    /* Since the last tick. */
    bool is_over;      /* It stays for one more tick, since the kernel's weights follow later. */
};

struct ipvs_ramps {
    struct ipvs_directors *directors;
    uv_thread_t core;
    uint64_t started; /* By uv_now(). */
    uv_timer_t timer; /* Runs while the table has a ramp, and while the agent may join one. */
    uv_mutex_t lock;  /* Guards the table and its ramps. */
    struct hash_table table;
};

bool ipvs_ramp_works_with(const char *scheduler)
{
    static const char *const schedulers[] = {"wlc", "wrr", "sed", "nq", "twos", nullptr};
    return string_is_listed(scheduler, schedulers);
}

/* The name of a note has a space, so it is no service's name. The caller frees it. */
static char *name_note(const char *name)
{
    return xformat("ramp %s", name);
}

static void tell_members(const struct ipvs_ramps *ramps, struct ramp *ramp, bool is_own)
{
    if (ramp->is_own == is_own)
        return;
    AUTO_FREE char *note = name_note(ramp->name);
    ramp->is_own = is_own;
    readiness_set_note(ramps->directors->backend->agent, SERVICE_ADDRESS, note, is_own);
}

static void on_tick(uv_timer_t *timer);

/* Begin a ramp, or go on with one. */
static struct ramp *prolong(struct ipvs_ramps *ramps, const char *name)
{
    struct ramp *ramp = hash_table_find_text(&ramps->table, name);
    if (!uv_is_active((uv_handle_t *)&ramps->timer))
        uv_timer_start(&ramps->timer, on_tick, TICK_MS, TICK_MS);
    if (!ramp) {
        ramp = xcalloc(1, sizeof *ramp);
        ramp->name = xstrdup(name);
        hash_table_add_text(&ramps->table, &ramp->link, ramp->name);
    }
    ramp->cold_at = uv_now(ramps->timer.loop);
    ramp->is_needed = true;
    ramp->is_over = false;
    return ramp;
}

static bool is_on_a_member(const struct agent *agent, const char *name)
{
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = agent->group ? group_members(agent->group, members) : 0;
    AUTO_FREE char *note = name_note(name);
    for (size_t i = 0; i < count; i++)
        if (readiness_member_note(agent, members[i].name, SERVICE_ADDRESS, note))
            return true;
    return false;
}

/*
 * A member that has just started does not know which servers are cold. It uses the stand-in as long
 * as another member does, so that a failover gives no server all new clients.
 */
static void join_members(struct ipvs_ramps *ramps)
{
    const struct agent *agent = ramps->directors->backend->agent;
    EACH_ENTRY(agent->schema, ramps->directors->running, SERVERS, entry) {
        const char *name = leaf_value(entry->node, "name");
        if (leaf_number(entry->node, "health/slow-start") &&
            !hash_table_find_text(&ramps->table, name) && is_on_a_member(agent, name))
            prolong(ramps, name);
    }
}

static void remove_ramp(struct ipvs_ramps *ramps, struct ramp *ramp)
{
    hash_table_remove(&ramps->table, &ramp->link);
    free(ramp->name);
    free(ramp->shown);
    free(ramp);
}

static void on_tick(uv_timer_t *timer)
{
    struct ipvs_ramps *ramps = timer->data;
    const bool is_joining = uv_now(timer->loop) - ramps->started < JOINING_MS;
    const struct agent *agent = ramps->directors->backend->agent;
    uv_mutex_lock(&ramps->lock);
    if (is_joining && progress_has_company(agent->steering))
        join_members(ramps);
    for (struct ramp *ramp = hash_table_next(&ramps->table, nullptr), *next; ramp; ramp = next) {
        next = hash_table_next(&ramps->table, ramp);
        if (!ramp->is_own && is_on_a_member(agent, ramp->name))
            prolong(ramps, ramp->name);
        if (ramp->is_over) {
            remove_ramp(ramps, ramp);
            continue;
        }
        ramp->is_over = !ramp->is_needed;
        ramp->is_needed = false;
        tell_members(ramps, ramp, !ramp->is_over && ramp->has_cold);
        ipvs_steered_soon(ramps->directors->steered, (const char *[]){ramp->name}, 1);
    }
    if (!ramps->table.count && !is_joining)
        uv_timer_stop(timer);
    uv_mutex_unlock(&ramps->lock);
}

/* Return a destination's connections as ip_vs_dest_conn_overhead() counts them for wlc. */
static double find_overhead(const struct ipvs_service *held, const struct ipvs_destination *wanted)
{
    const struct ipvs_destination *has = held ? ipvs_service_find(held, &wanted->id) : nullptr;
    return has ? 256.0 * has->active + has->inactive : 0;
}

/* Whether wlc would give no server a run of clients to catch up with the others. */
static bool is_level(const struct ipvs_service *service, const struct ipvs_service *held,
                     const struct farm *farm)
{
    double overhead = 0, weight = 0;
    for (size_t i = 0; i < service->count; i++) {
        overhead += farm->servers[i].weight ? find_overhead(held, &service->destinations[i]) : 0;
        weight += farm->servers[i].weight;
    }
    for (size_t i = 0; i < service->count; i++)
        if (overhead * farm->servers[i].weight >
            (find_overhead(held, &service->destinations[i]) + LEVEL) * weight)
            return false;
    return true;
}

static uint64_t hash_server(const struct lyd_node *node)
{
    return hash_text(hash_text(0, leaf_value(node, "address")), leaf_value(node, "port"));
}

static int compare_shown(const void *a, const void *b)
{
    const struct shown *one = a, *other = b;
    return (one->server > other->server) - (one->server < other->server);
}

/* Give the farm the weights for wrr. @param records Whether the ramp may be changed. */
static void weigh(struct ramp *ramp, struct farm *farm, bool records)
{
    AUTO_FREE uint32_t *weights = xcalloc(farm->count, sizeof *weights);
    uint64_t carriers = ramp->carriers;
    const bool is_cold = slow_start_is_running(farm);
    slow_start_weigh(farm, &carriers, weights);
    if (!records)
        return;
    ramp->carriers = is_cold ? carriers : 0;
    ramp->count = 0;
    ramp->shown = xreallocarray(ramp->shown, farm->count + 1, sizeof *ramp->shown);
    for (size_t i = 0; i < farm->count; i++)
        if (weights[i])
            ramp->shown[ramp->count++] =
                (struct shown){hash_server(farm->servers[i].node), weights[i]};
    qsort(ramp->shown, ramp->count, sizeof *ramp->shown, compare_shown);
}

void ipvs_ramp_apply(struct ipvs_ramps *ramps, struct ipvs_service *service,
                     const struct ipvs_service *held, struct farm *farm)
{
    const bool has_ramps =
        leaf_number(service->node, "health/slow-start") && ipvs_ramp_works_with(service->scheduler);
    const char *name = leaf_value(service->node, "name");
    const uv_thread_t self = uv_thread_self();
    const bool is_core = uv_thread_equal(&self, &ramps->core);
    const bool is_cold = has_ramps && slow_start_is_running(farm);
    const bool needs_stand_in = has_ramps && strcmp(service->scheduler, STAND_IN) != 0;
    uv_mutex_lock(&ramps->lock);
    struct ramp *ramp = hash_table_find_text(&ramps->table, name);
    /* The agent's last run may have left the stand-in. */
    const bool is_left = is_core && !ramps->directors->backend->agent->ready && needs_stand_in &&
                         held && !strcmp(held->scheduler, STAND_IN);
    if ((is_cold && is_core) || is_left) {
        ramp = prolong(ramps, name);
        ramp->has_cold |= is_cold;
    }
    if (ramp && !ramp->is_over && (is_cold || needs_stand_in)) {
        if (is_core && uv_now(ramps->timer.loop) - ramp->cold_at < LEVELLING_MS)
            ramp->is_needed |= !is_level(service, held, farm);
        weigh(ramp, farm, is_core);
        strcpy(service->scheduler, STAND_IN);
    } else if (ramp && is_core && !ramp->is_over) {
        ramp->count = ramp->carriers = 0;
    }
    uv_mutex_unlock(&ramps->lock);
}

uint32_t ipvs_ramp_unscale(struct ipvs_ramps *ramps, const struct lyd_node *real, uint32_t weight)
{
    uv_mutex_lock(&ramps->lock);
    const struct ramp *ramp =
        weight && ramps->table.count
            ? hash_table_find_text(&ramps->table, leaf_value(lyd_parent(real), "name"))
            : nullptr;
    const struct shown *found =
        ramp && ramp->count ? bsearch(&(struct shown){.server = hash_server(real)}, ramp->shown,
                                      ramp->count, sizeof *ramp->shown, compare_shown)
                            : nullptr;
    weight = found ? found->weight : weight;
    uv_mutex_unlock(&ramps->lock);
    return weight;
}

struct ipvs_ramps *ipvs_ramps_begin(struct ipvs_directors *directors)
{
    struct ipvs_ramps *ramps = xcalloc(1, sizeof *ramps);
    ramps->directors = directors;
    ramps->core = uv_thread_self();
    uv_mutex_init(&ramps->lock);
    uv_timer_init(directors->backend->loop, &ramps->timer);
    ramps->timer.data = ramps;
    ramps->started = uv_now(directors->backend->loop);
    uv_timer_start(&ramps->timer, on_tick, TICK_MS, TICK_MS);
    return ramps;
}

static void on_closed(uv_handle_t *timer)
{
    struct ipvs_ramps *ramps = timer->data;
    while (ramps->table.count)
        remove_ramp(ramps, hash_table_next(&ramps->table, nullptr));
    hash_table_clear(&ramps->table);
    uv_mutex_destroy(&ramps->lock);
    free(ramps);
}

void ipvs_ramps_end(struct ipvs_ramps *ramps)
{
    uv_close((uv_handle_t *)&ramps->timer, on_closed);
}
