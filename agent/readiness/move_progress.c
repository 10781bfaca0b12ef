/*
 * Finds out how far each service of a planned move has come, from the members' readiness reports
 * and from the engines.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/internal.h"
#include "base/string_match.h"

#define RESOURCES "/noria-volume:volumes/resource"

/* The most clauses in "remaining", beside the first of each progress. */
#define REMAINING_MAX 6

/* The value of moved_service.excused that accepts each fault of the new node. */
#define ANY_FAULT (-1)

/* One service of a move. The record has the last three fields. */
struct moved_service {
    const struct services *services;
    enum service_kind kind;
    const char *name;
    int served;  /* This node served before the move. */
    int guarded; /* A failure of the service undoes the move. */
    /* The virtual servers that may be down on the new node, as in service_faults.bits. */
    json_int_t excused;
};

static json_t *services_of(const struct services *services, enum service_kind kind)
{
    return json_object_get(json_object_get(services->moves.record, "services"), service_keys[kind]);
}

static struct moved_service read_service(const struct services *services, enum service_kind kind,
                                         const char *name, json_t *entry)
{
    struct moved_service service = {.services = services, .kind = kind, .name = name};
    json_unpack(entry, "[bbI]", &service.served, &service.guarded, &service.excused);
    return service;
}

/* Return the VRRP instance with which a volume or a bound address moves, or NULL. */
static const char *find_leader(const struct moved_service *service)
{
    const struct agent *agent = service->services->agent;
    if (service->kind == SERVICE_ADDRESS)
        return report_gateway(service->services->own, service->name);
    if (service->kind != SERVICE_VOLUME)
        return NULL;
    return leaf_value(lookup_node(agent->schema, agent->running, RESOURCES, service->name),
                      "vrrp-instance");
}

static bool is_ordered_away(const struct moved_service *service)
{
    const json_t *own = service->services->own;
    const char *leader = find_leader(service);
    return report_state(own, service->kind, service->name).ordered ||
           (leader && report_state(own, SERVICE_INSTANCE, leader).ordered);
}

static enum move_progress ask_engine(const struct moved_service *service, bool returns,
                                     struct text *what)
{
    const struct move_engine *engine = &service->services->moves.engines[service->kind];
    return engine->watch ? engine->watch(engine->arg, service->name, returns, what) : MOVE_ARRIVED;
}

/* Replace `what` by a clause about the service. `member` and `reason` may be empty. */
static void describe(struct text *what, const struct moved_service *service, const char *verb,
                     const char *member, const char *reason)
{
    const size_t length = strlen(reason) - ends_with(reason, ".");
    text_free(what);
    text_printf(what, "%s %s %s%s%s%.*s", service_nouns[service->kind], service->name, verb, member,
                length ? ": " : "", (int)length, reason);
}

/* Judge a member that serves. */
static enum move_progress judge_server(const struct moved_service *service,
                                       const struct reporter *member, struct text *what)
{
    const struct service_state state = report_fitness(member->report, service->kind, service->name);
    const char *outage = json_string_value(
        json_object_get(report_part(member->report, REPORT_OUTAGES, service->kind), service->name));
    const json_int_t down =
        service->kind == SERVICE_INSTANCE ? report_down_bits(member->report, service->name) : 0;
    if (service->excused == ANY_FAULT || (down && !(down & ~service->excused)))
        return MOVE_ARRIVED;
    if (state.readiness == READINESS_NOT) {
        describe(what, service, "fails on ", member->name, state.reason);
        return MOVE_FAILED;
    }
    if (outage) {
        describe(what, service, "fails on ", member->name, outage);
        return MOVE_STUCK;
    }
    if (state.readiness == READINESS_READY)
        return MOVE_ARRIVED;
    describe(what, service, "is not ready yet on ", member->name, state.reason);
    /* The start of a database may take minutes, and has its own timeout. */
    return service->kind >= SERVICE_VOLUME ? MOVE_BUSY : MOVE_SETTLING;
}

/* Return the other member that serves best, and has no order to leave. Return NULL if none does. */
static const struct reporter *find_taker(const struct moved_service *service)
{
    const struct reports *reports = &service->services->reports;
    const struct reporter *taker = NULL;
    enum readiness best = READINESS_UNKNOWN;
    for (size_t i = 1; i < reports->count; i++) {
        const struct service_state state =
            report_state(reports->members[i].report, service->kind, service->name);
        if (state.serves && !state.ordered && state.readiness < best) {
            taker = &reports->members[i];
            best = state.readiness;
        }
    }
    return taker;
}

