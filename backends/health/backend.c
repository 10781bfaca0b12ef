#include "backends/health/backend.h"
#include "backends/health/io/area.h"
#include "backends/health/mail_topics.h"
#include "backends/health/metrics.h"
#include "backends/health/mib/notifications.h"
#include "backends/health/mib/tables.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/steering/ways.h"
#include "backends/health/availability_file.h"
#include "backends/health/fifo.h"
#include "backends/health/judge.h"
#include "backends/health/state.h"
#include "backends/health/watch.h"
#include "base/log.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"
#define MARKS "/noria-health:health-engine"
#define FIFOS "/noria-health:health-engine/notify-fifo"

/* One virtual server of a transaction. */
struct exchange {
    const char *name;              /* borrowed from an entry of the transaction */
    struct health_service *before; /* at work before the transaction, then the plan's */
    struct health_service *after;  /* the plan's, then at work */
};

struct plan {
    size_t count;
    bool applied;
    struct health_fifos *fifos; /* as the service of an exchange; NULL: they stay as they are */
    struct exchange exchanges[];
};

static void health_release(struct backend *backend, void *data)
{
    struct plan *plan = data;
    for (size_t i = 0; plan && i < plan->count; i++)
        service_free(plan->applied ? plan->exchanges[i].before : plan->exchanges[i].after);
    health_fifos_free(plan ? plan->fifos : NULL);
    free(plan);
}

static bool is_virtual_server(const struct change *change)
{
    return !strcmp(change->unit->path, UNIT);
}

/* A virtual server that stands by has no service; its checks have to be valid all the same. */
static enum outcome service_of(struct health_engine *engine, const struct entry *entry,
                               struct health_service **service, struct error *err)
{
    bool served = steering_serves(engine->backend->agent, entry->node);
    *service = NULL;
    if (!served && leaf_is(entry->node, "enabled", "false"))
        return DONE;
    enum outcome outcome = service_new(engine, entry, service, err);
    if (!served) {
        service_free(*service);
        *service = NULL;
    }
    return outcome;
}

static enum outcome plan_exchange(struct health_engine *engine, const struct change *change,
                                  struct plan *plan, struct error *err)
{
    const struct entry *entry = change->after ? change->after : change->before;
    struct exchange *exchange = &plan->exchanges[plan->count];
    *exchange = (struct exchange){.name = leaf_value(entry->node, "name")};
    exchange->before = hash_table_find_text(&engine->services, exchange->name);
    enum outcome outcome =
        change->after ? service_of(engine, change->after, &exchange->after, err) : DONE;
    if (outcome == DONE && (exchange->before || exchange->after))
        plan->count++;
    return outcome;
}

static bool is_fifo(const struct change *change)
{
    return !strcmp(change->unit->path, FIFOS);
}

static enum outcome plan_fifos(const struct backend *backend, const struct change_set *changes,
                               struct plan *plan, struct error *err)
{
    if (plan->fifos)
        return DONE;
    return health_fifos_new(backend->schema, changes->after, &plan->fifos, err);
}

static void health_prepare(struct backend *backend, struct backend_step *step)
{
    const struct change_set *changes = step->changes;
    struct plan *plan = calloc(1, sizeof(*plan) + changes->count * sizeof(*plan->exchanges));
    enum outcome outcome = plan ? DONE : fail_memory(&step->error);
    for (size_t i = 0; i < changes->count && outcome == DONE; i++)
        if (is_virtual_server(&changes->changes[i]))
            outcome = plan_exchange(backend->data, &changes->changes[i], plan, &step->error);
        else if (is_fifo(&changes->changes[i]))
            outcome = plan_fifos(backend, changes, plan, &step->error);
    if (outcome == DONE)
        step->plan = plan;
    else
        health_release(backend, plan);
    step_done(step, outcome);
}

static void swap_fifos(struct health_engine *engine, struct plan *plan)
{
    struct health_fifos *before = engine->fifos;
    if (!plan->fifos)
        return;
    engine->fifos = plan->fifos;
    plan->fifos = before;
}

