/*
 * Gathers the evidence on each service of a planned move, from the members' readiness reports and
 * from the engines. service_evidence.c decides.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/readiness/internal.h"
#include "agent/readiness/outage.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

/* The most clauses of services in "remaining". */
#define REMAINING_MAX 6

/* How long a member that could serve may be missing, as while its agent restarts. */
#define REJOIN_MS 4000

/* The state of one look at all services. */
struct look {
    struct move_survey *survey;
    int64_t now;
    bool returns, arrived;
    uint64_t spare; /* See readiness_follower.find_spare_servers. */
};

/* Return a copy of a clause, which lives as long as the survey. */
static const char *keep_clause(struct look *look, const char *text)
{
    json_t *clause = json_string(text);
    return json_array_append_new(look->survey->clauses, clause) ? "a service"
                                                                : json_string_value(clause);
}

/* Return a clause about a service. `member` and `reason` may be empty. */
static const char *describe(struct look *look, const struct moved_service *service,
                            const char *verb, const char *member, const char *reason)
{
    const size_t length = strlen(reason) - ends_with(reason, ".");
    AUTO_FREE char *text = xformat("%s %s %s%s%s%.*s", service_nouns[service->kind], service->name,
                                   verb, member, length ? ": " : "", (int)length, reason);
    return keep_clause(look, text);
}

/* All routes of a director have the same clause. */
static void add_remaining(struct look *look, const char *clause)
{
    json_t *remaining = look->survey->remaining;
    const size_t count = json_array_size(remaining);
    if (!same_string(json_string_value(json_array_get(remaining, count - 1)), clause))
        json_array_append_new(remaining, json_string(clause));
}

/* Keep the move open for work that proves nothing, and whose slowness is no failure. */
static struct answer await_work(struct look *look, bool *kind, const char *clause)
{
    if (!*kind || json_array_size(look->survey->remaining) < REMAINING_MAX)
        add_remaining(look, clause);
    *kind = true;
    return (struct answer){0};
}

/* Return the deadline of a wait that has begun when the service entered this phase. */
static int64_t find_deadline(const struct look *look, struct moved_service *service,
                             enum moved_phase phase, int64_t limit)
{
    if (service->last_phase != phase)
        service->since = look->now;
    service->phase = phase;
    return service->since + limit;
}

static struct answer await_idle(const struct look *look, struct moved_service *service,
                                enum answer_state state, const char *reason)
{
    const enum moved_phase phase = state == ANSWER_STOPPED ? PHASE_STOPPED : PHASE_UNKNOWN;
    return (struct answer){state, FAULTS_VACANT,
                           find_deadline(look, service, phase, SERVICE_IDLE_MS), reason};
}

static struct answer ask_engine(struct look *look, const struct moved_service *service)
{
    CLEANUP(text_free) struct text what = {0};
    struct answer answer = moved_ask_engine(service, look->returns, &what);
    if (answer.state != ANSWER_WORKS)
        answer.reason = keep_clause(look, text_string(&what));
    return answer;
}

static int64_t find_start_ms(const struct moved_service *service)
{
    const struct move_engine *engine = &service->services->moves.engines[service->kind];
    return engine->start_ms ? engine->start_ms(engine->arg, service->name) : 0;
}

/* Return the answer of a member that serves. Only a first start gets the time of a start. */
static struct answer ask_server(struct look *look, struct moved_service *service,
                                const struct reporter *member)
{
    struct answer answer =
        report_answer(member->report, service->kind, service->name, service->excused);
    if (answer.state == ANSWER_STARTING && !answer.deadline) {
        const bool starts = !look->arrived || service->kind == SERVICE_VOLUME;
        answer.deadline =
            find_deadline(look, service, PHASE_CHECKED, starts ? find_start_ms(service) : 0);
    }
    const bool waits = answer.state == ANSWER_STARTING && look->now < answer.deadline;
    if (answer.state != ANSWER_WORKS)
        answer.reason = describe(look, service, waits ? "is not ready yet on " : "fails on ",
                                 member->name, answer.reason);
    return answer;
}

/* A service that leaves this node. */

