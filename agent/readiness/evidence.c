#include "agent/readiness/evidence.h"

#include <string.h>

#include "agent/event/cover.h"
#include "agent/event/findings.h"
#include "agent/event/published.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/judge.h"
#include "agent/readiness/outage.h"
#include "agent/transaction/confirmed.h"
#include "base/milliseconds.h"

/* More fields of the report: the request or the harm, the engines' findings, and the trial. */
#define WATCH "watch"
#define OF_ENGINES "engine-evidence"
#define UNCONFIRMED "unconfirmed"

#define LOOK_MS 100

/* Each member's findings. */

void evidence_add(json_t *findings, enum evidence_weight weight, const char *resource,
                  const char *cause, const char *text)
{
    AUTO_FREE char *object = xformat("%.*s", (int)strcspn(resource, "]") + 1, resource);
    AUTO_FREE char *key = xformat("%s %s", object, cause);
    const json_t *known = json_array_get(json_object_get(findings, key), 0);
    if (!known || json_integer_value(known) < weight)
        json_object_set_new(findings, key, json_pack("[iss]", (int)weight, object, text));
}

/* A copy of a volume is not ready while it fills a new disk, which harms no client. */
static bool concerns_clients(const struct condition *condition)
{
    return condition_is_critical(condition) ||
           (condition->readiness != READINESS_READY &&
            !resource_is_within(condition->resource, "/noria-volume:volumes"));
}

/* The group's own conditions only sum up those of the members, also for new services. */
static void add_judgement(json_t *findings, const struct judgement *judgement, int64_t now)
{
    for (size_t i = 0; judgement->table != &readiness_conditions && i < judgement->count; i++) {
        const struct condition *condition = &judgement->conditions[i];
        const struct condition_kind *kind = condition->kind;
        enum evidence_weight weight = EVIDENCE_FAULT;
        if (kind->nature == CONDITION_ORDERED || !concerns_clients(condition) ||
            resource_is_within(condition->resource, READINESS_TOP))
            continue;
        if (kind->nature != CONDITION_FAULT ||
            (kind->wait != WAIT_AS_IT_IS && now < condition_due(condition)))
            weight = EVIDENCE_PENDING;
        else if (condition->advisory && !condition_is_critical(condition))
            weight = EVIDENCE_ADVISORY;
        evidence_add(findings, weight, condition->resource, kind->name, condition->text);
    }
}

json_t *evidence_of_conditions(const struct findings *findings)
{
    json_t *found = json_object();
    for (size_t i = 0; i < findings->published_count; i++)
        add_judgement(found, &findings->published[i]->judgement, findings->now);
    for (size_t i = 0; i < findings->agent->backend_count; i++)
        add_judgement(found, &findings->asked[i], INT64_MAX);
    return found;
}

static const json_t *find_watch(const struct reports *reports)
{
    const json_t *watch = NULL;
    for (size_t i = 0; i < reports->count && !watch; i++)
        watch = json_object_get(reports->members[i].report, WATCH);
    return watch;
}

bool evidence_is_wanted(const struct agent *agent)
{
    struct services *services = agent->services;
    if (!services)
        return false;
    uv_mutex_lock(&services->lock);
    const bool wanted = find_watch(&services->reports);
    uv_mutex_unlock(&services->lock);
    return wanted;
}

void evidence_note_harm(const struct services *services)
{
    confirmed_note_harm(services->agent->confirmed,
                        json_string_value(find_watch(&services->reports)));
}

void evidence_review(struct services *services)
{
    json_t *found = find_watch(&services->reports) ? json_object() : NULL;
    const bool on_trial = found && confirmed_is_pending(services->agent->confirmed);
    for (const struct readiness_follower *at = services->followers; found && at; at = at->next)
        if (at->add_evidence)
            at->add_evidence(at->arg, found);
    if (found) {
        services_wake_at(services, milliseconds_now() + LOOK_MS);
        readiness_review(services->agent);
    }
    confirmed_set_watched(services->agent->confirmed, on_trial);
    services_put(services, services->own, OF_ENGINES, found);
    services_put(services, services->own, UNCONFIRMED, on_trial ? json_true() : NULL);
}

