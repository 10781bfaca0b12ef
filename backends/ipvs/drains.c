#include "backends/ipvs/drains.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/group/fixed_addresses.h"
#include "agent/readiness/readiness.h"
#include "agent/steering/farm.h"
#include "agent/steering/serving.h"
#include "backends/ipvs/director/backup.h"
#include "backends/ipvs/director/counting.h"
#include "backends/ipvs/director/preset.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"
#include "base/array.h"
#include "base/hash_table.h"
#include "base/timer.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define COUNT_MS 1000

/* A server that drains, or stays for its clients. */
struct draining {
    char *virtual_server; /* owned */
    struct steering_row row;
    bool is_stay;       /* it has no order that drains */
    bool moves_clients; /* UDP flows and persistent clients are moved, and not waited for */
    bool unties;        /* it needs expire_quiescent_template for that */
    bool may_untie;     /* set that parameter, unless it moves clients of other servers */
    bool local;  /* it runs on this node, whose sockets tell better than the master's count */
    bool serves; /* the kernel gives it new clients */
    struct drain_count count; /* in all services of its virtual server */
    int error;                /* of the reading */
};

/* What the earlier looks at a server have left. */
struct past {
    struct hash_link link;
    char *name;     /* of the server; owned */
    uint64_t begun; /* when its drain or its stay began, by uv_hrtime() */
    struct drain_memory memory;
};

struct ipvs_drains {
    struct ipvs_directors *directors;
    struct steering_follower follower;
    uv_timer_t *timer; /* runs while there are names */
    char **names;      /* of virtual servers of which some real server may drain; owned */
    size_t name_count, name_room;
    struct hash_table pasts; /* holds struct past */
    json_t *addresses;       /* the node's own, while on_time() needs them; owned */

    bool counting; /* the helper thread has what follows */
    uv_work_t work;
    struct ipvs_counted *counted; /* by service; owned */
    size_t count, room;
    struct draining *draining; /* owned */
    size_t draining_count, draining_room;
};

/* Helper thread. */
static void count_all(uv_work_t *work)
{
    struct ipvs_drains *drains = work->data;
    ipvs_count_clients(drains->counted, drains->count);
}

/* -- What the counts mean --------------------------------------------------------------------- */

/* Move a server's past from the last look's table into the new one, or begin it. */
static struct past *take_past(struct ipvs_drains *drains, struct hash_table *former,
                              const struct draining *draining)
{
    const struct steering_row *row = &draining->row;
    AUTO_FREE char *name = xformat("%s %u %s", row->address, row->port, draining->virtual_server);
    struct past *past = hash_table_find_text(former, name);
    if (past) {
        hash_table_remove(former, &past->link);
    } else {
        past = xmalloc(sizeof *past);
        *past = (struct past){.name = TAKE(name), .begun = uv_hrtime()};
    }
    hash_table_add_text(&drains->pasts, &past->link, past->name);
    if (!draining->is_stay)
        past->begun = row->server.order.begun;
    else if (draining->serves) /* Only another member has placed it aside. */
        past->begun = uv_hrtime();
    return past;
}

static void clear_pasts(struct hash_table *pasts)
{
    for (struct past *past = hash_table_next(pasts, NULL), *next; past; past = next) {
        next = hash_table_next(pasts, past);
        free(past->name);
        free(past);
    }
    hash_table_clear(pasts);
}

static struct drain_look look_at(struct agent *agent, const struct draining *draining,
                                 const struct steering_key *key, const struct past *past)
{
    const struct steering *steering = agent->steering;
    const struct steering_server *server = &draining->row.server;
    const bool is_drain = !draining->is_stay && !server->order.leaves;
    /* This node's sockets know better than another director, which may hold a stale copy. */
    const bool knows_best = is_drain && draining->local;
    struct drain_look look = {.count = draining->count,
                              .is_unknown = draining->error,
                              .now = uv_hrtime(),
                              .begun = past->begun,
                              .due = draining->is_stay ? 0 : server->order.due,
                              .is_needed_elsewhere =
                                  (!knows_best && progress_count_elsewhere(steering, key)) ||
                                  (!is_drain && progress_awaits_reports(steering)),
                              .is_shared = !is_drain && progress_has_company(steering)};
    if (draining->is_stay && server->stay == STAY_SERVING)
        look.due = past->begun + STEERING_LEAVE_SECONDS * UINT64_C(1000000000);
    if (draining->is_stay && draining->serves)
        look.count = (struct drain_count){};
    if (is_drain && !draining->local)
        look.master = progress_of_master(steering, key);
    look.is_standby = is_drain ? look.master != MASTER_NONE
                               : !draining->local && progress_follows_master(steering, key);
    return look;
}

