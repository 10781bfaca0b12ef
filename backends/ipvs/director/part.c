#include "backends/ipvs/director/part.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/steering/serving.h"
#include "backends/ipvs/director/drift.h"
#include "backends/ipvs/director/preset.h"
#include "backends/ipvs/director/report.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/director/ways.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/group.h"
#include "base/array.h"

static void clear_plan(struct ipvs_part *part)
{
    ipvs_operations_clear(&part->operations);
    ipvs_table_clear(&part->desired);
    ipvs_table_clear(&part->held);
    ipvs_tuning_clear(&part->tuning);
}

void ipvs_part_clear(struct ipvs_part *part)
{
    clear_plan(part);
    free(part->before);
    free(part->after);
    ipvs_engine_unref(part->engine);
    *part = (struct ipvs_part){0};
}

void ipvs_part_add_before(struct ipvs_part *part, const struct entry *entry)
{
    ARRAY_APPEND(part->before, part->before_count, part->before_room, entry);
}

void ipvs_part_add_after(struct ipvs_part *part, const struct entry *entry)
{
    ARRAY_APPEND(part->after, part->after_count, part->after_room, entry);
}

/* A virtual server that stands by is checked all the same: an order may end that at any time. */
static enum outcome desire(struct ipvs_part *part, struct error *err)
{
    struct ipvs_table unserved = {0};
    enum outcome outcome = DONE;
    for (size_t i = 0; i < part->after_count && outcome == DONE; i++)
        outcome = steering_serves(part->engine->backend->agent, part->after[i]->node)
                      ? ipvs_desired_services(part->after[i], &part->desired, err)
                      : ipvs_desired(part->after[i], &unserved, err);
    ipvs_table_clear(&unserved);
    return outcome;
}

/* What an entry named before; one that was never valid named nothing. */
static void ids_before(const struct ipvs_part *part, const struct entry *entry,
                       struct ipvs_ids *ids)
{
    *ids = (struct ipvs_ids){0};
    if (steering_serves(part->engine->backend->agent, entry->node))
        ipvs_ids_of(entry->node, ids, NULL);
}

/* What the entries name or named. */
static void collect_ids(const struct ipvs_part *part, struct ipvs_ids *all)
{
    for (size_t i = 0; i < part->before_count; i++) {
        struct ipvs_ids ids;
        ids_before(part, part->before[i], &ids);
        for (size_t j = 0; j < ids.count; j++)
            ARRAY_APPEND(all->list, all->count, all->room, ids.list[j]);
        ipvs_ids_clear(&ids);
    }
    for (size_t i = 0; i < part->desired.count; i++)
        ARRAY_APPEND(all->list, all->count, all->room, part->desired.services[i].id);
}

static enum outcome read_held(struct ipvs_part *part, struct error *err)
{
    struct ipvs_ids ids = {0};
    collect_ids(part, &ids);
    int error = ipvs_engine_read(part->engine, ids.list, ids.count, &part->held);
    ipvs_ids_clear(&ids);
    if (!error)
        return DONE;
    ipvs_engine_lost(part->engine, error);
    return ipvs_engine_fail(part->engine, err);
}

/* Note in what the kernel holds which entry it was held for; the rest is someone else's. */
static void mark_owners(struct ipvs_part *part)
{
    CLEANUP(ipvs_index_clear) struct ipvs_index index = {0};
    ipvs_index_make(&part->held, &index);
    for (size_t i = 0; i < part->before_count; i++) {
        CLEANUP(ipvs_ids_clear) struct ipvs_ids ids = {0};
        ids_before(part, part->before[i], &ids);
        for (size_t j = 0; j < ids.count; j++) {
            struct ipvs_service *service = ipvs_index_find(&index, &ids.list[j]);
            if (service)
                service->node = part->before[i]->node;
        }
    }
}

