#include "agent/steering/giving.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/origin.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/orders/term.h"
#include "agent/steering/cover.h"
#include "agent/steering/drain_guard.h"
#include "agent/steering/internal.h"
#include "agent/steering/notices.h"
#include "base/timer.h"

constexpr int64_t SECOND = 1'000'000'000;

/* Dating. */

static bool is_to_outrank(const struct steering_order *order, const struct steering_order *other)
{
    if (order->kind == STEERING_ORDER_UP)
        return steering_takes_out(other->kind);
    if (order->source == STEERING_OF_SERVER)
        return false;
    /* A member of release 0.8.0 lets a later weight overrule the drain of a host. */
    return order->kind == STEERING_ORDER_WEIGHT
               ? other->kind == order->kind && other->source == STEERING_OF_TAG
               : other->source == STEERING_OF_SERVER && !steering_takes_out(other->kind);
}

void giving_date(const struct steering *steering, const struct selection *selection,
                 struct steering_order *order)
{
    CLEANUP(cover_clear) struct cover cover = {0};
    int64_t latest = 0;
    for (size_t i = 0; steering->table.ordered && i < selection->count; i++) {
        const struct lyd_node *node = selection->servers[i];
        cover_read(steering, steering_order_key(node), node, &cover);
        for (size_t j = 0; j < cover.count; j++)
            if (cover.orders[j]->since > latest && is_to_outrank(order, cover.orders[j]))
                latest = cover.orders[j]->since;
    }
    if (latest < order->since)
        return;
    /* Whole seconds keep `since` unique, and keep a duration apart from a time of day (term.h). */
    const int64_t shift = ((latest - order->since) / SECOND + 1) * SECOND;
    if (term_is_duration(order->since, order->until))
        order->until += shift;
    order->since += shift;
}

/* Planning. */

void giving_edit(struct giving *giving, const struct steering_target *target,
                 const struct steering_order *order)
{
    const struct order_name name = target_name(target);
    struct order_edit edit = {name.scope, xstrdup(name.text),
                              steering_general_order(name.scope, order)};
    if (!order->kind) {
        edit.order = (struct order){.since = giving->order.since};
        memcpy(edit.order.owner, giving->order.owner, sizeof(edit.order.owner));
    }
    ARRAY_APPEND(giving->edits.all, giving->edits.count, giving->edits.room, edit);
}

static bool is_out(const struct steering *steering, const struct steering_key *key)
{
    const struct steering_record *record = steering_table_find(&steering->table, key);
    return record && record->order && steering_takes_out(record->order->kind);
}

/*
 * Release 0.8.0 has a weight in the place of the order on the service, and looks for it only there.
 * While a member runs that release, a weight goes there too, unless it would end a drain there.
 */
static void plan_server(struct giving *giving, const struct steering_key *key, bool has_older)
{
    static const struct steering_order end;
    struct steering_target service = target_of_key(key), weight = service;
    weight.is_weight = true;
    const struct steering_order *held = steering_find_order(giving->steering, &service);
    const bool holds_weight = held && held->kind == STEERING_ORDER_WEIGHT;
    const bool has_weight = steering_find_order(giving->steering, &weight);
    if (giving->order.kind != STEERING_ORDER_WEIGHT) {
        if (holds_weight && !has_weight && !has_older) {
            struct steering_order moved = *held;
            moved.is_copy = false;
            giving_edit(giving, &weight, &moved);
        }
        giving_edit(giving, &service, &giving->order);
    } else if (has_older && !has_weight && (!held || holds_weight) &&
               !is_out(giving->steering, key)) {
        giving_edit(giving, &service, &giving->order);
    } else {
        giving_edit(giving, &weight, &giving->order);
        if (holds_weight)
            giving_edit(giving, &service, &end);
    }
}

bool giving_can_reach(const struct giving *giving, const struct steering_key *key)
{
    const struct agent *agent = giving->steering->agent;
    if (agent->running == agent->intended || steering_takes_out(giving->order.kind))
        return true;
    const struct lyd_node *node = steering_find_server(agent, agent->running, key);
    return !steering_is_removed(node) || (leaf_is(node, "removal", "disabled") &&
                                          !child_node(lyd_parent(node), "graceful-removal"));
}

static void plan_servers(struct giving *giving)
{
    const bool has_older = shared_orders_find_older(giving->steering);
    for (size_t i = 0; i < giving->selection.count; i++) {
        const struct steering_key key = steering_order_key(giving->selection.servers[i]);
        if (!giving_can_reach(giving, &key))
            continue;
        plan_server(giving, &key, has_older);
        giving->count++;
    }
}