/* The sum of all members. */

/* A call from a commit's thread to the core thread. */
struct visit {
    struct services *services;
    json_t *watch; /* The new value of WATCH. */
    bool asks;
    json_t *evidence; /* The result. */
    uv_sem_t done;
};

static void count_servers(void *arg, enum service_kind kind, const char *name)
{
    const struct visit *visit = arg;
    const struct services *services = visit->services;
    unsigned count = report_fitness(services->own, kind, name).serves +
                     reports_count_peers(&services->reports, kind, name).serving;
    /* These engines also see the nodes that are no members. */
    if (kind >= SERVICE_VOLUME || (kind == SERVICE_INSTANCE && services->reports.count == 1)) {
        const unsigned sight = outage_merge_sights(&services->reports, kind, name);
        if (sight & SIGHT_IDLE)
            return;
        count = sight & SIGHT_SERVED;
    }
    json_object_set_new(
        json_object_get(json_object_get(visit->evidence, "services"), service_keys[kind]), name,
        json_integer(count));
}

static void sum_up(struct visit *visit)
{
    const struct services *services = visit->services;
    const struct reports *reports = &services->reports;
    json_t *members = json_object(), *sight;
    const char *name;
    bool unconfirmed = false;
    for (size_t i = 0; i < reports->count; i++) {
        const json_t *report = reports->members[i].report;
        unconfirmed |= i && json_object_get(report, UNCONFIRMED);
        if (report_duty(report) == DUTY_MAINTENANCE)
            continue;
        json_auto_t *found = json_object();
        json_object_update(found, json_object_get(report, REPORT_EVIDENCE));
        json_object_update(found, json_object_get(report, OF_ENGINES));
        json_object_set_new(members, reports->members[i].name, json_deep_copy(found));
    }
    visit->evidence = json_pack(
        "{sb so so sb sb}", "pending", confirmed_is_pending(services->agent->confirmed), "members",
        members, "services", report_new_part(), "fresh",
        services_have_answered(services, services->watch_question), UNCONFIRMED, unconfirmed);
    for (enum service_kind kind = 0; kind < SERVICE_RESOURCE; kind++)
        reports_each_service(reports, kind, count_servers, visit);
    json_object_foreach(report_part(services->own, REPORT_SIGHTS, SERVICE_RESOURCE), name, sight)
    {
        count_servers(visit, SERVICE_RESOURCE, name);
    }
}

static void on_visit(void *arg)
{
    struct visit *visit = arg;
    struct services *services = visit->services;
    const bool takes = json_is_true(visit->watch);
    if (!takes || !json_object_get(services->own, WATCH))
        services_put(services, services->own, WATCH, visit->watch);
    evidence_note_harm(services);
    if (visit->asks)
        services->watch_question = services_ask(services);
    if (takes)
        sum_up(visit);
    else /* The members must get the report before the next step of the commit. */
        services_send(services);
    uv_sem_post(&visit->done);
}

static json_t *visit_core(struct agent *agent, json_t *watch, bool asks)
{
    struct visit visit = {.services = agent->services, .watch = watch, .asks = asks};
    uv_sem_init(&visit.done, 0);
    if (agent_post(agent, on_visit, &visit))
        uv_sem_wait(&visit.done);
    else
        json_decref(watch);
    uv_sem_destroy(&visit.done);
    return visit.evidence;
}

json_t *evidence_take(struct agent *agent, bool asks)
{
    return visit_core(agent, json_true(), asks);
}

void evidence_tell_harm(struct agent *agent, const char *harm)
{
    visit_core(agent, json_string(harm), false);
}

bool evidence_begin(struct agent *agent)
{
    return !evidence_is_wanted(agent) && !atomic_exchange(&agent->services->watches, true);
}

void evidence_end(struct agent *agent)
{
    visit_core(agent, NULL, false);
    atomic_store(&agent->services->watches, false);
}