static void judge(struct agent *agent, const struct draining *draining, struct past *past)
{
    const struct steering_server *then = &draining->row.server;
    const struct steering_key key = {draining->virtual_server, draining->row.address,
                                     draining->row.port, false};
    struct steering_server now;
    steering_read(agent, &key, &now);
    if (steering_drains(&now.order) == draining->is_stay || now.order.since != then->order.since ||
        (draining->is_stay && !steering_stays(now.stay)))
        return; /* another order came meanwhile */
    const struct drain_look look = look_at(agent, draining, &key, past);
    const struct drain_result result = ipvs_judge_drain(&look, &past->memory);
    if (!draining->error)
        steering_set_connections(agent, &key, result.clients);
    if (result.state != DRAIN_GOES_ON)
        steering_end_drain(agent, &key, result.state == DRAIN_TIMED_OUT, result.loss);
}

static void add_count(struct drain_count *sum, const struct drain_count *more)
{
    sum->open += more->open;
    sum->half_closed += more->half_closed;
    sum->closing += more->closing;
    sum->flows += more->flows;
    sum->awaited += more->awaited;
    sum->is_movable |= more->is_movable;
    sum->packets += more->packets;
    sum->accepted += more->accepted;
}

static void counted_all(uv_work_t *work, int status)
{
    struct ipvs_drains *drains = work->data;
    struct hash_table former = drains->pasts;
    drains->pasts = (struct hash_table){};
    drains->counting = false;
    for (const struct ipvs_counted *at = drains->counted; at != drains->counted + drains->count;
         at++) {
        struct draining *draining = &drains->draining[at->draining];
        add_count(&draining->count, &at->count);
        draining->local |= at->place != SOCKETS_ELSEWHERE;
        draining->serves |= at->serves;
        draining->error = draining->error ? draining->error : at->error;
        ipvs_engine_unref(at->engine);
    }
    drains->count = 0;
    for (size_t i = 0; i < drains->draining_count; i++) {
        const struct draining *draining = &drains->draining[i];
        judge(drains->directors->backend->agent, draining, take_past(drains, &former, draining));
        free(draining->virtual_server);
    }
    drains->draining_count = 0;
    clear_pasts(&former);
}

/* -- What is to be counted -------------------------------------------------------------------- */

/* Only with dr and tun do the sockets of a real server have the virtual address. */
static enum ipvs_sockets_place find_place(struct ipvs_drains *drains,
                                          const struct ipvs_counted *counted,
                                          const struct lyd_node *server)
{
    const struct agent *agent = drains->directors->backend->agent;
    const struct steering_row *row = &drains->draining[counted->draining].row;
    const struct ipvs_service_id *service = &counted->service;
    const bool local = leaf_flag(server, "local-real-server");
    if (!counted->engine || counted->engine->path || service->mark || !service->port ||
        service->protocol != IPPROTO_TCP || (!local && !readiness_in_maintenance(agent)))
        return SOCKETS_ELSEWHERE;
    const struct lyd_node *real = steering_configured_in(
        server, &(struct steering_key){.address = row->address, .port = row->port});
    const char *method = leaf_value_or(server, "forwarding-method", "nat");
    if (!strcmp(leaf_value_or(real, "forwarding-method", method), "nat"))
        return SOCKETS_ELSEWHERE;
    if (!drains->addresses)
        drains->addresses = group_fixed_addresses(agent->running);
    if (!json_object_get(drains->addresses, row->address) &&
        !leaf_is(ipvs_backup_own_real(counted->engine, server), "address", row->address))
        return SOCKETS_ELSEWHERE;
    return local ? SOCKETS_HERE : SOCKETS_PERHAPS_HERE;
}

/* Those from the first on that drain, in one service. */
static void add_service(struct ipvs_drains *drains, size_t first, struct ipvs_engine *engine,
                        const struct ipvs_service_id *service, const struct lyd_node *server)
{
    for (size_t i = first; i < drains->draining_count; i++) {
        const struct steering_row *row = &drains->draining[i].row;
        const struct steering_order *order = &row->server.order;
        const bool moves = drains->draining[i].moves_clients, is_stay = drains->draining[i].is_stay;
        const bool persistent = child_node(server, "persistence");
        /*
         * A flow stays for minutes after its last datagram, and a steady sender never leaves. But
         * persistence says that the senders have sessions.
         */
        const bool moves_flows = moves || (!is_stay && order->kind == STEERING_ORDER_DRAIN &&
                                           !order->ties && !persistent);
        array_grow(&drains->counted, drains->count, &drains->room, sizeof *drains->counted);
        struct ipvs_counted *counted = &drains->counted[drains->count];
        *counted = (struct ipvs_counted){
            .draining = i,
            .service = *service,
            .ties = (is_stay || order->ties) && !moves,
            .persistent = persistent,
            .moves_flows =
                moves_flows && (is_stay || (engine && atomic_load(&engine->reschedules))),
            .moves_ties = moves,
            .is_due = order->due && uv_hrtime() + COUNT_MS * UINT64_C(1000000) >= order->due};
        if (!ipvs_destination_id_parse(row->address, row->port, service, &counted->destination))
            continue;
        if (engine && engine->sock)
            counted->engine = ipvs_engine_ref(engine);
        counted->place = find_place(drains, counted, server);
        drains->count++;
    }
}

