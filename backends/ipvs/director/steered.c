#include "backends/ipvs/director/steered.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/farm.h"
#include "agent/steering/standing.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/backup.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/leaving.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/director/ramp.h"
#include "backends/ipvs/director/report.h"
#include "backends/ipvs/director/slots.h"
#include "backends/ipvs/director/tuning.h"
#include "backends/ipvs/director/ways.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/hashing.h"
#include "backends/ipvs/model/policy.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"
#define LOGGED_ERRORS 10 /* of a pass; more say nothing new */

/*
 * Real servers of one turn of the loop, and a virtual server more. A few hundred messages take some
 * milliseconds: many changes are shared out among turns, so that no timer (of a health check) is
 * late.
 */
#define SLICE 400

struct ipvs_steered {
    struct ipvs_directors *directors;
    struct steering_follower follower;
    struct standing_follower roles;
    uv_idle_t turn; /* Runs while names wait. */
    char **names;   /* Owned. */
    size_t count, next;
    size_t operations; /* Done since the first of the names. */
    uint64_t since;
};

/* -- The desired table ------------------------------------------------------------------------ */

static struct steering_key key_of(const char *name, const struct ipvs_destination *destination)
{
    return steering_key_of(destination->node, name);
}

bool ipvs_weight_0_suffices(const struct ipvs_engine *engine, const struct ipvs_service *service)
{
    return ipvs_service_reschedules(service, atomic_load(&engine->unties) &&
                                                 !atomic_load(&engine->unties_for_drain));
}

static void ask_who_serves(const struct ipvs_engine *engine, const struct ipvs_service *service,
                           struct farm *farm)
{
    /* dh would need its stand-in (hashing.h) as long as a server is down. */
    farm->quiesces =
        ipvs_weight_0_suffices(engine, service) && strcmp(service->scheduler, "dh") != 0;
    /* UDP has no connections. Persistent clients would open new ones, unless they are untied. */
    farm->keeps_drains =
        (service->id.mark || service->id.protocol != IPPROTO_UDP) &&
        (!(service->flags & IP_VS_SVC_F_PERSISTENT) || atomic_load(&engine->unties));
    who_serves(farm);
}

/* Search the first destinations of a service. */
static struct ipvs_destination *desired_already(const struct ipvs_service *service, size_t count,
                                                const struct ipvs_destination_id *id)
{
    for (size_t i = 0; i < count; i++)
        if (!ipvs_destination_compare(&service->destinations[i].id, id))
            return &service->destinations[i];
    return NULL;
}

/* @param destination The destination that the model replaces, or NULL. */
static void add_destination(struct ipvs_service *service, struct ipvs_destination *destination,
                            const struct ipvs_destination *model, const struct lyd_node *node)
{
    if (!destination)
        destination = ipvs_service_add(service);
    *destination = *model;
    destination->node = node;
}

/* What the steering of one service works on. */
struct steer {
    const struct ipvs_engine *engine;
    struct ipvs_service *service;
    const struct ipvs_service *held; /* may be NULL */
    bool sweeps;                     /* see ipvs_steer() */
    struct farm farm;
};

/* Before anybody has decided, the kernel's counts say whether a server has clients. */
static bool has_clients(const struct steer *steer, const struct ipvs_destination_id *id,
                        bool is_idle)
{
    const struct ipvs_destination *was = steer->held ? ipvs_service_find(steer->held, id) : NULL;
    if (!was || !steer->sweeps || was->active)
        return was;
    /* An inactive connection may be half-closed. Flows and sticky clients would stay for ever. */
    return is_idle ? was->inactive || was->persistent
                   : was->inactive > ipvs_count_flows(&steer->service->id, was);
}

/* Give a destination its place and weight, and return whether it is in the table. */
static bool place(const struct steer *steer, const struct farm_server *server,
                  struct ipvs_destination *destination)
{
    const bool is_idle = server->place == FARM_IDLE;
    destination->weight = server->weight;
    if (is_idle ? strcmp(steer->service->scheduler, "mh") != 0 : server->place != FARM_LINGERING)
        return server->place != FARM_ABSENT;
    destination->stay = is_idle                                                ? STAY_IDLE
                        : server->role == FARM_BACKUP && !steer->farm.quiesces ? STAY_SERVING
                                                                               : STAY_HELD;
    return server->stay ? steering_stays(server->stay)
                        : has_clients(steer, &destination->id, is_idle);
}

