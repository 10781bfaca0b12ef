#include "agent/readiness/move_progress.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/readiness/outage.h"
#include "base/string_match.h"

/* The most clauses of services in "remaining". */
#define REMAINING_MAX 6

/* How long a member that could serve may be missing, as while its agent restarts. */
#define REJOIN_MS 4000

/* The state of one look at all services. */
struct look {
    const struct move_facts *facts;
    const struct reports *reports;
    const struct report *own;
    struct move_progress *progress;
    bool busy;     /* An engine still works on the move, within time limits of its own. */
    bool has_jobs; /* Jobs may still run. No service waits for them. */
    /* The following fields are about the service that is being judged. */
    struct moved_service *service;
    enum moved_phase last_phase;
    bool is_awaited; /* await_work() was called for it. */
};

/* Clauses and deadlines. */

/* Return a clause about the service. `member` and `reason` may be empty. */
static const char *describe(struct look *look, const char *verb, const char *member,
                            const char *reason)
{
    const size_t length = strlen(reason) - ends_with(reason, ".");
    return pool_keep(&look->progress->pool,
                     xformat("%s %s %s%s%s%.*s", service_nouns[look->service->kind],
                             look->service->name, verb, member, length ? ": " : "", (int)length,
                             reason));
}

/* All routes of a director have the same clause. */
static void add_remaining(struct move_progress *progress, const char *clause)
{
    const size_t count = progress->remaining_count;
    if (!count || strcmp(progress->remaining[count - 1], clause) != 0)
        ARRAY_APPEND(progress->remaining, progress->remaining_count, progress->remaining_room,
                     clause);
}

/* Keep the move open for work that proves nothing, and whose slowness is no failure. */
static struct answer await_work(struct look *look, bool *kind, const char *clause)
{
    if (!*kind || look->progress->remaining_count < REMAINING_MAX)
        add_remaining(look->progress, clause);
    *kind = look->is_awaited = true;
    return (struct answer){0};
}

/* Return the deadline of a wait that has begun when the service entered this phase. */
static int64_t find_deadline(struct look *look, enum moved_phase phase, int64_t limit)
{
    struct moved_clock *clock = &look->service->clock;
    if (look->last_phase != phase)
        clock->since = look->facts->now;
    clock->phase = phase;
    return clock->since + limit;
}

static struct answer await_idle(struct look *look, enum answer_state state, const char *reason)
{
    const enum moved_phase phase = state == ANSWER_STOPPED ? PHASE_STOPPED : PHASE_UNKNOWN;
    return (struct answer){state, VACANT_SERVICE, find_deadline(look, phase, SERVICE_IDLE_MS),
                           reason};
}

/* The member that serves. */

static const struct reported_service *find_on(const struct look *look, const struct report *report)
{
    return report_service(report, look->service->kind, look->service->name);
}

static const struct reporter *find_taker(const struct look *look)
{
    return reports_find_taker(look->reports, look->service->kind, look->service->name);
}

static unsigned find_sight(const struct look *look)
{
    return outage_merge_sights(look->reports, look->service->kind, look->service->name);
}

static struct service_peers count_peers(const struct look *look)
{
    return reports_count_peers(look->reports, look->service->kind, look->service->name);
}

/*
 * Return what the report of a member that serves says. ANSWER_STARTING with the deadline 0 is for a
 * check of something on that member itself, which the service's start may still cure.
 */
