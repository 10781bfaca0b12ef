#include "agent/steering/cover.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/orders/term.h"
#include "agent/steering/internal.h"
#include "agent/steering/notices.h"
#include "agent/steering/selection.h"
#include "base/array.h"
#include "base/clock.h"
#include "base/text.h"

/* An event for each server of a larger order would push all other events out of the log. */
constexpr size_t TOLD_SERVERS_MAX = 1000;

/* Reading. */

/* Two nodes with one address and port may have the same tag. */
static void add(struct cover *cover, const struct steering_order *order, const char *tag)
{
    for (size_t i = 0; i < cover->count; i++)
        if (cover->orders[i] == order)
            return;
    if (!order)
        return;
    array_grow((void *)&cover->tags, cover->count, &cover->tag_room, sizeof(*cover->tags));
    cover->tags[cover->count] = tag;
    ARRAY_APPEND(cover->orders, cover->count, cover->room, order);
}

static void add_selected(const struct steering_table *table, enum steering_source source,
                         const char *word, const char *virtual_server, struct cover *cover)
{
    const char *const scopes[] = {nullptr, virtual_server};
    const char *tag = source == STEERING_OF_TAG ? word : nullptr;
    for (size_t i = 0; i < COUNT(scopes); i++) {
        const struct steering_selector *selector =
            steering_table_selector(table, source, word, scopes[i]);
        if (selector) {
            add(cover, selector->drain, tag);
            add(cover, selector->weight, tag);
        }
    }
}

/* Return the tag for which release 0.8.0 has stored an order under this server, or nullptr. */
static const char *find_tag_of_copy(const struct steering_order *order,
                                    const struct lyd_node *const nodes[2])
{
    for (size_t i = 0; order && order->source == STEERING_OF_TAG && i < 2; i++)
        CHILDREN(nodes[i], "tag", tag)
            if (target_hash_tag(lyd_get_value(tag)) == order->tag_hash)
                return lyd_get_value(tag);
    return nullptr;
}

void cover_read(const struct steering *steering, struct steering_key key,
                const struct lyd_node *node, struct cover *cover)
{
    const struct steering_table *table = &steering->table;
    const bool is_sorry = node && !strcmp(LYD_NAME(node), "sorry-server");
    const struct lyd_node *const nodes[] = {node, node ? steering_find_twin(node) : nullptr};
    const struct lyd_node *real = nodes[is_sorry];
    key.sorry = false;
    cover->count = 0;
    cover->record = steering_table_find(table, &key);
    for (size_t i = 0; cover->record && i < SLOTS; i++)
        add(cover, cover->record->own[i], find_tag_of_copy(cover->record->own[i], nodes));
    if (child_node(real, "maintenance")) {
        cover->setting = steering_order_in(real);
        add(cover, &cover->setting, nullptr);
    }
    if (steering_is_removed(nodes[0]) || steering_is_removed(nodes[1])) {
        cover->removal = steering_removal_in(node);
        add(cover, &cover->removal, nullptr);
    }
    if (!table->wide.count && !table->teams.count)
        return;
    if (real || (node && steering_sorry_is_checked(lyd_parent(node), node)))
        add_selected(table, STEERING_OF_HOST, key.address, key.virtual_server, cover);
    for (size_t i = 0; i < COUNT(nodes); i++)
        CHILDREN(nodes[i], "tag", tag)
            add_selected(table, STEERING_OF_TAG, lyd_get_value(tag), key.virtual_server, cover);
}

bool cover_has_orders(const struct steering *steering)
{
    return steering->table.ordered || steering->table.wide.count || steering->table.teams.count;
}

struct order_in_force cover_decide(const struct cover *cover)
{
    return order_in_force(cover->orders, cover->count);
}

void cover_clear(struct cover *cover)
{
    free((void *)cover->orders);
    free((void *)cover->tags);
}

void cover_describe(struct text *text, const struct steering_order *order, const char *tag,
                    const char *address)
{
    const char *kind =
        order->kind == STEERING_ORDER_WEIGHT ? "order" : steering_order_name(order->kind);
    if (order->source == STEERING_OF_SETTING)
        text_add_string(text, "its setting maintenance");
    else if (tag)
        text_printf(text, "the %s of the tag %s", kind, tag);
    else if (order->source == STEERING_OF_HOST || order->source == STEERING_OF_MEMBER)
        text_printf(text, "the drain of the host %s", address);
    else
        text_printf(text, "its own %s", kind);
    if (*order->owner)
        text_printf(text, " from %s", order->owner);
    if (*order->reason)
        text_printf(text, " (%s)", order->reason);
}