/* Leave out the removed servers that have no destination, since they do not fit the service. */
static void align_farm(struct farm *farm, const struct ipvs_service *service)
{
    const size_t count = service->count + service->sorry_count;
    for (size_t from = 0, to = 0; to < count && farm->count > count; from++) {
        const struct ipvs_destination *destination =
            to < service->count ? &service->destinations[to] : &service->sorry[to - service->count];
        if (farm->servers[from].node == destination->node)
            farm->servers[to++] = farm->servers[from];
    }
    farm->count = count;
}

/* The farm has the destinations and then the sorry servers, in the same order. */
static void place_servers(struct steer *steer, const char *name)
{
    struct ipvs_service *service = steer->service;
    const size_t reals = service->count;
    size_t kept = 0;
    farm_read(steer->engine->backend->agent, service->node, name, &steer->farm);
    align_farm(&steer->farm, service);
    ask_who_serves(steer->engine, service, &steer->farm);
    ipvs_ramp_apply(steer->engine->directors->ramps, service, steer->held, &steer->farm);
    for (size_t i = 0; i < reals; i++)
        if (place(steer, &steer->farm.servers[i], &service->destinations[i]))
            service->destinations[kept++] = service->destinations[i];
    service->count = kept;
    for (size_t i = 0; i < service->sorry_count; i++) {
        struct ipvs_destination sorry = service->sorry[i];
        struct ipvs_destination *real = desired_already(service, kept, &sorry.id);
        if (place(steer, &steer->farm.servers[reals + i], &sorry) && (!real || sorry.weight))
            add_destination(service, real, &sorry, sorry.node);
    }
}

/* Return a copy of the destination that backup.h chooses. Its node is NULL if there is none. */
static struct ipvs_destination find_own(const struct ipvs_engine *engine,
                                        const struct ipvs_service *service)
{
    const struct lyd_node *real = ipvs_backup_own_real(engine, service->node);
    for (size_t i = 0; real && i < service->count; i++)
        if (service->destinations[i].node == real)
            return service->destinations[i];
    return (struct ipvs_destination){0};
}

/*
 * Whether a maintenance has moved the persistent clients of this node's own real server. The sync
 * daemon never changes a template's destination. So the real server has to leave the table with its
 * templates, or else these would call the clients back when this node is master again.
 */
static bool has_lost_its_clients(struct agent *agent, const struct ipvs_service *service,
                                 const struct ipvs_destination *own)
{
    const struct steering_key key = key_of(leaf_value(service->node, "name"), own);
    struct steering_server server;
    steering_read(agent, &key, &server);
    return service->flags & IP_VS_SVC_F_PERSISTENT && server.order.drained &&
           steering_host_in_maintenance(agent, key.address);
}

/* Give all new connections to one destination. */
static void schedule_only(struct agent *agent, struct ipvs_service *service,
                          struct ipvs_destination only)
{
    for (size_t i = 0; i < service->count; i++)
        service->destinations[i].weight = 0;
    if (has_lost_its_clients(agent, service, &only))
        return;
    only.weight = only.weight ? only.weight : 1;
    add_destination(service, desired_already(service, service->count, &only.id), &only, only.node);
}

static void steer_service(struct steer *steer)
{
    struct agent *agent = steer->engine->backend->agent;
    struct ipvs_service *service = steer->service;
    const char *name = leaf_value(service->node, "name");
    const struct ipvs_destination own = find_own(steer->engine, service);
    /* Otherwise each real server has its configured weight. */
    if (steering_knows(agent, service->node, name) || service->sorry_count ||
        !strcmp(service->scheduler, "mh") || leaf_number(service->node, "health/slow-start"))
        place_servers(steer, name);
    if (own.node)
        schedule_only(agent, service, own);
    ipvs_hashing_adapt(service);
}

