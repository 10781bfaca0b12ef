#include "backends/health/commit.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/ways.h"
#include "agent/transaction/renames.h"
#include "backends/health/fifo.h"
#include "backends/health/service.h"
#include "backends/health/volume_checks.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"
#define MARKS "/noria-health:health-engine"

/* The old and the new health service of one virtual server in a transaction. */
struct exchange {
    /* The old service. Once the change is applied, struct plan owns it. */
    struct health_service *before;
    /* The new service. struct plan owns it until the change is applied. */
    struct health_service *after;
};

struct plan {
    size_t count;
    bool applied;
    /*
     * The new notification FIFOs. Applying the change swaps them with the old ones. NULL if the
     * FIFOs do not change.
     */
    struct notify_fifos *fifos;
    struct volume_checks *volume_checks; /* Likewise. NULL if no volume changes. */
    struct exchange exchanges[];
};

void health_release(struct backend *backend, void *data)
{
    struct plan *plan = data;
    for (size_t i = 0; plan && i < plan->count; i++)
        service_free(plan->applied ? plan->exchanges[i].before : plan->exchanges[i].after);
    notify_fifos_free(plan ? plan->fifos : NULL);
    volume_checks_free(plan ? plan->volume_checks : NULL);
    free(plan);
}

static bool is_virtual_server(const struct change *change)
{
    return !strcmp(change->unit->path, UNIT);
}

/*
 * Build the health checks (the service) of a virtual server. In a dry run, or if this node is on
 * standby for the virtual server, the checks are only validated, and exchange->after stays NULL.
 */
static enum outcome service_of(struct backend_step *step, const struct entry *entry,
                               struct exchange *exchange)
{
    struct health_engine *engine = step->backend->data;
    const bool served = steering_serves(step->backend->agent, entry->node);
    if (!served && leaf_is(entry->node, "enabled", "false"))
        return DONE;
    return served && !step->only_check
               ? service_new(engine, entry, &exchange->after, &step->error)
               : service_check(engine, entry, exchange->before, &step->error);
}

static enum outcome plan_exchange(struct backend_step *step, const struct change *change,
                                  struct plan *plan)
{
    struct health_engine *engine = step->backend->data;
    const struct entry *entry = change->before ? change->before : change->after;
    struct exchange *exchange = &plan->exchanges[plan->count];
    *exchange = (struct exchange){
        .before = hash_table_find_text(&engine->services, leaf_value(entry->node, "name"))};
    enum outcome outcome = change->after ? service_of(step, change->after, exchange) : DONE;
    if (outcome == DONE && (exchange->before || exchange->after))
        plan->count++;
    return outcome;
}

void health_prepare(struct backend *backend, struct backend_step *step)
{
    struct change_set joined;
    const struct change_set *changes = &joined;
    enum outcome outcome = DONE;
    renames_join(step->changes, &joined);
    struct plan *plan = xcalloc(1, sizeof(*plan) + changes->count * sizeof(*plan->exchanges));
    for (size_t i = 0; i < changes->count && outcome == DONE; i++)
        if (is_virtual_server(&changes->changes[i]))
            outcome = plan_exchange(step, &changes->changes[i], plan);
        else if (!plan->volume_checks && !strcmp(changes->changes[i].unit->path, HEALTH_VOLUME))
            outcome = volume_checks_new(backend->data, step->changes->after, &plan->volume_checks,
                                        &step->error);
    if (outcome == DONE)
        outcome = notify_fifos_plan(backend, &health_fifo_list, step->changes, &plan->fifos,
                                    &step->error);
    change_set_free(&joined);
    if (outcome == DONE)
        step->plan = plan;
    else
        health_release(backend, plan);
    step_done(step, outcome);
}

static void exchange_settings(struct health_engine *engine, struct plan *plan,
                              const struct snapshot *running)
{
    struct snapshot *before = engine->running;
    engine->running = snapshot_ref(running);
    snapshot_unref(before);
    notify_fifos_swap(&engine->fifos, &plan->fifos);
    volume_checks_swap(engine, &plan->volume_checks);
}

void health_set_marks(const struct backend *backend, const struct lyd_node *settings)
{
    steering_set_marks(backend->agent,
                       (uint32_t)leaf_number_or(settings, "check-marks/first", WAYS_FIRST_MARK),
                       (uint32_t)leaf_number_or(settings, "check-marks/last", WAYS_LAST_MARK));
}

/* Pass on the marks of the configuration `running`, if the step changes them. */
static void follow_marks(const struct backend_step *step, const struct snapshot *running)
{
    for (size_t i = 0; i < step->changes->count; i++)
        if (!strcmp(step->changes->changes[i].unit->path, MARKS))
            health_set_marks(step->backend,
                             lookup_container(step->backend->schema, running, MARKS));
}

void health_apply(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    exchange_settings(backend->data, plan, step->changes->after);
    follow_marks(step, step->changes->after);
    for (size_t i = 0; i < plan->count; i++)
        service_begin(backend->data, plan->exchanges[i].before, plan->exchanges[i].after);
    for (size_t i = 0; i < plan->count; i++)
        service_settle(backend->data, plan->exchanges[i].before, plan->exchanges[i].after);
    plan->applied = true;
    step_done(step, DONE);
}

void health_revert(struct backend *backend, struct backend_step *step)
{
    struct plan *plan = step->plan;
    follow_marks(step, step->changes->before);
    for (size_t i = 0; i < plan->count; i++)
        service_begin(backend->data, plan->exchanges[i].after, plan->exchanges[i].before);
    for (size_t i = 0; i < plan->count; i++)
        service_settle(backend->data, plan->exchanges[i].after, plan->exchanges[i].before);
    exchange_settings(backend->data, plan, step->changes->before);
    plan->applied = false;
    step_done(step, DONE);
}