static struct answer read_answer(const struct look *look, const struct report *report)
{
    const struct reported_service *there = find_on(look, report);
    const struct faults excused = look->service->excused;
    const bool is_instance = look->service->kind == SERVICE_INSTANCE;
    const bool has_failed = faults_exceed(there->faults, excused);
    if (there->state.readiness == READINESS_NOT && has_failed) {
        const bool is_local = there->faults.extent == FAULTS_SOME
                                  ? !faults_exceed(there->remote, excused)
                                  : there->state.binding != READINESS_NOT;
        return (struct answer){is_instance && is_local ? ANSWER_STARTING : ANSWER_FAILED,
                               there->faults, 0, there->state.reason};
    }
    if (there->state.readiness == READINESS_NOT_YET)
        return (struct answer){ANSWER_STARTING, WHOLE_SERVICE, ENGINE_DECIDES, there->state.reason};
    if (is_instance && there->unready.count &&
        (there->unready.beside || faults_exceed(there->unready.servers, excused)))
        return (struct answer){ANSWER_STARTING, WHOLE_SERVICE, ENGINE_DECIDES,
                               "It has no result of all checks yet."};
    if (there->start && faults_exceed(there->starting, excused))
        return (struct answer){ANSWER_STARTING,
                               faults_join(&look->progress->pool, there->faults, there->starting),
                               0, there->start};
    if (!has_failed)
        return (struct answer){.state = ANSWER_WORKS};
    return (struct answer){ANSWER_FAILED, there->faults, 0, there->outage ? there->outage : ""};
}

/* The report's reason is about its first fault, which may be an excused one. */
static const char *explain(const struct look *look, const struct report *report, const char *reason)
{
    const struct faults down = find_on(look, report)->down.servers,
                        excused = look->service->excused;
    for (size_t i = 0; down.count > 1 && excused.count && i < down.count; i++)
        if (!faults_have(excused, down.names[i]))
            return pool_keep(
                &look->progress->pool,
                xformat("virtual-server %s is down: see 'noria servers' there", down.names[i]));
    return reason;
}

static bool is_led_volume(const struct look *look, const struct moved_service *other)
{
    return look->service->kind == SERVICE_INSTANCE && other->kind == SERVICE_VOLUME &&
           same_string(other->engine.leader, look->service->name);
}

static bool leads_volume(const struct look *look)
{
    for (size_t i = 0; i < look->facts->count; i++)
        if (is_led_volume(look, &look->facts->services[i]))
            return true;
    return false;
}

/* A unit's start may end long before it listens, and only the instance's check may tell that. */
static int64_t find_volumes_start_ms(const struct look *look)
{
    int64_t longest = SERVICE_IDLE_MS;
    for (size_t i = 0; i < look->facts->count; i++)
        if (is_led_volume(look, &look->facts->services[i]))
            longest = MAX(longest, look->facts->services[i].engine.start_ms);
    return longest;
}

/* Return the answer of a member that serves. Only a first start gets the time of a start. */
static struct answer ask_server(struct look *look, const struct reporter *member)
{
    const struct moved_service *service = look->service;
    struct answer answer = read_answer(look, member->report);
    const bool is_checked = answer.state == ANSWER_STARTING && !answer.deadline;
    const bool is_first = !look->facts->arrived || service->kind == SERVICE_VOLUME;
    /* The volume tells whether it starts or has failed, so its instance only waits for it. */
    if (is_first &&
        (is_checked ? !service->engine.start_ms
                    : answer.state == ANSWER_FAILED &&
                          find_on(look, member->report)->state.readiness != READINESS_NOT) &&
        leads_volume(look)) {
        answer.state = ANSWER_STOPPED;
        answer.deadline = find_deadline(look, PHASE_STOPPED,
                                        is_checked ? find_volumes_start_ms(look) : SERVICE_IDLE_MS);
    } else if (is_checked) {
        answer.deadline =
            find_deadline(look, PHASE_CHECKED, is_first ? service->engine.start_ms : 0);
    }
    if (answer.state != ANSWER_WORKS)
        answer.reason = describe(
            look, look->facts->now < answer.deadline ? "is not ready yet on " : "fails on ",
            member->name, explain(look, member->report, answer.reason));
    return answer;
}

/* A service that leaves this node. */