static void plan_selector(struct giving *giving)
{
    const struct selection *selection = &giving->selection;
    struct steering_target target = giving->target;
    target.is_weight = giving->order.kind == STEERING_ORDER_WEIGHT;
    giving->count = selection->count;
    if (giving->is_wide)
        giving_edit(giving, &target, &giving->order);
    for (size_t i = 0; !giving->is_wide && i < selection->count; i++) {
        const struct lyd_node *server = lyd_parent(selection->servers[i]);
        target.virtual_server = leaf_value(server, "name");
        if (!i || server != lyd_parent(selection->servers[i - 1]))
            giving_edit(giving, &target, &giving->order);
    }
}

void giving_plan(struct giving *giving)
{
    giving_date(giving->steering, &giving->selection, &giving->order);
    if (target_selects(&giving->target))
        plan_selector(giving);
    else
        plan_servers(giving);
}

/* Carrying out. */

static void release_claim(struct giving *giving)
{
    if (giving->claim)
        drain_guard_release(giving->steering, giving->claim);
    giving->claim = 0;
}

void giving_end(struct giving *giving, enum outcome outcome)
{
    struct backend_call *call = giving->call;
    release_claim(giving);
    for (size_t i = 0; i < giving->edits.count; i++)
        free(giving->edits.all[i].name);
    free(giving->edits.all);
    selection_clear(&giving->selection);
    if (giving->timer)
        timer_free(giving->timer);
    free(giving);
    call_done(call, outcome);
}

/* A client of release 0.8.0 shows only the output warning, which one server's reply lacks. */
static void add_remarks(const struct giving *giving)
{
    struct lyd_node *reply = giving->call->reply;
    json_auto_t *sentences = json_array();
    const bool stays_out = remarks_list(giving, sentences);
    for (size_t i = 0; i < json_array_size(sentences); i++)
        state_add(reply, "still-holds", json_string_value(json_array_get(sentences, i)));
    if (stays_out && target_selects(&giving->target) && !child_node(reply, "warning"))
        state_add(reply, "warning", json_string_value(json_array_get(sentences, 0)));
}

static void reply(void *arg)
{
    struct giving *giving = arg;
    const struct steering_target *target = &giving->target;
    const enum steering_order_kind kind = giving->order.kind;
    const bool is_team = kind ? !giving->is_wide : giving->ends_teams && giving->edits.count;
    if (!target->word || target->source == STEERING_OF_TAG ||
        (target->source == STEERING_OF_HOST && is_team))
        state_add_number(giving->call->reply, "real-servers", giving->count);
    if (!kind && !giving->edits.count)
        state_add_flag(giving->call->reply, "ended", false);
    if (!kind || kind == STEERING_ORDER_WEIGHT)
        add_remarks(giving);
    if (kind == STEERING_ORDER_DRAIN && child_node(giving->call->request, "wait"))
        waits_for_drain(giving);
    else
        giving_end(giving, DONE);
}

static void on_shared(void *arg)
{
    struct giving *giving = arg;
    replies_add(giving->steering, reply, giving);
}

/* No write fails these orders: they hold anyway, and the reply says so. */
static void on_stored(void *arg, enum outcome outcome, struct error *err)
{
    struct giving *giving = arg;
    struct steering *steering = giving->steering;
    const struct steering_key key = target_key(&giving->target);
    const char *why = nullptr;
    if (--giving->unstored)
        return;
    if (giving->edits.count && !target_selects(&giving->target))
        notice_order(steering->agent, &key, &giving->order, giving->call->origin->user);
    for (size_t i = 0; !why && i < giving->edits.count; i++) {
        const struct orders *stored = steering->stored[giving->edits.all[i].scope];
        why = stored ? orders_why_unstored(stored) : nullptr;
    }
    state_add(giving->call->reply, "not-stored", why);
    const json_int_t claim = giving->claim;
    giving->claim = 0; /* The call may end at once. The claim ends behind the order's message. */
    shared_orders_give(steering, &giving->edits, giving->call->reply, on_shared, giving);
    if (claim)
        drain_guard_release(steering, claim);
}

void giving_store(struct giving *giving)
{
    giving->unstored = giving->edits.count + 1;
    for (const struct order_edit *edit = giving->edits.all;
         edit != giving->edits.all + giving->edits.count; edit++)
        orders_give(giving->steering->stored[edit->scope], edit->name, &edit->order, on_stored,
                    giving);
    on_stored(giving, DONE, nullptr);
}
