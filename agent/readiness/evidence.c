#include "agent/readiness/evidence.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/event/cover.h"
#include "agent/event/findings.h"
#include "agent/event/published.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/judge.h"
#include "agent/readiness/outage.h"
#include "agent/transaction/confirmed.h"
#include "base/milliseconds.h"

#define LOOK_MS 100

/* Each member's findings. */

void evidence_add(json_t *findings, const char *cause, struct evidence_finding finding)
{
    const char *path = finding.object;
    AUTO_FREE char *object = xformat("%.*s", (int)strcspn(path, "]") + 1, path);
    AUTO_FREE char *key = xformat("%s %s", path, cause);
    const json_t *known = json_array_get(json_object_get(findings, key), 0);
    if (!known || json_integer_value(known) < finding.weight)
        json_object_set_new(
            findings, key,
            json_pack("[issi]", (int)finding.weight, object, finding.text, (int)finding.end));
}

static bool concerns_watch(const struct condition *condition)
{
    const struct condition_kind *kind = condition->kind;
    if (kind->nature == CONDITION_ORDERED || resource_is_within(condition->resource, READINESS_TOP))
        return false;
    if (kind->watch != WATCHED_BY_EFFECT)
        return kind->watch != WATCHED_NEVER;
    return condition_is_critical(condition) || condition->readiness != READINESS_READY;
}

static struct evidence_finding weigh(const struct condition *condition, int64_t now)
{
    const struct condition_kind *kind = condition->kind;
    const bool waits = now < condition_due(condition) &&
                       (kind->wait != WAIT_AS_IT_IS || kind->watch == WATCHED_WHEN_DUE);
    struct evidence_finding finding = {EVIDENCE_PENDING, condition->resource, condition->text,
                                       END_UNKNOWN};
    if (kind->nature != CONDITION_FAULT || waits)
        finding.end = kind->watch == WATCHED_AS_START   ? END_OF_START
                      : kind->nature == CONDITION_FAULT ? END_BY_ENGINE
                                                        : END_UNKNOWN;
    else if (condition->advisory && !condition_is_critical(condition))
        finding.weight = EVIDENCE_ADVISORY;
    else if (condition->readiness == READINESS_NOT || condition->outage || condition->starting)
        finding.weight = EVIDENCE_FAULT;
    else
        finding.weight = EVIDENCE_PARTIAL;
    return finding;
}