bool move_sees_takers(const struct reports *reports, enum service_kind kind, const char *name)
{
    if (kind != SERVICE_RESOURCE)
        return true;
    if (report_service(reports->members->report, kind, name)->sight & SIGHT_OUTSIDE)
        return false;
    for (size_t i = 1; i < reports->count; i++)
        if (!report_tells(reports->members[i].report, kind, name))
            return false;
    /* No other member lists a new resource until its agent has read the cluster's state. */
    const struct service_peers peers = reports_count_peers(reports, kind, name);
    return !peers.away && (peers.ready || peers.unready);
}

bool move_may_stop(const struct reports *reports, enum service_kind kind, const char *name)
{
    for (size_t i = 0; kind == SERVICE_RESOURCE && i < reports->count; i++)
        if (report_service(reports->members[i].report, kind, name)->losses.count)
            return true;
    return false;
}

/* Return the answer for a service that has left this node, and that no member reports to serve. */
static struct answer judge_vacancy(struct look *look)
{
    const struct moved_service *service = look->service;
    const enum service_kind kind = service->kind;
    const struct service_peers peers = count_peers(look);
    const bool has_taker = peers.ready || peers.unready > peers.not_ready;
    const bool was_dead = service->excused.extent == FAULTS_WHOLE;
    struct answer way = service->engine.way;
    const char *vacant =
        describe(look, peers.member ? "is not served by " : "is served by no other node",
                 peers.member ? peers.member : "", peers.member ? peers.reason : "");
    if (!service->guarded)
        return kind == SERVICE_INSTANCE && service->served && has_taker &&
                       look->facts->now < way.deadline
                   ? await_work(look, &look->busy, vacant)
                   : (struct answer){0};
    if (way.state != ANSWER_WORKS) {
        way.reason = *way.reason ? way.reason : vacant;
        return way;
    }
    /* The cluster manager also sees the nodes that do not report, and may prefer one of them. */
    const bool runs = kind == SERVICE_RESOURCE && find_on(look, look->own)->sight & SIGHT_SERVED;
    if (!move_sees_takers(look->reports, kind, service->name) || (runs && !peers.serving))
        return runs ? (struct answer){0} : await_idle(look, ANSWER_STOPPED, vacant);
    if (!(peers.ready + peers.unready + peers.away +
          peers.unknown)) /* No member has the service. */
        return (struct answer){0};
    const char *untold = describe(look, "is not confirmed by any member's agent", "", "");
    if (kind == SERVICE_INSTANCE || peers.unknown) {
        struct answer unknown = await_idle(look, ANSWER_UNKNOWN, untold);
        unknown.deadline = was_dead && !has_taker ? 0 : unknown.deadline;
        return unknown;
    }
    /* Only its agent knows whether the services of the new node have started. */
    if (peers.away && service_is_stateful(kind) && find_sight(look) & SIGHT_SERVED) {
        struct answer unknown = await_idle(look, ANSWER_UNKNOWN, untold);
        unknown.deadline += service->engine.start_ms;
        return unknown;
    }
    if (has_taker || was_dead || (service->engine.leader && peers.away))
        return await_idle(look, ANSWER_STOPPED, vacant);
    return (struct answer){ANSWER_STOPPED, VACANT_SERVICE,
                           find_deadline(look, PHASE_NO_TAKER, REJOIN_MS), vacant};
}