/* Before the move. */

/* A fault that the present server has already is no reason to undo a move. */
static bool fails_already(const struct moved_service *service)
{
    CLEANUP(text_free) struct text unused = {0};
    const struct reporter *server =
        service->served ? service->services->reports.members : find_taker(service);
    return server && judge_server(service, server, &unused) >= MOVE_STUCK;
}

/* Whether clients would be better off if this node took a failed service back. */
static bool is_worth_guarding(const struct moved_service *service,
                              const struct move_request *request)
{
    CLEANUP(text_free) struct text unused = {0};
    if (!move_sees_takers(service->services, service->kind, service->name))
        return false;
    if (service->served)
        return ask_engine(service, false, &unused) != MOVE_STUCK;
    if (judge_server(service, service->services->reports.members, &unused) == MOVE_FAILED)
        return false;
    if (service->kind != SERVICE_INSTANCE || is_ordered_away(service))
        return same_string(service->name, request->instance) ||
               (!strcmp(request->kind, MOVE_MAINTENANCE) && find_taker(service));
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

void move_note_services(struct services *services, const struct move_request *request, bool changes)
{
    const bool forced = move_is_forced(request->call);
    const bool returns = !strcmp(request->kind, MOVE_TAKE_BACK);
    json_int_t stranded = 0;
    for (size_t i = 0; i < json_array_size(request->stranded); i++)
        stranded |= service_fault_bits(json_string_value(json_array_get(request->stranded, i)));
    const json_int_t excused = stranded | reports_down_bits(&services->reports);
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        json_t *entry, *own = report_part(services->own, REPORT_FITNESS, kind);
        const char *name;
        if (forced)
            json_object_clear(services_of(services, kind));
        json_object_foreach(own, name, entry)
        {
            struct moved_service service = {
                services, kind, name, report_fitness(services->own, kind, name).serves, 0, excused};
            if (json_object_get(services_of(services, kind), name) ||
                (returns && !is_ordered_away(&service)))
                continue;
            service.guarded = changes && is_guarded(&service, request, stranded);
            if (!service.guarded || forced || fails_already(&service))
                service.excused = ANY_FAULT;
            json_object_set_new(
                services_of(services, kind), name,
                json_pack("[bbI]", service.served, service.guarded, service.excused));
        }
    }
}

/* During the move. */

/* Judge a service that has left this node, and that no member reports to serve. */
static enum move_progress judge_vacancy(const struct moved_service *service,
                                        enum move_progress engine, struct text *what)
{
    const struct service_peers peers =
        readiness_peers(service->services->agent, service->kind, service->name);
    const bool has_taker = peers.ready || peers.unready > peers.not_ready;
    /* A node that sends no report serves, or no member has the service. */
    const bool is_foreign =
        peers.unknown ? peers.serving : !(peers.ready + peers.unready + peers.away);
    const bool is_instance = service->kind == SERVICE_INSTANCE;
    describe(what, service, peers.member ? "is not served by " : "is served by no other node",
             peers.member ? peers.member : "", peers.member ? peers.reason : "");
    if (!service->guarded)
        return is_instance && service->served && has_taker && engine == MOVE_AWAITED ? MOVE_SETTLING
                                                                                     : MOVE_ARRIVED;
    if (is_instance && engine != MOVE_ARRIVED)
        return engine;
    if (is_foreign)
        return MOVE_ARRIVED;
    if (is_instance || peers.unknown)
        return MOVE_SETTLING;
    return has_taker || service->excused == ANY_FAULT ? MOVE_AWAITED : MOVE_STUCK;
}

static enum move_progress judge_leaving(const struct moved_service *service, struct text *what)
{
    const enum move_progress engine = ask_engine(service, false, what);
    if (service->kind == SERVICE_VOLUME && engine != MOVE_ARRIVED)
        return service->guarded ? engine : MOVE_BUSY;
    if (report_fitness(service->services->own, service->kind, service->name).serves) {
        const bool is_due = service->kind == SERVICE_INSTANCE || find_leader(service);
        describe(what, service, "has not left", "", "");
        return service->guarded && is_due ? MOVE_AWAITED : MOVE_BUSY;
    }
    const struct reporter *taker = find_taker(service);
    if (!taker)
        return judge_vacancy(service, engine, what);
    const enum move_progress progress = judge_server(service, taker, what);
    return progress == MOVE_ARRIVED && engine == MOVE_DRAINING ? engine : progress;
}