void ipvs_steer(const struct ipvs_engine *engine, struct ipvs_table *desired,
                struct ipvs_table *held, bool sweeps)
{
    struct steer steer = {.engine = engine, .sweeps = sweeps};
    struct ipvs_index index;
    ipvs_index_make(held, &index);
    for (size_t i = 0; i < held->count; i++)
        ipvs_service_sort(&held->services[i]);
    for (size_t i = 0; i < desired->count; i++) {
        steer.service = &desired->services[i];
        steer.held = ipvs_index_find(&index, &steer.service->id);
        steer_service(&steer);
    }
    ipvs_index_clear(&index);
    farm_clear(&steer.farm);
}

void ipvs_steered_settle(struct ipvs_engine *engine, const struct ipvs_table *desired,
                         const struct ipvs_operations *operations)
{
    ipvs_slots_align(engine, desired);
    ipvs_leaving_report(engine, desired, operations);
}

/* -- A pass over some virtual servers --------------------------------------------------------- */

const struct entry *ipvs_steered_entry(const struct ipvs_directors *directors, const char *name)
{
    return lookup_entry(directors->backend->schema, directors->running, UNIT, name);
}

/* What is desired of those that a director serves; what cannot be was logged before. */
static void desire(const struct ipvs_engine *engine, const char *const *names, size_t count,
                   struct ipvs_table *desired)
{
    for (size_t i = 0; i < count; i++) {
        const struct entry *entry = ipvs_steered_entry(engine->directors, names[i]);
        if (entry && ipvs_engine_serves(engine, entry->node))
            ipvs_desired_services(entry, desired, NULL);
    }
}

static int log_failures(const struct ipvs_operations *operations)
{
    int failed = 0;
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        struct error err = {0};
        if (operation->result == 0 || ++failed > LOGGED_ERRORS)
            continue;
        ipvs_explain(operation, operation->result > 0 ? operation->result : ETIMEDOUT, "", &err);
        log_error(AREA_IPVS, "steering: %s", error_message(&err));
        error_clear(&err);
    }
    return failed;
}

void ipvs_leave_to_others(const struct ipvs_engine *engine, struct ipvs_operations *operations)
{
    size_t kept = 0;
    if (!operations->count ||
        ipvs_policy_of(engine->backend->schema, engine->directors->running, engine->name).repair)
        return;
    for (size_t i = 0; i < operations->count; i++)
        if (!ipvs_ledger_only_undoes(engine->ledger, &operations->list[i]))
            operations->list[kept++] = operations->list[i];
    operations->count = kept;
}

/* What the kernel does not take now it may take soon. */
static void try_again(struct ipvs_engine *engine, int failed)
{
    if (!failed || !engine->sock)
        return;
    engine->missing += (size_t)failed;
    if (!uv_is_active((uv_handle_t *)&engine->retry))
        ipvs_engine_ready(engine);
}

static int run(struct ipvs_engine *engine, struct ipvs_operations *operations)
{
    ipvs_leave_to_others(engine, operations);
    if (!operations->count)
        return 0;
    engine->generation++;
    if (engine->directors->steered)
        engine->directors->steered->operations += operations->count;
    ipvs_engine_run(engine, operations, true);
    ipvs_report_undone(engine, operations, false);
    int failed = log_failures(operations);
    try_again(engine, failed);
    return failed;
}

/* The pass over those that one director serves. */
static int pass(struct ipvs_engine *engine, const char *const *names, size_t count)
{
    CLEANUP(ipvs_table_clear) struct ipvs_table desired = {0}, held = {0};
    CLEANUP(ipvs_operations_clear) struct ipvs_operations operations = {0};
    int failed = -1;
    desire(engine, names, count, &desired);
    if (!desired.count)
        return 0;
    /* Of one that is down all is reconciled when it is up again. */
    const int error = engine->sock ? ipvs_engine_read_desired(engine, &desired, &held) : ENOTCONN;
    if (!error) {
        ipvs_steer(engine, &desired, &held, true);
        ipvs_plan(&desired, &held, &operations);
        failed = run(engine, &operations);
        ipvs_steered_settle(engine, &desired, &operations);
    }
    if (error && engine->sock)
        ipvs_engine_lost(engine, error);
    return failed;
}

int ipvs_steered_pass(struct ipvs_directors *directors, const char *const *names, size_t count)
{
    int failed = 0;
    for (size_t i = 0; i < directors->count; i++) {
        int more = pass(directors->engines[i], names, count);
        ipvs_announcer_follow(directors->engines[i]->announcer, names, count);
        failed = more < 0 || failed < 0 ? -1 : failed + more;
    }
    return failed;
}