static struct answer judge_leaving(struct look *look)
{
    const struct moved_service *service = look->service;
    const struct move_facts *facts = look->facts;
    struct answer way = service->engine.way;
    if (service->kind == SERVICE_VOLUME && way.state != ANSWER_WORKS)
        return service->guarded ? way : await_work(look, &look->busy, way.reason);
    if (find_on(look, look->own)->state.serves) {
        const bool is_due = service->kind == SERVICE_INSTANCE || service->engine.leader;
        const char *stays = describe(look, "has not left", "", "");
        return service->guarded && is_due ? await_idle(look, ANSWER_STOPPED, stays)
                                          : await_work(look, &look->busy, stays);
    }
    const struct reporter *taker = find_taker(look);
    if (!taker)
        return judge_vacancy(look);
    /* A member's own report of its role is no proof: clients may not reach that member. */
    if (service->kind == SERVICE_INSTANCE && way.state != ANSWER_WORKS) {
        way.reason = describe(look, "is not heard from ", taker->name, way.reason);
        /*
         * The operator may know that it is this node which clients cannot reach. This node may also
         * be the deaf one after a boot, or after it has heard the taker, unless the engine rules
         * that out.
         */
        if (facts->forced || facts->rebooted || (facts->arrived && way.state != ANSWER_FAILED))
            way.state = ANSWER_UNKNOWN;
        return way;
    }
    /* Only this node's own view of the cluster tells whether a resource was restarted. */
    if (service->kind == SERVICE_RESOURCE && find_on(look, look->own)->sight & SIGHT_DOWN)
        return await_idle(look, ANSWER_UNKNOWN,
                          describe(look, "is not seen yet on ", taker->name, ""));
    if (service->engine.traffic)
        await_work(look, &look->progress->drains, service->engine.traffic);
    return ask_server(look, taker);
}

/* A service that returns to this node. */

/* An interrupted move may have left a service on its way to another member. */
static struct answer judge_interrupted(struct look *look, const struct reporter *other)
{
    if (look->service->engine.is_recalled || !other)
        return await_idle(look, ANSWER_UNKNOWN, describe(look, "has not come back", "", ""));
    const struct answer there = ask_server(look, other);
    return look->facts->now < there.deadline ? await_work(look, &look->busy, there.reason)
                                             : (struct answer){0};
}

static struct answer judge_returning(struct look *look)
{
    const struct moved_service *service = look->service;
    const struct reporter *self = look->reports->members, *other = find_taker(look);
    const struct service_state own = find_on(look, look->own)->state;
    const struct answer way = service->engine.way;
    const char *leader = service->engine.leader;
    if (!service->guarded || own.readiness == READINESS_UNKNOWN)
        return (struct answer){0};
    if (own.serves && other && service->kind == SERVICE_INSTANCE)
        return await_work(look, &look->busy,
                          describe(look, "has a second master, ", other->name, ""));
    /* A cluster manager is also busy after a failed start, which must not hold the undo up. */
    const bool cluster_works = way.state == ANSWER_STARTING && service->kind == SERVICE_RESOURCE;
    if (cluster_works)
        await_work(look, &look->busy, way.reason);
    else if (way.state == ANSWER_STARTING)
        return way;
    if (own.serves)
        return ask_server(look, self);
    if (cluster_works)
        return (struct answer){0};
    if (way.state == ANSWER_FAILED)
        return way;
    const char *unready = describe(look, "is not ready yet on ", self->name, own.reason);
    if (own.readiness == READINESS_NOT_YET || own.binding == READINESS_NOT_YET)
        return await_work(look, &look->busy, unready);
    if (own.binding == READINESS_NOT && count_peers(look).ready)
        return await_idle(look, ANSWER_UNKNOWN, unready);
    /* Between two actions of the cluster manager, a resource that moves just seems stopped. */
    if (service->kind == SERVICE_RESOURCE && own.readiness == READINESS_READY && !other &&
        find_sight(look) & SIGHT_DOWN)
        return await_idle(look, ANSWER_UNKNOWN, describe(look, "runs on no node", "", ""));
    if (way.state == ANSWER_UNKNOWN)
        return await_idle(look, ANSWER_UNKNOWN, way.reason);
    if (leader && report_fitness(look->own, SERVICE_INSTANCE, leader).serves)
        return await_idle(look, other ? ANSWER_STOPPED : ANSWER_UNKNOWN,
                          describe(look, "has not followed the VRRP instance ", leader, ""));
    return look->facts->undoes && service->served ? judge_interrupted(look, other) : way;
}

/* What an undo would bring. */