/* Order by what clients connect to. */
static int order_served(const void *a, const void *b)
{
    const struct health_service *one = *(struct health_service *const *)a;
    const struct health_service *other = *(struct health_service *const *)b;
    int order = strcmp(one->virtual_address, other->virtual_address);
    order = order ? order : strcmp(one->virtual_port, other->virtual_port);
    return order ? order : strcmp(one->protocol, other->protocol);
}

/*
 * A virtual server with a new name takes the place of the old one: if that had lost its quorum, the
 * new one begins without, too, so that its sorry servers go on to serve.
 */
static void inherit_quorums(struct plan *plan)
{
    struct health_service **lost = calloc(plan->count + 1, sizeof(struct health_service *));
    size_t count = 0;
    for (size_t i = 0; lost && i < plan->count; i++)
        if (!plan->exchanges[i].after && plan->exchanges[i].before->lost)
            lost[count++] = plan->exchanges[i].before;
    if (count)
        qsort(lost, count, sizeof(struct health_service *), order_served);
    for (size_t i = 0; count && i < plan->count; i++) {
        struct health_service *after = plan->exchanges[i].after;
        if (after && !plan->exchanges[i].before &&
            bsearch(&after, lost, count, sizeof(struct health_service *), order_served))
            after->lost = true;
    }
    free(lost);
}

static bool is_marks(const struct change *change)
{
    return !strcmp(change->unit->path, MARKS);
}

/* Tell which firewall marks checks may have. @param entry NULL: it is not configured. */
static void set_marks(const struct backend *backend, const struct entry *entry)
{
    const char *first = entry ? leaf_value(entry->node, "check-marks/first") : NULL;
    const char *last = entry ? leaf_value(entry->node, "check-marks/last") : NULL;
    steering_set_marks(backend->agent, first ? (uint32_t)strtoul(first, NULL, 10) : WAYS_FIRST_MARK,
                       last ? (uint32_t)strtoul(last, NULL, 10) : WAYS_LAST_MARK);
}

static void health_apply(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    swap_fifos(backend->data, plan);
    inherit_quorums(plan);
    for (size_t i = 0; i < step->changes->count; i++)
        if (is_marks(&step->changes->changes[i]))
            set_marks(backend, step->changes->changes[i].after);
    for (size_t i = 0; i < plan->count; i++)
        service_begin(backend->data, plan->exchanges[i].before, plan->exchanges[i].after);
    for (size_t i = 0; i < plan->count; i++)
        service_settle(backend->data, plan->exchanges[i].before, plan->exchanges[i].after);
    plan->applied = true;
    step_done(step, DONE);
}

static void health_revert(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    for (size_t i = 0; i < step->changes->count; i++)
        if (is_marks(&step->changes->changes[i]))
            set_marks(backend, step->changes->changes[i].before);
    for (size_t i = 0; i < plan->count; i++)
        service_begin(backend->data, plan->exchanges[i].after, plan->exchanges[i].before);
    for (size_t i = 0; i < plan->count; i++)
        service_settle(backend->data, plan->exchanges[i].after, plan->exchanges[i].before);
    swap_fifos(backend->data, plan);
    plan->applied = false;
    step_done(step, DONE);
}

/* Verdicts and orders have changed; the latter count for the quorum. */
static void orders_changed(void *arg, const char *const *names, size_t count)
{
    struct health_engine *engine = arg;
    for (size_t i = 0; i < count; i++) {
        struct health_service *service = hash_table_find_text(&engine->services, names[i]);
        if (service)
            service_note_orders(service);
    }
}

static enum outcome check_serving(void *arg, const struct entry *const *entries, size_t count,
                                  struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < count && outcome == DONE; i++) {
        struct health_service *service = NULL;
        outcome = service_new(arg, entries[i], &service, err);
        service_free(service);
    }
    return outcome;
}