enum outcome ipvs_part_plan(struct ipvs_part *part, struct error *err)
{
    struct ipvs_engine *engine = part->engine;
    clear_plan(part);
    part->absent = !engine->sock && (engine->absent || (engine->lacking && !part->after_count));
    part->generation = engine->generation;
    part->steering = steering_generation(engine->backend->agent);
    enum outcome outcome = desire(part, err);
    if (outcome != DONE || part->absent)
        return outcome; /* in a namespace to come all of it is made when it comes */
    if (!engine->sock && !part->before_count && !part->after_count)
        return DONE; /* settings wait until it is up */
    if (!engine->sock)
        return ipvs_engine_fail(engine, err);
    outcome = read_held(part, err);
    if (outcome != DONE)
        return outcome;
    mark_owners(part);
    ipvs_steer(engine, &part->desired, &part->held, true);
    ipvs_plan(&part->desired, &part->held, &part->operations);
    if (part->tuned)
        outcome = ipvs_tuning_plan(&part->tuning, engine, &part->director_before,
                                   &part->director_after, err);
    if (outcome == DONE && part->tuned)
        outcome = ipvs_tuning_check(&part->tuning, engine, err);
    if (outcome == DONE)
        log_debug(AREA_IPVS, "director %s: a plan of %zu operations", engine->name,
                  part->operations.count);
    return outcome;
}

bool ipvs_part_is_stale(const struct ipvs_part *part)
{
    return part->generation != part->engine->generation;
}

/* Errors that mean that what was to be taken back is so already. */
static bool is_back(const struct ipvs_operation *operation)
{
    switch (operation->verb) {
    case IPVS_ADD:
        return operation->result == EEXIST;
    case IPVS_DELETE:
        return operation->result == ENOENT || operation->result == ESRCH;
    case IPVS_EDIT:
        break;
    }
    return false;
}

static size_t take_back_table(struct ipvs_part *part, struct error *err)
{
    struct ipvs_engine *engine = part->engine;
    CLEANUP(ipvs_operations_clear) struct ipvs_operations inverse = {0};
    size_t failed = 0;
    if (!engine->sock && engine->absent)
        return 0; /* it is gone, and all that was done with it */
    ipvs_invert(&part->operations, &inverse);
    ipvs_engine_run(engine, &inverse, true);
    for (size_t i = 0; i < inverse.count; i++) {
        const struct ipvs_operation *operation = &inverse.list[i];
        if (operation->result == 0 || is_back(operation))
            continue;
        CLEANUP(error_clear) struct error one = {0};
        ipvs_explain(operation, operation->result > 0 ? operation->result : ETIMEDOUT, "", &one);
        log_error(AREA_IPVS, "cannot revert a change: %s", error_message(&one));
        if (failed++ == 0)
            error_move(err, &one);
    }
    return failed;
}

size_t ipvs_part_take_back(struct ipvs_part *part, struct error *err)
{
    size_t stuck = ipvs_tuning_take_back(&part->tuning, part->engine, err) != DONE;
    return stuck + take_back_table(part, err);
}

/* @param a, b The virtual servers of one service, before and after a commit. */
static bool is_same_server(const struct ipvs_part *part, const struct lyd_node *a,
                           const struct lyd_node *b)
{
    const char *name = leaf_value(b, "name");
    return leaf_is(a, "name", name) ||
           (!ipvs_steered_entry(part->engine->directors, name) && !ipvs_group_member(lyd_child(a)));
}

/*
 * Services that were another entry's or nobody's have counted for someone else until now; and to
 * take a service over from another program is worth a line in the log. A new name changes nothing.
 */
static void note_taken(const struct ipvs_part *part)
{
    struct ipvs_index held;
    ipvs_index_make(&part->held, &held);
    for (size_t i = 0; i < part->desired.count; i++) {
        const struct ipvs_service *service = &part->desired.services[i];
        const struct ipvs_service *old = ipvs_index_find(&held, &service->id);
        char text[IPVS_TEXT_SIZE];
        if (!old || (old->node && is_same_server(part, old->node, service->node)))
            continue;
        if (!old->node)
            log_notice(AREA_IPVS,
                       "%s was in the kernel's table already: virtual server %s takes it over",
                       ipvs_service_text(&service->id, text), leaf_value(service->node, "name"));
        ipvs_start_times_set_all(part->engine->since, service);
    }
    ipvs_index_clear(&held);
}