/* Return the answer for a service that has left this node, and that no member reports to serve. */
static struct answer judge_vacancy(struct look *look, struct moved_service *service,
                                   struct answer engine)
{
    const struct services *services = service->services;
    const enum service_kind kind = service->kind;
    const struct service_peers peers = readiness_peers(services->agent, kind, service->name);
    const bool has_taker = peers.ready || peers.unready > peers.not_ready;
    const unsigned sight = outage_merge_sights(&services->reports, kind, service->name);
    const char *leader = moved_find_leader(service);
    const char *vacant =
        describe(look, service, peers.member ? "is not served by " : "is served by no other node",
                 peers.member ? peers.member : "", peers.member ? peers.reason : "");
    if (!service->guarded)
        return kind == SERVICE_INSTANCE && service->served && has_taker &&
                       look->now < engine.deadline
                   ? await_work(look, &look->survey->busy, vacant)
                   : (struct answer){0};
    if (engine.state != ANSWER_WORKS) {
        engine.reason = *engine.reason ? engine.reason : vacant;
        return engine;
    }
    /* A node that sends no report serves, or no member has the service. */
    if (peers.unknown ? peers.serving : !(peers.ready + peers.unready + peers.away))
        return (struct answer){0};
    const char *untold = describe(look, service, "is not confirmed by any member's agent", "", "");
    if (kind == SERVICE_INSTANCE || peers.unknown) {
        struct answer unknown = await_idle(look, service, ANSWER_UNKNOWN, untold);
        unknown.deadline = service->excused == FAULTS_WHOLE && !has_taker ? 0 : unknown.deadline;
        return unknown;
    }
    /* Only its agent knows whether the services of the new node have started. */
    if (peers.away && service_is_stateful(kind) && sight & SIGHT_SERVED) {
        struct answer unknown = await_idle(look, service, ANSWER_UNKNOWN, untold);
        unknown.deadline += find_start_ms(service);
        return unknown;
    }
    if (has_taker || service->excused == FAULTS_WHOLE || (leader && peers.away))
        return await_idle(look, service, ANSWER_STOPPED, vacant);
    return (struct answer){ANSWER_STOPPED, FAULTS_VACANT,
                           find_deadline(look, service, PHASE_NO_TAKER, REJOIN_MS), vacant};
}

static struct answer judge_leaving(struct look *look, struct moved_service *service)
{
    const struct services *services = service->services;
    const struct move_engine *hooks = &services->moves.engines[service->kind];
    struct answer engine = ask_engine(look, service);
    if (service->kind == SERVICE_VOLUME && engine.state != ANSWER_WORKS)
        return service->guarded ? engine : await_work(look, &look->survey->busy, engine.reason);
    if (report_fitness(services->own, service->kind, service->name).serves) {
        const bool is_due = service->kind == SERVICE_INSTANCE || moved_find_leader(service);
        const char *stays = describe(look, service, "has not left", "", "");
        return service->guarded && is_due ? await_idle(look, service, ANSWER_STOPPED, stays)
                                          : await_work(look, &look->survey->busy, stays);
    }
    const struct reporter *taker =
        reports_find_taker(&services->reports, service->kind, service->name);
    if (!taker)
        return judge_vacancy(look, service, engine);
    /* A member's own report of its role is no proof: clients may not reach that member. */
    if (service->kind == SERVICE_INSTANCE && engine.state != ANSWER_WORKS) {
        engine.reason = describe(look, service, "is not heard from ", taker->name, engine.reason);
        /*
         * The operator may know that it is this node which clients cannot reach. Once the taker was
         * heard, it may also be this node that has become deaf, as by work on its firewall.
         */
        if (look->arrived || json_is_true(json_object_get(services->moves.record, "forced")))
            engine.state = ANSWER_UNKNOWN;
        return engine;
    }
    CLEANUP(text_free) struct text traffic = {0};
    if (hooks->drains && hooks->drains(hooks->arg, service->name, &traffic))
        await_work(look, &look->survey->drains, text_string(&traffic));
    return ask_server(look, service, taker);
}

/* A service that returns to this node. */

/* Whether an instance has come back, and has left again because its volume could not follow. */
static bool has_given_way(const struct moved_service *service)
{
    const struct move_engine *engine = &service->services->moves.engines[service->kind];
    return service->guarded && engine->gives_way && engine->gives_way(engine->arg, service->name);
}