static int32_t weight_of(struct order_in_force found)
{
    return found.weight ? found.weight->weight : STEERING_WEIGHT_CONFIGURED;
}

struct steering_effect cover_effect(const struct steering *steering, const struct steering_key *key,
                                    const struct lyd_node *node, struct cover *cover)
{
    cover_read(steering, *key, node, cover);
    const bool is_removed = steering_is_removed(node);
    for (size_t i = 0; i < cover->count && !is_removed; i++) /* The removal is its twin's. */
        if (cover->orders[i]->kind == STEERING_ORDER_LEAVE)
            cover->orders[i] = cover->orders[--cover->count];
    const struct order_in_force found = cover_decide(cover);
    if (!found.order || (key->sorry && !is_removed && !order_binds_sorry_server(found.order)))
        return (struct steering_effect){.weight = STEERING_WEIGHT_CONFIGURED};
    const struct steering_order *held = cover->record ? cover->record->order : nullptr;
    return (struct steering_effect){found.order->kind, weight_of(found),
                                    held && held->kind == found.order->kind && held->drained};
}

/* Following. */

/* An order that a server's node has is dated when it comes into force. */
static bool is_undated(const struct steering_order *order)
{
    return order->source == STEERING_OF_SETTING || order->source == STEERING_OF_REMOVAL;
}

static bool is_same_order(const struct steering_order *held, const struct steering_order *order)
{
    return held && held->kind == order->kind &&
           (is_undated(order) ? held->source == order->source : held->since == order->since);
}

/* By a clock that nobody sets: a jump of the time of day must not cut connections off. */
static void start_clock(struct steering_order *order)
{
    order->begun = uv_hrtime();
    order->due = order->until ? order->begun + (uint64_t)term_rest(order->since, order->until) : 0;
}

/* Give a server the whole time of a drain that was ordered before it covered that server. */
static void postpone(struct steering_order *order)
{
    order->until += clock_now() - order->since;
    order->until -= term_is_duration(order->since, order->until);
}

/* Return the order in force with its progress. `held` is the former result, or nullptr. */
static struct steering_order go_on(const struct steering *steering, struct order_in_force found,
                                   const struct steering_order *held,
                                   const struct steering_order *fresh)
{
    struct steering_order next = *found.order;
    next.weight = weight_of(found);
    next.leaves = found.removal;
    if (is_same_order(held, &next)) {
        next.since = held->since;
        next.until = found.order == fresh ? next.until : held->until;
        next.drained = held->drained;
        next.begun = held->begun;
        next.due = held->due;
    } else if (is_undated(&next)) {
        next.since = clock_now();
        next.until += next.until ? next.since : 0;
    }
    /* No other order brings a removed server back into the table, or hides what it has lost. */
    const bool goes_on_leaving = held && held->leaves && next.leaves;
    if (goes_on_leaving || is_same_order(held, found.order))
        next.loss = held->loss;
    /* After a crash, the stored progress may be that of a drain which has ended since. */
    const bool is_new = !is_same_order(held, found.order) && !steering->starting;
    if (is_new && held && held->kind == next.kind)
        next.drained = held->drained;
    if (goes_on_leaving && next.kind != STEERING_ORDER_DOWN)
        next.drained |= !steering_keeps_connections(held);
    if (is_new && found.order != fresh && !is_undated(&next) && next.until &&
        steering_drains(&next))
        postpone(&next);
    if (!next.begun || found.order == fresh)
        start_clock(&next);
    return next;
}

static bool has_same_facts(const struct steering_order *one, const struct steering_order *other)
{
    return one->kind == other->kind && one->begun == other->begun && one->weight == other->weight &&
           one->leaves == other->leaves && one->drained == other->drained &&
           one->ties == other->ties && !strcmp(one->owner, other->owner) &&
           !strcmp(one->reason, other->reason);
}

/* Report the drain that a change ends or begins, and ask the other members about a new one. */
static void tell_change(struct steering *steering, struct steering_record *record,
                        const struct steering_order *held, const struct steering_order *next)
{
    const struct steering_key key = steering_record_key(record);
    if (held->kind == next->kind || steering->starting)
        return;
    record->told = uv_hrtime();
    if (steering->follows_many)
        return;
    if (steering_drains(held))
        notice_drain(steering->agent, &key, held, "cancelled", record->connections);
    if (steering_drains(next))
        notice_drain(steering->agent, &key, next, "started", -1);
}

