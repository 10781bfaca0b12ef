/*
 * The operations of noria-operations. This file reads and checks a call; giving.h has what follows.
 */
#include "agent/steering/operations.h"

#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/drain_guard.h"
#include "agent/steering/giving.h"
#include "agent/steering/internal.h"
#include "agent/steering/questions.h"

constexpr int64_t SECOND = 1'000'000'000;

/* Reading the call. */

static struct steering_target read_target(const struct lyd_node *request)
{
    const struct lyd_node *parent = lyd_parent(request);
    if (child_node(request, "tag"))
        return (struct steering_target){.source = STEERING_OF_TAG,
                                        .word = leaf_value(request, "tag")};
    if (!parent)
        return (struct steering_target){.source = STEERING_OF_HOST,
                                        .word = leaf_value(request, "address")};
    if (strcmp(LYD_NAME(parent), "real-server") != 0)
        return (struct steering_target){.virtual_server = leaf_value(parent, "name")};
    const struct steering_key key = steering_order_key(parent);
    return target_of_key(&key);
}

/* An action has the name of its order, and an rpc adds its target. A resume gives no order. */
static enum steering_order_kind read_kind(const struct lyd_node *request)
{
    const char *name = LYD_NAME(request);
    AUTO_FREE char *kind = xformat(
        "%.*s", (int)(lyd_parent(request) ? strlen(name) : (size_t)(strrchr(name, '-') - name)),
        name);
    return steering_order_kind_of(kind);
}

static enum outcome read_order(struct giving *giving)
{
    const struct lyd_node *request = giving->call->request;
    const uint64_t timeout = leaf_number(request, "timeout");
    struct steering_order *order = &giving->order;
    struct order given;
    const enum outcome outcome = order_of_call(giving->call, read_kind(request), &given);
    *order = steering_own_order(ORDER_ON_REAL, &given);
    order->source = giving->target.source;
    order->ties = steering_waits_for_ties(request);
    order->weight = (int32_t)leaf_number(request, "weight");
    if (timeout)
        order->until = order->since + (int64_t)timeout * SECOND;
    if (outcome == DONE && leaf_flag(request, "only-wait") && !child_node(request, "wait"))
        return refuse(&giving->call->error, TAG_INVALID_VALUE, nullptr,
                      "The input only-wait needs the input wait, which says for how long.");
    return outcome;
}

/* Checking it. */

static enum outcome check_server(struct giving *giving)
{
    const struct steering_key key = target_key(&giving->target);
    const struct agent *agent = giving->steering->agent;
    const char *older = shared_orders_find_older(giving->steering);
    if (key.address && older && !steering_find_server(agent, steering_typed(agent), &key))
        return refuse(&giving->call->error, TAG_OPERATION_NOT_SUPPORTED, nullptr,
                      "%s runs Noria 0.8.0, which takes no order for a deleted server: upgrade it "
                      "first, or add the server again.",
                      older);
    if (!key.address || giving_can_reach(giving, &key))
        return DONE;
    return refuse(&giving->call->error, TAG_IN_USE, nullptr,
                  "%s port %u is removed, and stays only for its clients: add or enable it first.",
                  key.address, (unsigned)key.port);
}

/* A mistyped tag must never be called drained, so a wait needs servers. */
static bool may_be_empty(const struct giving *giving)
{
    const struct steering_target *target = &giving->target;
    const bool has_orders =
        steering_table_selector(&giving->steering->table, target->source, target->word, nullptr);
    if (target->source == STEERING_OF_HOST)
        return workplaces_have(giving->steering, target->word) ||
               (has_orders && leaf_flag(giving->call->request, "only-wait"));
    return giving->order.kind == STEERING_ORDER_DRAIN ? !child_node(giving->call->request, "wait")
                                                      : has_orders;
}