struct faults move_find_prospect(struct pool *pool, const struct reported_service *service,
                                 enum service_kind kind, bool shared, struct faults spare)
{
    if ((shared ? service->state.readiness : service->state.binding) != READINESS_NOT)
        return (struct faults){0};
    if (kind == SERVICE_ROUTE || kind == SERVICE_ADDRESS)
        return faults_have(spare, service->name) ? (struct faults){0} : WHOLE_SERVICE;
    if (kind != SERVICE_INSTANCE || !service->down.count || service->down.beside & BESIDE_BINDING)
        return WHOLE_SERVICE;
    return faults_without(pool, service->down.servers, spare);
}

static bool is_fault_shared(const struct look *look)
{
    return reports_share_fault(look->reports, look->service->kind, look->service->name);
}

/* Return what this node could not serve if its leaving were undone. */
static struct faults find_own_prospect(const struct look *look, bool is_served)
{
    const struct moved_service *service = look->service;
    const struct reported_service *own = find_on(look, look->own);
    if (is_served ? service->engine.fails_beside_master : service->engine.fails_alone)
        return WHOLE_SERVICE;
    if (own->state.serves)
        return (struct faults){0};
    return move_find_prospect(&look->progress->pool, own, service->kind, is_fault_shared(look),
                              look->facts->spare);
}

/* Return what the best other member could not serve if a take-back were undone. */
static struct faults find_peers_prospect(const struct look *look)
{
    const struct moved_service *service = look->service;
    struct faults best = VACANT_SERVICE;
    for (size_t i = 1; i < look->reports->count; i++) {
        const struct report *report = look->reports->members[i].report;
        const struct service_state state = report_state(report, service->kind, service->name);
        if (state.ordered || state.readiness == READINESS_UNKNOWN)
            continue;
        const struct faults prospect =
            move_find_prospect(&look->progress->pool, find_on(look, report), service->kind,
                               is_fault_shared(look), (struct faults){0});
        best = faults_exceed(best, prospect) ? prospect : best;
    }
    return best;
}

/*
 * A fault of both members may end on the old one first. The new one then gets an election's time.
 * Before the move has arrived, the old member's own faults may come from the move itself.
 */
static void await_recovery(struct look *look, struct service_evidence *evidence)
{
    const struct engine_facts *engine = &look->service->engine;
    struct moved_clock *clock = &look->service->clock;
    const bool helps = service_evidence_would_help(evidence);
    if (helps && clock->is_shared) {
        clock->shared_until = look->facts->now;
        look->progress->rechecks = true;
    }
    clock->is_shared = !helps && (look->facts->arrived || engine->fails_alone);
    if (!helps || !clock->shared_until || evidence->now.state == ANSWER_UNKNOWN)
        return;
    evidence->now.deadline = MAX(evidence->now.deadline, clock->shared_until + engine->election_ms);
    if (evidence->now.state == ANSWER_FAILED)
        evidence->now.state = ANSWER_STOPPED;
}

/* All services. */

bool moved_is_ordered_away(const struct report *report, const struct moved_service *service)
{
    const char *leader = service->engine.leader;
    return report_state(report, service->kind, service->name).ordered ||
           (leader && report_state(report, SERVICE_INSTANCE, leader).ordered);
}

static struct service_evidence gather(struct look *look)
{
    struct moved_service *service = look->service;
    const bool returns = look->facts->returns;
    struct service_evidence evidence = {
        .before = {.faults = service->guarded ? service->excused : VACANT_SERVICE}};
    look->last_phase = service->clock.phase;
    look->is_awaited = false;
    service->clock.phase = PHASE_NONE;
    /* The instance has come back, and has left again because its volume could not follow. */
    if (returns && service->guarded && service->engine.gives_way)
        await_work(look, &look->busy,
                   describe(look, "has not come back", "",
                            "this node does not hear the primary, or cannot serve the volume"));
    else if (moved_is_ordered_away(look->own, service) != returns)
        evidence.now = returns ? judge_returning(look) : judge_leaving(look);
    if (!service_evidence_is_open(&evidence)) {
        service->clock.is_shared = false;
        return evidence;
    }
    evidence.fallback.faults =
        returns ? find_peers_prospect(look)
                : find_own_prospect(look, evidence.now.faults.extent != FAULTS_VACANT);
    /* Such a service is one virtual server. If that is down for all members, it is not served. */
    if ((service->kind == SERVICE_ROUTE || service->kind == SERVICE_ADDRESS) &&
        faults_any(evidence.fallback.faults) && is_fault_shared(look))
        evidence.now.faults = evidence.fallback.faults =
            (struct faults){.names = &service->name, .count = 1};
    await_recovery(look, &evidence);
    if (evidence.now.reason && look->progress->remaining_count < REMAINING_MAX)
        add_remaining(look->progress, evidence.now.reason);
    return evidence;
}