static struct answer judge_returning(struct look *look, struct moved_service *service)
{
    const struct reports *reports = &service->services->reports;
    const struct reporter *self = reports->members;
    const struct service_state own = report_fitness(self->report, service->kind, service->name);
    const struct reporter *other = reports_find_taker(reports, service->kind, service->name);
    const char *leader = moved_find_leader(service);
    if (!service->guarded || own.readiness == READINESS_UNKNOWN)
        return (struct answer){0};
    if (own.serves && other && service->kind == SERVICE_INSTANCE)
        return await_work(look, &look->survey->busy,
                          describe(look, service, "has a second master, ", other->name, ""));
    if (own.serves)
        return ask_server(look, service, self);
    const char *unready = describe(look, service, "is not ready yet on ", self->name, own.reason);
    if (own.readiness == READINESS_NOT_YET || own.binding == READINESS_NOT_YET)
        return await_work(look, &look->survey->busy, unready);
    if (own.binding == READINESS_NOT &&
        readiness_peers(service->services->agent, service->kind, service->name).ready)
        return await_idle(look, service, ANSWER_UNKNOWN, unready);
    /* Between two actions of the cluster manager, a resource that moves just seems stopped. */
    const unsigned sight = outage_merge_sights(reports, service->kind, service->name);
    if (service->kind == SERVICE_RESOURCE && own.readiness == READINESS_READY && !other &&
        sight & SIGHT_DOWN)
        return await_idle(look, service, ANSWER_UNKNOWN,
                          describe(look, service, "runs on no node", "", ""));
    const struct answer engine = ask_engine(look, service);
    if (engine.state == ANSWER_UNKNOWN)
        return await_idle(look, service, ANSWER_UNKNOWN, engine.reason);
    if (engine.state != ANSWER_WORKS || !leader ||
        !report_fitness(self->report, SERVICE_INSTANCE, leader).serves)
        return engine;
    return await_idle(look, service, other ? ANSWER_STOPPED : ANSWER_UNKNOWN,
                      describe(look, service, "has not followed the VRRP instance ", leader, ""));
}

/* All services. */

/* Whether an undo would leave a volume on its new primary. A failed check moves no volume. */
static bool would_stay(const struct moved_service *service)
{
    const struct reporter *taker =
        reports_find_taker(&service->services->reports, service->kind, service->name);
    return service->kind == SERVICE_VOLUME && !moved_find_leader(service) && taker &&
           report_fitness(taker->report, service->kind, service->name).readiness != READINESS_NOT;
}

/* Return what this node could not serve if its leaving were undone. */
static uint64_t find_own_prospect(const struct look *look, const struct moved_service *service,
                                  bool is_served)
{
    const struct move_engine *engine = &service->services->moves.engines[service->kind];
    const struct reports *reports = &service->services->reports;
    const enum service_kind kind = service->kind;
    if ((engine->would_fail && engine->would_fail(engine->arg, service->name, is_served)) ||
        would_stay(service))
        return FAULTS_WHOLE;
    if (report_fitness(reports->members->report, kind, service->name).serves)
        return 0;
    return report_prospect(reports->members->report, kind, service->name,
                           reports_share_fault(reports, kind, service->name), look->spare);
}

/* Return what no other member could serve if a take-back were undone. */
static uint64_t find_peers_prospect(const struct moved_service *service)
{
    const struct reports *reports = &service->services->reports;
    const enum service_kind kind = service->kind;
    const bool shared = reports_share_fault(reports, kind, service->name);
    uint64_t best = FAULTS_VACANT;
    for (size_t i = 1; i < reports->count; i++) {
        const json_t *report = reports->members[i].report;
        const struct service_state state = report_state(report, kind, service->name);
        if (!state.ordered && state.readiness != READINESS_UNKNOWN)
            best &= report_prospect(report, kind, service->name, shared, 0);
    }
    return best;
}