/* The sum over a group is another from now on: it is told by the time of its first service. */
static void note_groups(const struct ipvs_part *part)
{
    if (!ipvs_groups_in(part->after, part->after_count))
        return;
    for (size_t i = 0; i < part->desired.count; i++) {
        const struct ipvs_service *service = &part->desired.services[i];
        if (!ipvs_group_member(lyd_child(service->node)) ||
            (i && part->desired.services[i - 1].node == service->node))
            continue;
        ipvs_start_times_set_all(part->engine->since, service);
    }
}

/* Say what went wrong first. */
static void explain_failure(const struct ipvs_operations *operations, int error, size_t stuck,
                            struct error *err)
{
    const char *more = stuck ? " Part of the change could not be taken back: see the log." : "";
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        if (operation->result != 0) {
            ipvs_explain(operation, operation->result > 0 ? operation->result : error, more, err);
            return;
        }
    }
}

static size_t take_back_quietly(struct ipvs_part *part)
{
    CLEANUP(error_clear) struct error err = {0};
    return take_back_table(part, &err);
}

/*
 * Run the operations. If the way to the kernel is cut, nobody knows how far they have come: take
 * back what may be done, and begin again, once. What else there is to be done about it, the engine
 * does by itself.
 */
static int run(struct ipvs_part *part)
{
    struct ipvs_operations *operations = &part->operations;
    int error = operations->count ? ipvs_engine_run(part->engine, operations, false) : 0;
    if (!error || !part->engine->sock || !ipvs_operations_cut(operations, false) ||
        take_back_quietly(part))
        return error;
    for (size_t i = 0; i < operations->count; i++)
        operations->list[i].result = IPVS_NOT_RUN;
    return ipvs_engine_run(part->engine, operations, false);
}

/* Return whether one of the operations gives a real server another forwarding method. */
static bool changes_method(const struct ipvs_operations *operations)
{
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        if (operation->destination && operation->old_destination &&
            operation->destination->method != operation->old_destination->method)
            return true;
    }
    return false;
}

enum outcome ipvs_part_apply(struct ipvs_part *part, struct error *err)
{
    /*
     * Health checks and operators do not wait for a commit: their changes make a plan stale. So do
     * verdicts that come with the commit.
     */
    bool stale = ipvs_part_is_stale(part) ||
                 part->steering != steering_generation(part->engine->backend->agent);
    if (stale && !part->absent && ipvs_part_plan(part, err) != DONE)
        return FAILED;
    ipvs_ways_make_room(part->engine, &part->desired);
    int error = run(part);
    if (error && !part->engine->sock)
        return ipvs_engine_fail(part->engine, err); /* it has gone since it was planned */
    if (error) {
        size_t stuck = take_back_quietly(part);
        explain_failure(&part->operations, error, stuck, err);
        return FAILED;
    }
    enum outcome outcome = ipvs_tuning_apply(&part->tuning, part->engine, err);
    if (outcome == DONE) {
        if (part->desired.count)
            ipvs_preset(part->engine);
        if (part->tuned)
            ipvs_preset_resume(part->engine, &part->director_before, &part->director_after);
        if (part->held.count) /* else the operations have noted all of it */
            ipvs_ledger_know(part->engine->ledger, &part->desired);
        ipvs_steered_settle(part->engine, &part->desired, &part->operations);
        ipvs_report_undone(part->engine, &part->operations, false);
        note_taken(part);
        note_groups(part);
        if (changes_method(&part->operations))
            ipvs_drift_try_method(part->engine->drift);
    } else {
        take_back_quietly(part);
    }
    return outcome;
}