/* Those from the first on that drain, in all services of their virtual server. */
static void add_services(struct ipvs_drains *drains, size_t first, const struct lyd_node *node)
{
    struct ipvs_engine *engine =
        ipvs_directors_find(drains->directors, ipvs_desired_director(node));
    struct ipvs_ids ids;
    const bool valid = ipvs_ids_of(node, &ids, NULL) == DONE;
    for (size_t i = 0; i < ids.count; i++)
        add_service(drains, first, engine, &ids.list[i], node);
    for (size_t i = first; i < drains->draining_count && !valid; i++)
        drains->draining[i].error = EINVAL;
    ipvs_ids_clear(&ids);
}

/*
 * Busy persistent clients never leave by themselves. A maintenance has no
 * deadline that would move those clients. A server that is down loses them when it is removed.
 */
static bool is_in_maintenance(const struct ipvs_drains *drains, const struct steering_row *row)
{
    return !row->server.order.ties &&
           steering_host_in_maintenance(drains->directors->backend->agent, row->address);
}

static struct draining describe(const struct ipvs_drains *drains, const char *name,
                                const struct steering_row *row)
{
    struct draining draining = {.virtual_server = xstrdup(name),
                                .row = *row,
                                .is_stay = !steering_drains(&row->server.order)};
    if (draining.is_stay) {
        draining.may_untie = row->server.stay == STAY_SERVING;
        draining.moves_clients = row->server.stay != STAY_IDLE;
    } else {
        /* A removed server stays with a failed check, so its clients move only if it has stopped.
         */
        const bool has_failed = row->server.order.leaves
                                    ? row->server.verdict.port_is_dead
                                    : row->server.verdict.health == STEERING_DOWN;
        draining.unties = is_in_maintenance(drains, row);
        draining.moves_clients = draining.unties || has_failed;
        draining.may_untie = row->server.order.leaves && has_failed;
    }
    return draining;
}

/* Add the servers of a virtual server that drain or stay. @return Whether there may be any. */
static bool add_name(struct ipvs_drains *drains, const char *name)
{
    struct agent *agent = drains->directors->backend->agent;
    const struct entry *entry = ipvs_steered_entry(drains->directors, name);
    const bool is_served = entry && steering_serves(agent, entry->node);
    const size_t first = drains->draining_count;
    AUTO_FREE struct steering_row *rows = NULL;
    size_t count;
    bool any = false;
    steering_orders(agent, name, &rows, &count);
    for (const struct steering_row *row = rows; row != rows + count; row++) {
        const bool is_drain = steering_drains(&row->server.order);
        const bool stays = steering_stays(row->server.stay) && is_served && !is_drain;
        if (row->server.stay && !stays) /* The table has followed the end of the stay by now. */
            steering_set_stay(agent, &(struct steering_key){name, row->address, row->port, false},
                              STAY_NONE);
        any |= is_drain || stays;
        /* During a rename, the other name has the connections. */
        if (entry && (is_drain || stays))
            ARRAY_APPEND(drains->draining, drains->draining_count, drains->draining_room,
                         describe(drains, name, row));
    }
    if (entry && any)
        add_services(drains, first, entry->node);
    return any;
}

/* Whether a real server with weight 0, as in a drain, may have sticky clients that are to stay. */
static bool keeps_sticky_clients(const struct ipvs_engine *engine)
{
    struct agent *agent = engine->backend->agent;
    CLEANUP(farm_clear) struct farm farm = {};
    EACH_ENTRY(agent->schema, engine->directors->running, SERVERS, entry) {
        if (!child_node(entry->node, "persistence") || !ipvs_engine_serves(engine, entry->node))
            continue;
        farm_read(agent, entry->node, leaf_value(entry->node, "name"), &farm);
        who_serves(&farm);
        for (const struct farm_server *at = farm.servers; at != farm.servers + farm.count; at++)
            if (at->role == FARM_REAL && !at->verdict.port_is_dead &&
                (at->place == FARM_IDLE || at->place == FARM_PAUSED))
                return true;
    }
    return false;
}

/*
 * The parameter acts on a whole director. So a drain that waits for persistence forbids it, and a
 * backup or a stopped server uses it only if that moves nobody else.
 */