static struct service_evidence gather(struct look *look, struct moved_service *service)
{
    struct service_evidence evidence = {
        .before = {.faults = service->guarded ? service->excused : FAULTS_VACANT}};
    service->last_phase = service->phase;
    service->phase = PHASE_NONE;
    if (look->returns && has_given_way(service))
        await_work(look, &look->survey->busy,
                   describe(look, service, "has not come back", "",
                            "this node does not hear the primary, or cannot serve the volume"));
    else if (moved_is_ordered_away(service) != look->returns)
        evidence.now =
            look->returns ? judge_returning(look, service) : judge_leaving(look, service);
    if (!service_evidence_is_open(&evidence))
        return evidence;
    evidence.fallback.faults =
        look->returns ? find_peers_prospect(service)
                      : find_own_prospect(look, service, evidence.now.faults != FAULTS_VACANT);
    /* Such a service is one virtual server. If that is down for all members, it is not served. */
    if ((service->kind == SERVICE_ROUTE || service->kind == SERVICE_ADDRESS) &&
        evidence.fallback.faults &&
        reports_share_fault(&service->services->reports, service->kind, service->name))
        evidence.now.faults = evidence.fallback.faults = service_fault_bits(service->name);
    if (json_array_size(look->survey->remaining) < REMAINING_MAX)
        add_remaining(look, evidence.now.reason);
    return evidence;
}

static void add_engines_work(struct look *look, const struct services *services)
{
    struct move_survey *survey = look->survey;
    json_t *entry, *work = json_object_get(services->own, REPORT_REMAINING);
    const char *name;
    json_object_foreach(work, name, entry)
    {
        if (services->duty.kind == DUTY_MAINTENANCE)
            await_work(look, strcmp(name, READINESS_REAL_SERVERS) ? &survey->busy : &survey->drains,
                       json_string_value(entry));
    }
    if (!look->returns || json_is_true(json_object_get(services->moves.record, "forced")))
        return;
    for (const struct readiness_follower *at = services->followers; at; at = at->next) {
        const char *obstacle = at->find_return_obstacle ? at->find_return_obstacle(at->arg) : NULL;
        if (obstacle)
            await_work(look, &survey->busy, obstacle);
    }
}

struct move_survey move_survey(struct services *services, int64_t now)
{
    struct services_moves *moves = &services->moves;
    struct move_survey survey = {.evidence = xcalloc(moves->count, sizeof(*survey.evidence)),
                                 .remaining = json_array(),
                                 .clauses = json_array()};
    struct look look = {&survey, now, move_is(moves->record, "kind", MOVE_TAKE_BACK),
                        json_object_get(moves->record, "arrived"),
                        services_find_spare_servers(services)};
    bool starts = false;
    for (size_t i = 0; i < moves->count; i++) {
        const struct answer *answer = &survey.evidence[i].now;
        survey.evidence[i] = gather(&look, &moves->services[i]);
        starts |= answer->state == ANSWER_STARTING && now < answer->deadline;
    }
    add_engines_work(&look, services);
    /* One service may wait for another that still stops or starts. */
    for (size_t i = 0; (starts || survey.busy) && i < moves->count; i++)
        if (moves->services[i].phase == PHASE_STOPPED)
            moves->services[i].since = now;
    return survey;
}

void move_survey_free(struct move_survey *survey)
{
    free(survey->evidence);
    json_decref(survey->remaining);
    json_decref(survey->clauses);
}

/* After an undo. */

struct move_survey move_recall_instances(const struct services *services)
{
    struct move_survey survey = {.remaining = json_array(), .clauses = json_array()};
    struct look look = {.survey = &survey};
    json_t *recall = json_object_get(services->moves.record, "recall");
    for (size_t i = 0; i < services->moves.count; i++) {
        const struct moved_service *service = &services->moves.services[i];
        const char *name = service->name;
        if (service->kind != SERVICE_INSTANCE)
            continue;
        struct service_state own = report_state(services->own, SERVICE_INSTANCE, name);
        const uint64_t down = (uint64_t)report_down_bits(services->own, name);
        if (down && !(down & ~service->excused) && !own.ordered)
            own.readiness = READINESS_READY;
        /* A new master that is cut off hears no advertisement, and would keep its volumes. */
        const bool is_back =
            own.serves && !reports_find_taker(&services->reports, SERVICE_INSTANCE, name);
        if (is_back || own.readiness == READINESS_NOT)
            json_object_del(recall, name);
        if (is_back || !service->served)
            continue;
        if (own.readiness == READINESS_READY ||
            (own.readiness == READINESS_NOT_YET && own.binding == READINESS_READY))
            json_object_set_new(recall, name, json_true());
        await_work(&look, &survey.busy,
                   describe(&look, service, "has not come back", "", own.reason));
    }
    return survey;
}