static enum move_progress judge_returning(const struct moved_service *service, struct text *what)
{
    const struct reporter *self = service->services->reports.members;
    const struct service_state own = report_fitness(self->report, service->kind, service->name);
    const struct service_peers peers =
        readiness_peers(service->services->agent, service->kind, service->name);
    const char *leader = find_leader(service);
    if (!service->guarded || own.readiness == READINESS_UNKNOWN)
        return MOVE_ARRIVED;
    if (own.serves) {
        const enum move_progress progress = judge_server(service, self, what);
        return progress >= MOVE_STUCK && !peers.ready ? MOVE_SETTLING : progress;
    }
    if (own.binding == READINESS_NOT_YET || (own.binding == READINESS_NOT && peers.ready)) {
        describe(what, service, "is not ready yet on ", self->name, own.reason);
        return own.binding == READINESS_NOT_YET ? MOVE_BUSY : MOVE_SETTLING;
    }
    const enum move_progress engine = ask_engine(service, true, what);
    if (engine != MOVE_ARRIVED || !leader ||
        !report_fitness(self->report, SERVICE_INSTANCE, leader).serves)
        return engine;
    describe(what, service, "has not followed the VRRP instance ", leader, "");
    return find_taker(service) ? MOVE_AWAITED : MOVE_SETTLING;
}

static void add_clause(struct move_survey *survey, enum move_progress progress, const char *what)
{
    if (progress == MOVE_ARRIVED ||
        (survey->first[progress] && json_array_size(survey->remaining) >= REMAINING_MAX))
        return;
    /* All routes of a director have the same clause. */
    if (same_string(survey->first[progress], what))
        return;
    json_t *clause = json_string(what);
    if (!survey->first[progress])
        survey->first[progress] = clause ? json_string_value(clause) : "a service";
    json_array_append_new(survey->remaining, clause);
}

struct move_survey move_survey(const struct services *services)
{
    const bool returns = move_is(services->moves.record, "kind", MOVE_TAKE_BACK);
    struct move_survey survey = {.remaining = json_array()};
    json_t *entry, *work = json_object_get(services->own, REPORT_REMAINING);
    const char *name;
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        json_object_foreach(services_of(services, kind), name, entry)
        {
            const struct moved_service service = read_service(services, kind, name, entry);
            CLEANUP(text_free) struct text what = {0};
            if (is_ordered_away(&service) == returns)
                continue;
            const enum move_progress progress =
                returns ? judge_returning(&service, &what) : judge_leaving(&service, &what);
            add_clause(&survey, progress, text_string(&what));
        }
    }
    json_object_foreach(work, name, entry)
    {
        if (services->duty.kind == DUTY_MAINTENANCE)
            add_clause(&survey, !strcmp(name, READINESS_REAL_SERVERS) ? MOVE_DRAINING : MOVE_BUSY,
                       json_string_value(entry));
    }
    for (const struct readiness_follower *at = services->followers; returns && at; at = at->next) {
        const char *obstacle = at->find_return_obstacle ? at->find_return_obstacle(at->arg) : NULL;
        if (obstacle && !json_is_true(json_object_get(services->moves.record, "forced")))
            add_clause(&survey, MOVE_BUSY, obstacle);
    }
    return survey;
}

/* After an undo. */

json_t *move_recall_instances(const struct services *services)
{
    struct move_survey survey = {.remaining = json_array()};
    json_t *entry, *recall = json_object_get(services->moves.record, "recall");
    const char *name;
    json_object_foreach(services_of(services, SERVICE_INSTANCE), name, entry)
    {
        const struct moved_service service = read_service(services, SERVICE_INSTANCE, name, entry);
        struct service_state own = report_state(services->own, SERVICE_INSTANCE, name);
        const json_int_t down = report_down_bits(services->own, name);
        CLEANUP(text_free) struct text what = {0};
        if (down && !(down & ~service.excused) && !own.ordered)
            own.readiness = READINESS_READY;
        if (own.serves || own.readiness == READINESS_NOT)
            json_object_del(recall, name);
        if (own.serves || !service.served)
            continue;
        if (own.readiness == READINESS_READY)
            json_object_set_new(recall, name, json_true());
        describe(&what, &service, "has not come back", "", own.reason);
        add_clause(&survey, MOVE_AWAITED, text_string(&what));
    }
    return survey.remaining;
}