/* An order begins or ends the checks of a virtual server, as a commit of "enabled" does. */
static enum outcome follow_serving(void *arg, const struct entry *const *entries, size_t count,
                                   struct error *err)
{
    struct health_engine *engine = arg;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < count; i++) {
        struct health_service *after = NULL;
        struct health_service *before =
            hash_table_find_text(&engine->services, leaf_value(entries[i]->node, "name"));
        if (steering_serves(engine->backend->agent, entries[i]->node) &&
            service_new(engine, entries[i], &after, err) != DONE)
            outcome = FAILED;
        if (!before && !after)
            continue;
        service_begin(engine, before, after);
        service_settle(engine, before, after);
        service_free(before);
    }
    return outcome;
}

static enum outcome health_start(struct backend *backend, const struct snapshot *running,
                                 struct error *err)
{
    struct health_engine *engine = health_engine_new(backend);
    backend->data = engine;
    enum outcome outcome = engine && (engine->availability_file = availability_file_open(engine))
                               ? health_fifos_new(backend->schema, running, &engine->fifos, err)
                               : fail_memory(err);
    const struct unit *marks = schema_unit_find(backend->schema, MARKS);
    const struct unit *unit = schema_unit_find(backend->schema, UNIT);
    size_t count = 0, first = marks ? snapshot_range(running, marks, &count) : 0;
    set_marks(backend, count ? running->entries[first] : NULL);
    first = unit ? snapshot_range(running, unit, &count) : 0;
    for (size_t i = first; i < first + count && outcome == DONE; i++) {
        struct health_service *service = NULL;
        if (steering_serves(backend->agent, running->entries[i]->node))
            outcome = service_new(engine, running->entries[i], &service, err);
        if (outcome != DONE || !service)
            continue;
        service_begin(engine, NULL, service);
        service_settle(engine, NULL, service);
    }
    if (outcome != DONE)
        return outcome;
    availability_file_begin(engine->availability_file);
    engine->begun = true;
    steering_forget_unchecked(backend->agent);
    watch_begin(engine);
    engine->follower = (struct steering_follower){.changed = orders_changed, .arg = engine};
    engine->serving =
        (struct serving_follower){.check = check_serving, .changed = follow_serving, .arg = engine};
    if (backend->agent->steering) {
        steering_follow(backend->agent, &engine->follower);
        serving_follow(backend->agent, &engine->serving);
    }
    backend_report_up(backend);
    return DONE;
}

static void health_stop(struct backend *backend)
{
    struct health_engine *engine = backend->data;
    struct health_service *service;
    if (engine && backend->agent->steering) {
        steering_unfollow(backend->agent, &engine->follower);
        serving_unfollow(backend->agent, &engine->serving);
    }
    if (engine)
        availability_file_close(engine->availability_file);
    while (engine && (service = hash_table_next(&engine->services, NULL))) {
        service_rest(service);
        service_free(service);
    }
    health_engine_free(engine);
    backend->data = NULL;
}

static const char *const claims[] = {"/noria-health:health-engine", NULL};
static const char *const follows[] = {"/noria-virtual-server:virtual-servers", NULL};
static const char *const objects[] = {UNIT "/noria-health:health", NULL};

struct log_area health_area = {.name = "health"};

static const struct yang_module modules[] = {{.name = "noria-health"}, {.name = NULL}};

const struct backend_ops health_backend = {
    .name = "health",
    .summary = "health checks of real servers",
    .claims = claims,
    .follows = follows,
    .modules = modules,
    .log_area = AREA_HEALTH,
    .metrics = health_metrics,
    .tables = health_tables,
    .notifications = health_notifications,
    .foreign_notifications = health_foreign_notifications,
    .mail_topics = health_mail_topics,
    .conditions = &health_conditions,
    .objects = objects,
    .start = health_start,
    .prepare = health_prepare,
    .apply = health_apply,
    .revert = health_revert,
    .release = health_release,
    .operational = health_operational,
    .judge = health_judge_results,
    .stop = health_stop,
};