static enum outcome check_selection(struct giving *giving)
{
    struct backend_call *call = giving->call;
    const struct steering_target *target = &giving->target;
    const bool is_whole_host = giving->is_wide && target->source == STEERING_OF_HOST;
    const bool is_empty = !giving->selection.count;
    if (is_whole_host && is_empty && !may_be_empty(giving))
        return refuse(&call->error, TAG_DATA_MISSING, nullptr,
                      "No virtual server has a real server of the address %s.", target->word);
    if (is_whole_host)
        return DONE;
    if (!(giving->is_wide && is_empty && may_be_empty(giving)) &&
        selection_check(call, target, &giving->selection,
                        steering_order_name(giving->order.kind)) != DONE)
        return call->error.outcome;
    const char *older = shared_orders_find_older(giving->steering);
    if (older && !leaf_flag(call->request, "only-wait"))
        return refuse(&call->error, TAG_OPERATION_NOT_SUPPORTED, nullptr,
                      "%s runs Noria 0.8.0, which keeps no order for a tag or for a team's host: "
                      "upgrade it first. Until then, give orders to single servers or to whole "
                      "hosts.",
                      older);
    AUTO_FREE char *warning =
        is_empty
            ? xformat("No server has the tag %s yet. The order covers each server that gets it.",
                      target->word)
            : nullptr;
    state_add(call->reply, "warning", warning);
    return DONE;
}

/* Running it. */

static void give(struct giving *giving)
{
    giving_plan(giving);
    if (giving->order.kind == STEERING_ORDER_WEIGHT && giving->target.source == STEERING_OF_TAG)
        resume_end_weight_copies(giving);
    giving_store(giving);
}

static void on_judged(void *arg, const struct answers *answers)
{
    struct giving *giving = arg;
    struct backend_call *call = giving->call;
    const enum outcome outcome =
        giving->steering->stopping
            ? fail(&call->error, TAG_OPERATION_FAILED, nullptr, "The agent is ending.")
            : drain_guard_decide(call, answers);
    if (outcome != DONE) {
        giving_end(giving, outcome);
        return;
    }
    for (size_t i = 0; i < answers->silent_count; i++)
        giving->edits.excused[giving->edits.excused_count++] = answers->silent[i].id;
    give(giving);
}

static void begin_order(struct giving *giving)
{
    const struct steering_order *order = &giving->order;
    const enum outcome outcome =
        target_selects(&giving->target) ? check_selection(giving) : check_server(giving);
    const bool takes_out =
        steering_takes_out(order->kind) || (order->source == STEERING_OF_TAG && !order->weight);
    if (outcome != DONE) {
        giving_end(giving, outcome);
    } else if (leaf_flag(giving->call->request, "only-wait")) {
        waits_for_drain(giving);
    } else if (takes_out && giving->selection.count) {
        giving->claim = ++giving->steering->serial;
        drain_guard_ask(giving->call, &giving->target, giving->claim, on_judged, giving);
    } else {
        give(giving);
    }
}

static void run_order(struct backend *backend, struct backend_call *call)
{
    struct giving *giving = xmalloc(sizeof(*giving));
    *giving = (struct giving){call, backend->agent->steering, .target = read_target(call->request)};
    giving->is_wide = target_selects(&giving->target) && selection_may_be_wide(call);
    selection_find(backend->schema, call->running, &giving->target, &giving->selection);
    selection_add_deleted(backend->agent, call->running, &giving->target, &giving->selection);
    const enum outcome outcome = read_order(giving);
    if (outcome != DONE)
        giving_end(giving, outcome);
    else if (giving->order.kind)
        begin_order(giving);
    else
        resume_begin(giving);
}

#define SERVER STEERING_SERVERS "/"
#define REAL SERVER "real-server/"

const struct backend_operation steering_operations[] = {
    {.path = REAL "noria-operations:drain", .run = run_order},
    {.path = REAL "noria-operations:force-down", .run = run_order},
    {.path = REAL "noria-operations:force-up", .run = run_order},
    {.path = REAL "noria-operations:override-weight", .run = run_order},
    {.path = REAL "noria-operations:resume", .run = run_order},
    {.path = SERVER "noria-operations:drain", .run = run_order},
    {.path = SERVER "noria-operations:force-down", .run = run_order},
    {.path = SERVER "noria-operations:force-up", .run = run_order},
    {.path = SERVER "noria-operations:override-weight", .run = run_order},
    {.path = SERVER "noria-operations:resume", .run = run_order},
    {.path = SERVER "serve", .run = serving_order},
    {.path = SERVER "stand-by", .run = serving_order},
    {.path = SERVER "release", .run = serving_order},
    {.path = "/noria-virtual-server:order-virtual-servers", .run = serving_order},
    {.path = "/noria-operations:drain-host", .run = run_order},
    {.path = "/noria-operations:resume-host", .run = run_order},
    {.path = "/noria-operations:drain-tag", .run = run_order},
    {.path = "/noria-operations:override-weight-tag", .run = run_order},
    {.path = "/noria-operations:resume-tag", .run = run_order},
    {0},
};