/* The group's own conditions only sum up those of the members, also for new services. */
static void add_judgement(json_t *findings, const struct judgement *judgement, int64_t now)
{
    for (size_t i = 0; judgement->table != &readiness_conditions && i < judgement->count; i++) {
        const struct condition *condition = &judgement->conditions[i];
        if (concerns_watch(condition))
            evidence_add(findings, condition->kind->name, weigh(condition, now));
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

/* Return the part of the first member that watches a commit. It is all zero if none does. */
static struct reported_watch find_watch(const struct reports *reports)
{
    for (size_t i = 0; i < reports->count; i++)
        if (reports->members[i].report && reports->members[i].report->watch.asks)
            return reports->members[i].report->watch;
    return (struct reported_watch){0};
}

bool evidence_is_wanted(const struct agent *agent)
{
    struct services *services = agent->services;
    if (!services)
        return false;
    uv_mutex_lock(&services->lock);
    const bool wanted = find_watch(&services->reports).asks;
    uv_mutex_unlock(&services->lock);
    return wanted;
}

void evidence_note_report(struct services *services, const struct report *report)
{
    if (!report || !report->watch.asks)
        return;
    atomic_fetch_add(&services->watch_signs, 1);
    confirmed_note_harm(services->agent->confirmed, report->watch.harm);
    /* The commit may come before the next review. */
    confirmed_set_watched(services->agent->confirmed, true);
}

static enum evidence_haste find_haste(struct services *services)
{
    if (!find_watch(&services->reports).harm)
        atomic_store(&services->ends_recovery, false);
    if (atomic_load(&services->hurried))
        return HASTE_ENDS_WATCH;
    return atomic_load(&services->ends_recovery) ? HASTE_ENDS_RECOVERY : HASTE_NONE;
}

void evidence_review(struct services *services)
{
    const enum evidence_haste haste = find_haste(services);
    json_t *found = find_watch(&services->reports).asks ? json_object() : NULL;
    const bool on_trial = found && confirmed_is_pending(services->agent->confirmed);
    for (const struct readiness_follower *at = services->followers; found && at; at = at->next)
        if (at->add_evidence)
            at->add_evidence(at->arg, found);
    if (found) {
        services_wake_at(services, milliseconds_now() + LOOK_MS);
        readiness_review(services->agent);
    }
    confirmed_set_watched(services->agent->confirmed, found != NULL);
    services_put(services, REPORT_AT(REPORT_ENGINE_EVIDENCE), found);
    services_put(services, REPORT_AT(REPORT_HASTE), found && haste ? json_integer(haste) : NULL);
    services_put(services, REPORT_AT(REPORT_UNCONFIRMED), on_trial ? json_true() : NULL);
}

/* The sum of all members. */

/* A call from a commit's thread to the core thread. */
struct visit {
    struct services *services;
    json_t *watch; /* The new value of REPORT_WATCH. */
    bool asks;
    struct evidence *evidence; /* The result. */
    uv_sem_t done;
};

static void count_servers(void *arg, enum service_kind kind, const char *name)
{
    static const char *const lists[] = {
        [SERVICE_INSTANCE] = "/noria-vrrp:vrrp/instance",
        [SERVICE_ROUTE] = "/noria-virtual-server:virtual-servers/virtual-server",
        [SERVICE_ADDRESS] = "/noria-virtual-server:virtual-servers/virtual-server",
        [SERVICE_VOLUME] = "/noria-volume:volumes/resource",
        [SERVICE_RESOURCE] = "/noria-cluster:cluster/status/resource"};
    const struct visit *visit = arg;
    const struct services *services = visit->services;
    unsigned count = report_fitness(services->own, kind, name).serves +
                     reports_count_peers(&services->reports, kind, name).serving;
    /* These engines also see the nodes that are no members. */
    if (service_is_stateful(kind) || (kind == SERVICE_INSTANCE && services->reports.count == 1)) {
        const unsigned sight = outage_merge_sights(&services->reports, kind, name);
        if (sight & SIGHT_IDLE)
            return;
        count = sight & SIGHT_SERVED;
    }
    struct evidence *evidence = visit->evidence;
    const int64_t vacancy_ms =
        service_is_stateful(kind) ? SERVICE_IDLE_MS : outage_critical_ms(services, kind, name);
    ARRAY_APPEND(evidence->services, evidence->service_count, evidence->service_room,
                 {pool_keep(&evidence->pool, xformat("%s[name='%s']", lists[kind], name)), kind,
                  pool_keep(&evidence->pool, xstrdup(name)), (int)count, vacancy_ms});
}

static int compare_served(const void *one, const void *other)
{
    return strcmp(((const struct served *)one)->object, ((const struct served *)other)->object);
}

static void sum_up(struct visit *visit)
{
    const struct services *services = visit->services;
    struct evidence *evidence = visit->evidence = xmalloc(sizeof(*evidence));
    *evidence = (struct evidence){
        services->reports, .fresh = services_have_answered(services, services->watch_question),
        .pending = confirmed_is_pending(services->agent->confirmed)};
    for (size_t i = 0; i < evidence->reports.count; i++) {
        const struct report *report = services->reports.members[i].report;
        evidence->reports.members[i].report = report_copy_findings(report);
        evidence->unconfirmed |= i && report && report->watch.unconfirmed;
        evidence->haste = MAX(evidence->haste, report ? report->watch.haste : HASTE_NONE);
    }
    for (enum service_kind kind = 0; kind < SERVICE_RESOURCE; kind++)
        reports_each_service(&services->reports, kind, count_servers, visit);
    const struct reported_services *resources = report_services(services->own, SERVICE_RESOURCE);
    for (size_t i = 0; i < resources->count; i++)
        if (resources->list[i]->has_sight)
            count_servers(visit, SERVICE_RESOURCE, resources->list[i]->name);
    if (evidence->service_count)
        qsort(evidence->services, evidence->service_count, sizeof(struct served), compare_served);
}

struct served evidence_find_served(const struct evidence *evidence, const char *object)
{
    const struct served none = {object, .kind = SERVICE_KINDS};
    const struct served *found = evidence->service_count
                                     ? bsearch(&none, evidence->services, evidence->service_count,
                                               sizeof(none), compare_served)
                                     : NULL;
    return found ? *found : none;
}

void evidence_free(struct evidence **evidence)
{
    AUTO_FREE struct evidence *taken = TAKE(*evidence);
    if (!taken)
        return;
    for (size_t i = 0; i < taken->reports.count; i++)
        report_free((struct report *)taken->reports.members[i].report);
    free(taken->services);
    pool_clear(&taken->pool);
}

static void on_visit(void *arg)
{
    struct visit *visit = arg;
    struct services *services = visit->services;
    const bool takes = json_is_true(visit->watch);
    if (!takes || !services->own->watch.asks)
        services_put(services, REPORT_AT(REPORT_WATCH), visit->watch);
    confirmed_note_harm(services->agent->confirmed, services->own->watch.harm);
    if (visit->asks)
        services->watch_question = services_ask(services);
    if (takes)
        sum_up(visit);
    else /* The members must get the report before the next step of the commit. */
        services_send(services);
    uv_sem_post(&visit->done);
}

static struct evidence *visit_core(struct agent *agent, json_t *watch, bool asks)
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

struct evidence *evidence_take(struct agent *agent, bool asks)
{
    return visit_core(agent, json_true(), asks);
}

void evidence_tell_harm(struct agent *agent, const char *harm)
{
    visit_core(agent, json_string(harm), false);
}

bool evidence_is_taken(const struct agent *agent)
{
    return agent->services && (agent->services->watches || evidence_is_wanted(agent));
}

void evidence_count_hurried(struct agent *agent, int change)
{
    if (agent->services)
        atomic_fetch_add(&agent->services->hurried, change);
}

bool evidence_end_recovery(struct agent *agent)
{
    struct services *services = agent->services;
    uv_mutex_lock(&services->lock);
    const bool recovers = find_watch(&services->reports).harm;
    uv_mutex_unlock(&services->lock);
    atomic_store(&services->ends_recovery, recovers);
    return recovers;
}

/* A reservation that fails is counted, too: it shows that another watch is in the way. */
bool evidence_begin(struct agent *agent)
{
    const bool began =
        !evidence_is_wanted(agent) && !atomic_exchange(&agent->services->watches, true);
    atomic_fetch_add(&agent->services->watch_signs, 1);
    return began;
}

unsigned evidence_count_signs(const struct agent *agent)
{
    return agent->services ? atomic_load(&agent->services->watch_signs) : 0;
}

void evidence_end(struct agent *agent)
{
    visit_core(agent, NULL, false);
    atomic_store(&agent->services->watches, false);
}