/* -- Following -------------------------------------------------------------------------------- */

static void clear_names(struct ipvs_steered *steered)
{
    while (steered->next < steered->count)
        free(steered->names[steered->next++]);
    free(steered->names);
    steered->names = NULL;
    steered->count = steered->next = 0;
}

static void end_passes(struct ipvs_steered *steered)
{
    uv_idle_stop(&steered->turn);
    if (steered->operations)
        log_info(AREA_IPVS, "steering: %zu operations on %zu virtual servers in %.1f ms",
                 steered->operations, steered->count, (double)(uv_hrtime() - steered->since) / 1e6);
    clear_names(steered);
    steering_followed(steered->directors->backend->agent, &steered->follower);
}

/* How many of the names are for one turn. */
static size_t slice(const struct ipvs_steered *steered)
{
    size_t count = 0, servers = 0;
    while (steered->next + count < steered->count && servers < SLICE) {
        const struct entry *entry =
            ipvs_steered_entry(steered->directors, steered->names[steered->next + count++]);
        const struct lyd_node *child;
        LY_LIST_FOR(entry ? lyd_child(entry->node) : NULL, child)
        servers += child->schema->nodetype == LYS_LIST;
    }
    return count;
}

static void on_turn(uv_idle_t *turn)
{
    struct ipvs_steered *steered = turn->data;
    size_t count = slice(steered);
    char **names = &steered->names[steered->next];
    ipvs_steered_pass(steered->directors, (const char *const *)names, count);
    ipvs_ways_pass(steered->directors, (const char *const *)names, count);
    for (size_t i = 0; i < count; i++)
        free(names[i]);
    steered->next += count;
    if (steered->next == steered->count)
        end_passes(steered);
}

void ipvs_steered_soon(struct ipvs_steered *steered, const char *const *names, size_t count)
{
    if (!count)
        return;
    if (!steered->count) {
        steered->since = uv_hrtime();
        steered->operations = 0;
    }
    steered->names = xreallocarray(steered->names, steered->count + count, sizeof *steered->names);
    for (size_t i = 0; i < count; i++)
        steered->names[steered->count++] = xstrdup(names[i]);
    steered->follower.busy = true;
    uv_idle_start(&steered->turn, on_turn);
}

static void on_changed(void *arg, const char *const *names, size_t count)
{
    ipvs_steered_soon(arg, names, count);
}

static void judge_leavers(void *arg, const struct lyd_node *server, struct steering_leaver *leavers,
                          size_t count)
{
    const struct ipvs_steered *steered = arg;
    ipvs_leaving_judge(steered->directors, server, leavers, count);
}

static void on_standing(void *arg, const char *kind, const char *name)
{
    struct ipvs_steered *steered = arg;
    struct ipvs_directors *directors = steered->directors;
    if (strcmp(kind, STANDING_INSTANCE) != 0 || !directors->count)
        return;
    ipvs_tuning_follow(directors, name);
    ipvs_placement_follow_vrrp(directors->engines[0]->placement);
}

struct ipvs_steered *ipvs_steered_begin(struct ipvs_directors *directors)
{
    struct ipvs_steered *steered = xcalloc(1, sizeof *steered);
    steered->directors = directors;
    steered->follower = (struct steering_follower){
        .changed = on_changed, .judge_leavers = judge_leavers, .arg = steered};
    uv_idle_init(directors->backend->loop, &steered->turn);
    steered->turn.data = steered;
    steered->roles = (struct standing_follower){.changed = on_standing, .arg = steered};
    steering_follow(directors->backend->agent, &steered->follower);
    standing_follow(directors->backend->agent, &steered->roles);
    return steered;
}

static void on_closed(uv_handle_t *turn)
{
    free(turn->data);
}

void ipvs_steered_end(struct ipvs_steered *steered)
{
    steering_unfollow(steered->directors->backend->agent, &steered->follower);
    standing_unfollow(steered->directors->backend->agent, &steered->roles);
    clear_names(steered);
    uv_close((uv_handle_t *)&steered->turn, on_closed);
}