/* What the reports say of a service's clients. */
enum clients {
    CLIENTS_UNKNOWN, /* Or there are none, since an operator has stopped the service. */
    CLIENTS_SERVED,
    CLIENTS_PARTLY_SERVED, /* A new fault has ended a part of the service. */
    CLIENTS_UNSERVED,
    CLIENTS_UNANSWERED, /* No service of a volume passes its check. */
};

static enum clients judge_server(const struct look *look, const struct reported_service *there)
{
    if (service_is_stateful(look->service->kind) && there->state.readiness == READINESS_NOT_YET)
        return CLIENTS_UNSERVED;
    const size_t mute = faults_join(&look->progress->pool, there->faults, there->starting).count;
    if (mute && mute == look->service->engine.service_count)
        return CLIENTS_UNANSWERED;
    const struct faults excused = look->service->excused;
    /* A tracked program may serve on the address, although all virtual servers are down. */
    const bool is_whole = there->faults.extent != FAULTS_SOME ||
                          (there->state.readiness == READINESS_NOT && there->down.others &&
                           !look->service->engine.tracks_program);
    /* An earlier fault that is not critical, such as a script with a weight, proves no outage. */
    if (is_whole && ((there->outage && !there->is_sorry) || faults_exceed(there->faults, excused)))
        return CLIENTS_UNSERVED;
    return faults_exceed(there->faults, excused) || faults_exceed(there->starting, excused)
               ? CLIENTS_PARTLY_SERVED
               : CLIENTS_SERVED;
}

static enum clients judge_clients(const struct look *look)
{
    enum clients best = CLIENTS_UNKNOWN;
    for (size_t i = 0; i < look->reports->count; i++) {
        const struct reported_service *there = find_on(look, look->reports->members[i].report);
        if (there->state.serves)
            best = best ? MIN(best, judge_server(look, there)) : judge_server(look, there);
    }
    if (best)
        return best;
    const struct service_peers peers = count_peers(look);
    if (peers.away || peers.unknown)
        return CLIENTS_UNKNOWN;
    if (service_is_stateful(look->service->kind))
        return find_sight(look) & SIGHT_DOWN ? CLIENTS_UNSERVED : CLIENTS_UNKNOWN;
    /* Outside a group, no other master sends a report. */
    const struct reported_service *own = find_on(look, look->own);
    const bool may_be_served = !peers.present && own->sight & SIGHT_SERVED;
    return own->state.readiness == READINESS_UNKNOWN || may_be_served ? CLIENTS_UNKNOWN
                                                                      : CLIENTS_UNSERVED;
}

static void add_engines_work(struct look *look)
{
    const struct labels work = look->own->remaining;
    for (size_t i = 0; look->own->duty == DUTY_MAINTENANCE && i < work.count; i++) {
        const char *engine = work.list[i].name;
        if (look->facts->forced && !strcmp(engine, READINESS_DOUBT))
            continue;
        bool *flag = &look->busy;
        if (!strcmp(engine, READINESS_REAL_SERVERS))
            flag = &look->progress->drains;
        else if (!strcmp(engine, READINESS_JOBS) || !strcmp(engine, READINESS_DOUBT))
            flag = &look->has_jobs;
        await_work(look, flag, work.list[i].text);
    }
    if (look->facts->returns && !look->facts->forced && look->facts->obstacle)
        await_work(look, &look->busy, look->facts->obstacle);
}