static void put(struct steering *steering, struct steering_record *record,
                const struct steering_order *next)
{
    static const struct steering_order none;
    const struct steering_order *held = record->order ? record->order : &none;
    tell_change(steering, record, held, next);
    if (drains_keeps(held) || drains_keeps(next))
        state_file_changed(steering->drains);
    uv_mutex_lock(&steering->lock);
    if (held->kind != next->kind)
        record->connections = -1;
    if (held->kind != next->kind && next->kind == STEERING_ORDER_DRAIN && !steering->starting)
        record->question = progress_ask(steering);
    else if (held->kind == STEERING_ORDER_DRAIN || held->leaves || next->leaves)
        progress_soon(steering);
    steering_record_order(&steering->table, record, next);
    uv_mutex_unlock(&steering->lock);
    steering->order_generation++;
    steering_note(steering, record->service);
}

void cover_follow_server(struct steering *steering, const struct steering_key *key,
                         const struct steering_order *fresh)
{
    const struct agent *agent = steering->agent;
    const struct lyd_node *own = steering_find_server(agent, agent->running, key);
    const struct lyd_node *node =
        own ? own : steering_find_server(agent, steering_typed(agent), key);
    CLEANUP(cover_clear) struct cover cover = {0};
    cover_read(steering, *key, node, &cover);
    const struct order_in_force found = cover_decide(&cover);
    if (!found.order && !cover.record)
        return;
    uv_mutex_lock(&steering->lock);
    struct steering_record *record = steering_table_add(&steering->table, key);
    uv_mutex_unlock(&steering->lock);
    struct steering_order next = {0};
    if (found.order)
        next = go_on(steering, found, record->order, fresh);
    /* Only other members have the server, so this one has no clients to wait for. */
    next.drained |= next.kind == STEERING_ORDER_DRAIN && node && !own && !next.leaves;
    if (record->order ? !has_same_facts(record->order, &next) : next.kind != STEERING_ORDER_NONE)
        put(steering, record, &next);
    if (steering_record_is_empty(record))
        steering_note(steering, record->service);
    uv_mutex_lock(&steering->lock);
    steering_tidy(steering, record);
    uv_mutex_unlock(&steering->lock);
}

/* A record may go while it is followed, so its key must not borrow from it. */
static void follow_record(struct steering *steering, const struct steering_record *record,
                          const struct steering_order *fresh)
{
    AUTO_FREE char *address = xstrdup(record->address);
    cover_follow_server(steering,
                        &(struct steering_key){record->service->name, address, record->port, false},
                        fresh);
}

static void follow_selected(struct steering *steering, const struct snapshot *snapshot,
                            const struct steering_target *target,
                            const struct steering_order *fresh, json_t *reached)
{
    CLEANUP(selection_clear) struct selection selection;
    selection_find(steering->agent->schema, snapshot, target, &selection);
    steering->follows_many = selection.count > TOLD_SERVERS_MAX;
    for (size_t i = 0; i < selection.count; i++) {
        const struct steering_key key = steering_order_key(selection.servers[i]);
        json_object_set(reached, key.virtual_server, json_true());
        cover_follow_server(steering, &key, fresh);
    }
    steering->follows_many = false;
}

void cover_follow_target(struct steering *steering, const struct steering_target *target,
                         const struct steering_order *fresh, json_t *reached)
{
    const struct agent *agent = steering->agent;
    follow_selected(steering, agent->running, target, fresh, reached);
    if (steering_typed(agent) != agent->running)
        follow_selected(steering, steering_typed(agent), target, fresh, reached);
}

/* Follow the servers of a list that have no order in force yet, but get one. */
static void follow_list(struct steering *steering, const struct lyd_node *server, const char *list,
                        struct cover *cover)
{
    const bool selects = steering->table.wide.count || steering->table.teams.count;
    CHILDREN(server, list, node) {
        if (!selects && !child_node(node, "maintenance") && !steering_is_removed(node))
            continue;
        const struct steering_key key = steering_order_key(node);
        cover_read(steering, key, node, cover);
        if (cover->count && !(cover->record && cover->record->order))
            cover_follow_server(steering, &key, nullptr);
    }
}

void cover_follow_virtual(struct steering *steering, const char *name)
{
    const struct agent *agent = steering->agent;
    const struct steering_service *service = steering_table_service(&steering->table, name);
    CLEANUP(cover_clear) struct cover cover = {0};
    for (const struct steering_record *record = service ? service->records : nullptr, *next; record;
         record = next) {
        next = record->next_of_service;
        if (steering_record_has_orders(record))
            follow_record(steering, record, nullptr);
    }
    const struct lyd_node *const servers[] = {
        steering_find_virtual(agent, name),
        lookup_node(agent->schema, steering_typed(agent), STEERING_SERVERS, name)};
    for (size_t i = 0; i < 1U + (servers[0] != servers[1]); i++) {
        follow_list(steering, servers[i], "real-server", &cover);
        follow_list(steering, servers[i], "sorry-server", &cover);
    }
}
