/*
 * The real servers of a virtual server together: those that serve, and whether they are enough.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/steering/farm.h"
#include "backends/health/announcements.h"
#include "backends/health/availability_file.h"
#include "backends/health/io/area.h"
#include "backends/health/watch.h"
#include "base/clock.h"

int server_compare(const void *a, const void *b)
{
    const struct health_server *one = a, *other = b;
    int order = one->sorry != other->sorry ? one->sorry - other->sorry
                                           : strcmp(one->address, other->address);
    return order ? order : (one->port > other->port) - (one->port < other->port);
}

struct health_server *service_find_server(const struct health_service *service,
                                          struct steering_key key)
{
    const struct health_server wanted = {
        .address = key.address, .port = key.port, .sorry = key.sorry};
    return bsearch(&wanted, service->servers, service->total_count, sizeof(wanted), server_compare);
}

/*
 * Sorry servers serve while the quorum is lost: only a check that has passed may end that, and not
 * the hope that a new server works.
 */
uint32_t server_weight_up(const struct health_server *server)
{
    bool untried = server->health == STEERING_UNCHECKED && server->check_count;
    if (server->sorry)
        return 0;
    const enum steering_health health = server->may_stay ? STEERING_UP : server->health;
    return farm_quorum_weight(untried && server->service->lost ? STEERING_DOWN : health,
                              server->weight, server->order, server->order_weight);
}

void service_count_servers(struct health_service *service)
{
    service->weight_up = 0;
    service->up = service->down = 0;
    for (size_t i = 0; i < service->server_count; i++) {
        if (!service->servers[i].is_removed)
            ++*(service->servers[i].health == STEERING_DOWN ? &service->down : &service->up);
        service->weight_up += server_weight_up(&service->servers[i]);
    }
}

bool service_read_orders(struct health_service *service)
{
    struct agent *agent = service->engine->backend->agent;
    bool any = false;
    service->order_generation = steering_order_generation(agent);
    for (size_t i = 0; i < service->total_count; i++) {
        struct health_server *server = &service->servers[i];
        const struct steering_effect effect =
            steering_read_effect(agent, service->name, server->node);
        any = any || server->order || effect.kind;
        server->was_out = server_is_out(server);
        server->order = effect.kind;
        server->order_weight = effect.weight;
    }
    return any;
}

/* The quorum is not as it was since the service is watched, or since it was noted last. */
static void note_availability(struct health_service *service)
{
    const struct health_engine *engine = service->engine;
    if (!service->availability) {
        service->availability = xmalloc(sizeof(*service->availability));
        availability_begin(service->availability, health_pauses(engine), service->watched_since,
                           !service->lost);
    }
    availability_note(service->availability, health_time(engine), service->lost);
}

double service_availability(const struct health_service *service, enum availability_window window)
{
    const struct health_engine *engine = service->engine;
    return service->availability ? availability_share(service->availability, health_pauses(engine),
                                                      window, health_time(engine))
                                 : !service->lost;
}

static void let_go(struct health_service *service, struct steering_key key)
{
    struct health_server *server = service_find_server(service, key);
    uv_mutex_lock(&service->engine->lock);
    service->weight_up -= server_weight_up(server);
    server->may_stay = false;
    service->weight_up += server_weight_up(server);
    uv_mutex_unlock(&service->engine->lock);
    server->is_cold = true;
    server_update_steering(server);
}

void service_ask_who_serves(struct health_service *service)
{
    CLEANUP(farm_clear) struct farm farm = {0};
    if (!service_needs_answer(service))
        return;
    farm_read(service->engine->backend->agent, service->entry->node, service->name, &farm);
    farm.was_lost = service->lost; /* After a rename, the steering learns that later. */
    service->answer = who_serves(&farm).answer;
    service->kept = 0;
    for (const struct farm_server *at = farm.servers; at != farm.servers + farm.count; at++) {
        service->kept += at->is_kept;
        if (at->verdict.may_stay && !at->is_kept)
            let_go(service, at->key);
    }
}

void service_note_quorum(struct health_service *service)
{
    bool lost = farm_quorum_is_lost(service->lost, service->weight_up, service->quorum,
                                    service->hysteresis);
    if (lost == service->lost)
        return;
    uv_mutex_lock(&service->engine->lock);
    service->lost = lost;
    service->lost_since = clock_now();
    note_availability(service);
    service_count_servers(service); /* servers without a result count, or do not, from now on */
    uv_mutex_unlock(&service->engine->lock);
    availability_file_changed(service->engine->availability_file);
    steering_set_quorum_lost(service->engine->backend->agent, service->name, lost, false);
    service_ask_who_serves(service);
    queue_quorum_report(service);
}

/* A deployment resumes a server as soon as it has started it, which the checks learn later. */
static void follow_order(struct health_server *server)
{
    uv_mutex_lock(&server->service->engine->lock);
    server->had_role = !server->was_out && server->health == STEERING_UP;
    uv_mutex_unlock(&server->service->engine->lock);
    server->resumed = server->was_out && server->health == STEERING_DOWN;
    for (size_t i = 0; server->resumed && i < server->check_count; i++)
        probe_refresh(server->checks[i].subscriber.probe, uv_hrtime());
    publish_server_conditions(server);
}

static void follow_orders(struct health_service *service)
{
    for (size_t i = 0; i < service->total_count; i++)
        if (service->servers[i].was_out != server_is_out(&service->servers[i]))
            follow_order(&service->servers[i]);
    for (size_t i = 0; service->slow_start && i < service->server_count; i++)
        server_update_steering(&service->servers[i]);
    service_note_quorum(service);
}

void service_note_orders(struct health_service *service)
{
    if (service->order_generation == steering_order_generation(service->engine->backend->agent))
        return;
    uv_mutex_lock(&service->engine->lock);
    bool any = service_read_orders(service);
    if (any)
        service_count_servers(service);
    uv_mutex_unlock(&service->engine->lock);
    if (any)
        follow_orders(service);
    /* The order on a sorry page without checks changes the answer, too. */
    if (service_needs_answer(service) && !service->untold)
        review_quorum_conditions(service);
}