static bool needs_untying(const struct ipvs_drains *drains, const struct ipvs_engine *engine)
{
    bool is_needed = false, is_wanted = false;
    for (size_t i = 0; i < drains->count; i++) {
        const struct ipvs_counted *counted = &drains->counted[i];
        const struct draining *draining = &drains->draining[counted->draining];
        if (counted->engine != engine || !counted->persistent)
            continue;
        if (counted->ties && !draining->is_stay)
            return false;
        is_needed |= draining->unties;
        is_wanted |= draining->may_untie;
    }
    return is_needed || (is_wanted && !keeps_sticky_clients(engine));
}

static void on_time(uv_timer_t *timer)
{
    struct ipvs_drains *drains = timer->data;
    size_t kept = 0;
    if (drains->counting)
        return; /* the kernel is slow: the next second will do */
    for (size_t i = 0; i < drains->name_count; i++) {
        if (add_name(drains, drains->names[i]))
            drains->names[kept++] = drains->names[i];
        else
            free(drains->names[i]);
    }
    drains->name_count = kept;
    json_decref(TAKE(drains->addresses));
    for (size_t i = 0; i < drains->directors->count; i++) {
        struct ipvs_engine *engine = drains->directors->engines[i];
        const bool untied = atomic_load(&engine->unties);
        ipvs_preset_untie(engine, needs_untying(drains, engine));
        if (untied && !atomic_load(&engine->unties)) /* A failed server may not stay any more. */
            ipvs_steered_soon(drains->directors->steered, (const char *const *)drains->names, kept);
    }
    if (!kept)
        uv_timer_stop(timer);
    if (!drains->draining_count) {
        clear_pasts(&drains->pasts);
        return;
    }
    drains->counting = true;
    drains->work.data = drains;
    uv_queue_work(drains->directors->backend->loop, &drains->work, count_all, counted_all);
}

/* -- Following -------------------------------------------------------------------------------- */

static int order_names(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Have each name once; many may have come. */
static void drop_doubles(struct ipvs_drains *drains)
{
    size_t kept = 0;
    qsort(drains->names, drains->name_count, sizeof *drains->names, order_names);
    for (size_t i = 0; i < drains->name_count; i++) {
        if (kept && !strcmp(drains->names[kept - 1], drains->names[i]))
            free(drains->names[i]);
        else
            drains->names[kept++] = drains->names[i];
    }
    drains->name_count = kept;
}

static bool has_drain(const struct ipvs_drains *drains, const char *name)
{
    struct steering_row *rows;
    size_t count;
    bool any = false;
    steering_orders(drains->directors->backend->agent, name, &rows, &count);
    for (size_t i = 0; i < count; i++)
        any = any || steering_drains(&rows[i].server.order) || rows[i].server.stay;
    free(rows);
    return any;
}

static void on_changed(void *arg, const char *const *names, size_t count)
{
    struct ipvs_drains *drains = arg;
    for (size_t i = 0; i < count; i++)
        if (has_drain(drains, names[i]))
            ARRAY_APPEND(drains->names, drains->name_count, drains->name_room, xstrdup(names[i]));
    if (drains->name_count)
        drop_doubles(drains);
    if (drains->name_count && !uv_is_active((uv_handle_t *)drains->timer))
        uv_timer_start(drains->timer, on_time, COUNT_MS, COUNT_MS);
}

static void resume(struct ipvs_drains *drains)
{
    char **names;
    size_t count;
    steering_ordered(drains->directors->backend->agent, STEERING_ORDER_NONE, &names, &count);
    on_changed(drains, (const char *const *)names, count);
    steering_names_free(names, count);
}

struct ipvs_drains *ipvs_drains_begin(struct ipvs_directors *directors)
{
    struct ipvs_drains *drains = xcalloc(1, sizeof *drains);
    drains->directors = directors;
    drains->follower = (struct steering_follower){.changed = on_changed, .arg = drains};
    drains->timer = timer_new(directors->backend->loop, drains);
    steering_follow(directors->backend->agent, &drains->follower);
    resume(drains);
    /* Even without a drain, the last run may have left a parameter to take back. */
    uv_timer_start(drains->timer, on_time, COUNT_MS, COUNT_MS);
    return drains;
}

void ipvs_drains_end(struct ipvs_drains *drains)
{
    steering_unfollow(drains->directors->backend->agent, &drains->follower);
    uv_timer_stop(drains->timer);
    while (drains->counting)
        uv_run(drains->directors->backend->loop, UV_RUN_ONCE);
    timer_free(drains->timer);
    for (size_t i = 0; i < drains->name_count; i++)
        free(drains->names[i]);
    free(drains->names);
    clear_pasts(&drains->pasts);
    free(drains->counted);
    free(drains->draining);
    free(drains);
}