static void decide(const struct look *look, const struct service_evidence *evidence)
{
    const struct move_facts *facts = look->facts;
    struct move_progress *progress = look->progress;
    const struct decision decision = service_evidence_decide(evidence, facts->count, facts->now);
    const bool has_work = look->busy || look->has_jobs;
    progress->step = decision.step == DECISION_DONE && has_work ? DECISION_WAIT : decision.step;
    if (progress->step == DECISION_GO_BACK) {
        progress->reason = decision.cause->reason;
        progress->is_vacant = decision.cause->faults.extent == FAULTS_VACANT;
    }
    if (progress->step != DECISION_WAIT)
        return;
    progress->waited = facts->waited ? facts->waited : facts->now;
    if (facts->returns && facts->now - progress->waited >= MOVE_RETURN_MS)
        progress->step = DECISION_DONE;
}

/* What one look has found of all services together. */
struct totals {
    bool starts;   /* Some service starts or stops. */
    bool may_come; /* Some service is within its time. */
    bool has_lost; /* The move awaits a service that fails its clients. */
    bool any_served, any_unserved, any_unanswered;
    bool any_answers; /* Some service serves that cannot be the mere carrier of a volume. */
};

static void add_to_totals(const struct look *look, const struct service_evidence *evidence,
                          struct totals *totals)
{
    const bool is_open = service_evidence_is_open(evidence);
    const bool is_in_time = look->facts->now < evidence->now.deadline;
    const enum clients clients = judge_clients(look);
    totals->starts |= evidence->now.state == ANSWER_STARTING && is_in_time;
    totals->may_come |= is_open ? is_in_time : look->is_awaited;
    totals->has_lost |= clients >= CLIENTS_PARTLY_SERVED && (is_open || look->is_awaited) &&
                        look->service->excused.extent == FAULTS_SOME;
    const bool is_served = clients == CLIENTS_SERVED || clients == CLIENTS_PARTLY_SERVED;
    totals->any_served |= is_served;
    if (!totals->any_answers)
        totals->any_answers =
            is_served && look->service->kind != SERVICE_RESOURCE && !leads_volume(look);
    totals->any_unserved |= clients == CLIENTS_UNSERVED;
    totals->any_unanswered |= clients == CLIENTS_UNANSWERED;
}

struct move_progress move_progress_step(const struct move_facts *facts)
{
    struct move_progress progress = {0};
    struct look look = {facts, facts->reports, facts->reports->members->report,
                        .progress = &progress};
    struct totals totals = {.any_served = facts->serves_in_place};
    AUTO_FREE struct service_evidence *evidence = xcalloc(facts->count, sizeof(*evidence));
    for (size_t i = 0; i < facts->count; i++) {
        look.service = &facts->services[i];
        evidence[i] = gather(&look);
        add_to_totals(&look, &evidence[i], &totals);
        progress.is_under_way |= look.service->engine.way.state == ANSWER_STARTING;
    }
    add_engines_work(&look);
    /* One service may wait for another that still stops or starts. */
    for (size_t i = 0; (totals.starts || look.busy) && i < facts->count; i++)
        if (facts->services[i].clock.phase == PHASE_STOPPED)
            facts->services[i].clock.since = facts->now;
    decide(&look, evidence);
    /* A service that was down before counts only if nothing else serves. */
    if (!facts->forced && (totals.has_lost || (totals.any_unserved && !totals.any_served) ||
                           (totals.any_unanswered && !totals.any_answers)))
        progress.outage =
            progress.step == DECISION_GO_BACK || (progress.step == DECISION_WAIT && totals.may_come)
                ? MOVE_UNSERVED_FOR_NOW
                : MOVE_UNSERVED;
    progress.is_under_way |= progress.outage == MOVE_UNSERVED_FOR_NOW;
    return progress;
}

void move_progress_clear(struct move_progress *progress)
{
    free((void *)progress->remaining);
    pool_clear(&progress->pool);
}
