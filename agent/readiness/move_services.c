/*
 * Keeps the services of a planned move in its record, each with its faults from before the move.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/internal.h"
#include "base/string_match.h"

#define RESOURCES "/noria-volume:volumes/resource"

static json_t *services_of(const struct services *services, enum service_kind kind)
{
    return json_object_get(json_object_get(services->moves.record, "services"), service_keys[kind]);
}

const char *moved_find_leader(const struct moved_service *service)
{
    const struct agent *agent = service->services->agent;
    if (service->kind == SERVICE_ADDRESS)
        return report_gateway(service->services->own, service->name);
    if (service->kind != SERVICE_VOLUME)
        return NULL;
    return leaf_value(lookup_node(agent->schema, agent->running, RESOURCES, service->name),
                      "vrrp-instance");
}

bool moved_is_ordered_away(const struct moved_service *service)
{
    const json_t *own = service->services->own;
    const char *leader = moved_find_leader(service);
    return report_state(own, service->kind, service->name).ordered ||
           (leader && report_state(own, SERVICE_INSTANCE, leader).ordered);
}

struct answer moved_ask_engine(const struct moved_service *service, bool returns, struct text *what)
{
    const struct services_moves *moves = &service->services->moves;
    const struct move_engine *engine = &moves->engines[service->kind];
    const struct move_query query = {service->name, returns, moves->awake_since};
    return engine->watch ? engine->watch(engine->arg, &query, what) : (struct answer){0};
}

/* Return the faults that clients have now. A fault of a third member excuses nothing. */
static uint64_t find_old_faults(const struct moved_service *service)
{
    const struct reports *reports = &service->services->reports;
    const struct reporter *other =
        service->served ? NULL : reports_find_taker(reports, service->kind, service->name);
    return report_faults((other ? other : reports->members)->report, service->kind, service->name);
}

/* Whether clients would be better off if this node took a failed service back. */
static bool is_worth_guarding(const struct moved_service *service,
                              const struct move_request *request)
{
    const struct services *services = service->services;
    const enum service_kind kind = service->kind;
    const bool has_taker = reports_find_taker(&services->reports, kind, service->name);
    CLEANUP(text_free) struct text unused = {0};
    if (!move_sees_takers(services, kind, service->name))
        return false;
    /* This node is a second master, or cannot hear the master. */
    if (kind == SERVICE_INSTANCE && has_taker &&
        (service->served || services_hear_no_master(services, service->name)))
        return false;
    if (service->served)
        return moved_ask_engine(service, false, &unused).state != ANSWER_FAILED;
    if (report_fitness(services->own, kind, service->name).readiness == READINESS_NOT &&
        report_faults(services->own, kind, service->name) & ~service->excused)
        return false;
    if (kind != SERVICE_INSTANCE || moved_is_ordered_away(service))
        return same_string(service->name, request->instance) ||
               (!strcmp(request->kind, MOVE_MAINTENANCE) && has_taker);
    return true;
}

static bool is_guarded(const struct moved_service *service, const struct move_request *request,
                       json_int_t stranded)
{
    const bool of_server = service->kind == SERVICE_ADDRESS || service->kind == SERVICE_ROUTE;
    /* Even a forced hand-over needs another member. */
    if (move_is_forced(request->call))
        return !strcmp(request->kind, MOVE_HAND_OVER) && service->served &&
               duty_withholds(DUTY_HANDED_OVER, service->kind);
    if (!strcmp(request->kind, MOVE_TAKE_BACK))
        return true;
    if (of_server && !(service_fault_bits(service->name) & ~stranded))
        return false;
    return is_worth_guarding(service, request);
}

/* Whether only a member without an agent can take a service, so that no check will be told. */
static bool has_only_silent_takers(const struct moved_service *service)
{
    const struct service_peers peers =
        readiness_peers(service->services->agent, service->kind, service->name);
    return service->kind == SERVICE_INSTANCE && !moved_is_ordered_away(service) &&
           (peers.away || peers.unknown) && !peers.ready && !peers.unready;
}

void move_note_services(struct services *services, const struct move_request *request, bool changes)
{
    const bool forced = move_is_forced(request->call);
    const bool returns = !strcmp(request->kind, MOVE_TAKE_BACK);
    json_int_t stranded = 0;
    for (size_t i = 0; i < json_array_size(request->stranded); i++)
        stranded |= service_fault_bits(json_string_value(json_array_get(request->stranded, i)));
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        json_t *entry, *own = report_part(services->own, REPORT_FITNESS, kind);
        const char *name;
        if (forced)
            json_object_clear(services_of(services, kind));
        json_object_foreach(own, name, entry)
        {
            struct moved_service service = {
                services, kind, name, report_fitness(services->own, kind, name).serves,
                .excused = kind == SERVICE_INSTANCE
                               ? (uint64_t)(stranded | report_down_bits(services->own, name))
                               : 0};
            if (json_object_get(services_of(services, kind), name) ||
                (returns && !moved_is_ordered_away(&service)))
                continue;
            service.guarded = changes && is_guarded(&service, request, stranded);
            const uint64_t old = service.excused | find_old_faults(&service);
            const bool any = !service.guarded || forced || old == FAULTS_WHOLE ||
                             has_only_silent_takers(&service);
            json_object_set_new(services_of(services, kind), name,
                                json_pack("[bbI]", service.served, service.guarded,
                                          any ? (json_int_t)-1 : (json_int_t)old));
        }
    }
}

void move_list_services(struct services *services)
{
    struct services_moves *moves = &services->moves;
    moves->count = 0;
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        json_t *entry;
        const char *name;
        json_object_foreach(services_of(services, kind), name, entry)
        {
            int served = 0, guarded = 0;
            json_int_t excused = 0;
            json_unpack(entry, "[bbI]", &served, &guarded, &excused);
            const struct moved_service service = {
                services, kind,    name,
                served,   guarded, .excused = excused < 0 ? FAULTS_WHOLE : (uint64_t)excused};
            ARRAY_APPEND(moves->services, moves->count, moves->room, service);
        }
    }
}
