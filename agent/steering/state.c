/*
 * The orders in the operational state: on each server, and by their tags. Any thread.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/orders/term.h"
#include "agent/steering/cover.h"
#include "agent/steering/internal.h"
#include "agent/steering/selection.h"
#include "base/array.h"

/* The grouping order-words, and the leaf team. */
static void add_words(const struct steering_order *order, bool has_weight, struct lyd_node *node)
{
    state_add(node, "kind", steering_order_name(order->kind));
    if (has_weight)
        state_add_number(node, "weight", (uint64_t)order->weight);
    state_add(node, "owner", *order->owner ? order->owner : nullptr);
    state_add(node, "reason", *order->reason ? order->reason : nullptr);
    state_add_time(node, "since", order->since);
    state_add_time(node, "until", term_end(order->since, order->until));
    state_add(node, "team", order->is_team ? "true" : nullptr);
}

static void add_origin(const struct steering_order *order, const char *tag, struct lyd_node *node)
{
    state_add(node, "source", steering_source_name(order->source));
    state_add(node, "tag", tag);
}

static void add_connections(int64_t connections, struct lyd_node *node)
{
    if (connections >= 0)
        state_add_number(node, "connections-left", (uint64_t)connections);
}

/* The servers. */

/* Fill a server's container "order". */
static void add_in_force(const struct steering *steering, const struct steering_record *record,
                         const char *tag, struct lyd_node *node)
{
    const struct steering_order *order = record->order;
    add_words(order, !steering_keeps_away(order->kind) && order->weight >= 0, node);
    add_origin(order, tag, node);
    state_add_flag(node, "configured", order->source == STEERING_OF_SETTING);
    if (order->kind != STEERING_ORDER_DRAIN && !order->leaves)
        return;
    const struct drain_progress progress = progress_of_real(steering, record);
    progress_add_members(steering, &progress, node);
    state_add_flag(node, "drained", progress.drained);
    add_connections(progress.connections, node);
    state_add_flag(node, "waits-for-persistence", order->ties);
}

/* What the state of one virtual server is added to. */
struct reading {
    const struct steering *steering;
    const struct entry *entry;
    struct lyd_node *copy;           /* Of the entry's node. It gets the state. */
    const struct lys_module *module; /* The orders are of another module than their parents. */
    struct cover cover;
};

static bool add_covering(struct reading *reading, size_t index, size_t number,
                         struct lyd_node *node)
{
    const struct steering_order *order = reading->cover.orders[index];
    struct lyd_node *row;
    char key[24];
    snprintf(key, sizeof(key), "%zu", number);
    if (lyd_new_list(node, reading->module, "covering-order", 0, &row, key))
        return false;
    add_words(order, order->kind == STEERING_ORDER_WEIGHT, row);
    add_origin(order, reading->cover.tags[index], row);
    return true;
}

/* Add the orders to a real server or a sorry server. Return false if out of memory. */
static bool add_orders(struct reading *reading, const struct steering_record *record,
                       const struct lyd_node *server, bool is_sorry)
{
    struct cover *cover = &reading->cover;
    struct lyd_node *added, *node = server ? edit_twin(server, reading->copy) : nullptr;
    const bool is_picky = is_sorry && !steering_is_removed(server);
    if (!node || (is_picky && !order_binds_sorry_server(record->order)))
        return true;
    cover_read(reading->steering, steering_record_key(record), server, cover);
    const struct steering_order *in_force = cover_decide(cover).order;
    const char *tag = nullptr;
    size_t number = 0;
    bool whole = true;
    for (size_t i = 0; i < cover->count; i++)
        if (cover->orders[i] == in_force) {
            tag = cover->tags[i];
            whole = add_covering(reading, i, ++number, node);
        }
    for (size_t i = 0; whole && i < cover->count; i++)
        if (cover->orders[i] != in_force &&
            (!is_picky || order_binds_sorry_server(cover->orders[i])))
            whole = add_covering(reading, i, ++number, node);
    if (!whole || lyd_new_inner(node, reading->module, "order", 0, &added))
        return false;
    add_in_force(reading->steering, record, tag, added);
    return true;
}

static bool add_leaving(const struct reading *reading, const struct steering_record *record)
{
    const struct steering_order *order = record->order;
    AUTO_FREE char *port = xformat("%u", (unsigned)record->port);
    struct lyd_node *row;
    if (lyd_new_list(reading->copy, reading->module, "leaving", 0, &row, record->address, port))
        return false;
    state_add_time(row, "since", order->since);
    state_add_time(row, "until", term_end(order->since, order->until));
    add_connections(progress_of_real(reading->steering, record).connections, row);
    return true;
}

static bool add_record(struct reading *reading, const struct steering_record *record)
{
    struct steering_key key = steering_record_key(record);
    const struct lyd_node *real = steering_configured_in(reading->entry->node, &key);
    key.sorry = true;
    const struct lyd_node *sorry = steering_configured_in(reading->entry->node, &key);
    return add_orders(reading, record, real, false) && add_orders(reading, record, sorry, true) &&
           (!leaf_is(real ? real : sorry, "removal", "deleted") ||
            !steering_drains(record->order) || add_leaving(reading, record));
}

enum outcome steering_add_orders(struct steering *steering, const struct entry *entry,
                                 struct lyd_node *copy, struct error *err)
{
    struct reading reading = {.steering = steering, .entry = entry, .copy = copy};
    const char *name = leaf_value(copy, "name");
    AUTO_FREE struct steering_row *rows = nullptr;
    size_t count;
    bool whole = true;
    steering_orders(steering->agent, name, &rows, &count);
    if (count)
        reading.module = ly_ctx_get_module_implemented(LYD_CTX(copy), "noria-operations");
    /* The core thread needs the lock for each check result, so it is held for one server. */
    for (size_t i = 0; whole && i < count; i++) {
        uv_mutex_lock(&steering->lock);
        const struct steering_record *record = steering_table_find(
            &steering->table, &(struct steering_key){name, rows[i].address, rows[i].port, false});
        if (record && record->order)
            whole = add_record(&reading, record);
        uv_mutex_unlock(&steering->lock);
    }
    cover_clear(&reading.cover);
    return whole ? DONE : fail_memory(err);
}

/* The tags. */

static int compare_tag_orders(const void *a, const void *b)
{
    const struct tag_order *one = a, *other = b;
    const int by_tag = strcmp(one->tag, other->tag);
    if (by_tag || one->order.since != other->order.since)
        return by_tag ? by_tag : one->order.since < other->order.since ? -1 : 1;
    return strcmp(one->virtual_server, other->virtual_server);
}

static void list_selectors(const struct hash_table *selectors, struct tag_orders *list)
{
    for (const struct steering_selector *at = nullptr; (at = hash_table_next(selectors, at));) {
        const struct steering_order *const orders[] = {at->drain, at->weight};
        for (size_t i = 0; at->source == STEERING_OF_TAG && i < COUNT(orders); i++)
            if (orders[i])
                ARRAY_APPEND(list->all, list->count, list->room,
                             {xstrdup(at->word),
                              xstrdup(at->virtual_server ? at->virtual_server : ""), *orders[i],
                              false});
    }
}

void tag_orders_read(struct steering *steering, struct tag_orders *list)
{
    *list = (struct tag_orders){0};
    uv_mutex_lock(&steering->lock);
    list_selectors(&steering->table.wide, list);
    list_selectors(&steering->table.teams, list);
    uv_mutex_unlock(&steering->lock);
    if (list->count)
        qsort(list->all, list->count, sizeof(*list->all), compare_tag_orders);
    for (size_t i = 1; i < list->count; i++)
        list->all[i].goes_on = !strcmp(list->all[i].tag, list->all[i - 1].tag) &&
                               list->all[i].order.since == list->all[i - 1].order.since;
}

void tag_orders_clear(struct tag_orders *list)
{
    for (size_t i = 0; i < list->count; i++) {
        free(list->all[i].tag);
        free(list->all[i].virtual_server);
    }
    free(list->all);
}

/* Count the servers that the orders of one tag cover. */
static size_t count_covered(struct agent *agent, const struct tag_order *orders, size_t count)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_configured(agent);
    CLEANUP(selection_clear) struct selection selection;
    json_auto_t *scopes = json_object();
    size_t covered = 0;
    for (size_t i = 0; i < count; i++)
        json_object_set(scopes, orders[i].virtual_server, json_true());
    selection_find(agent->schema, running,
                   &(struct steering_target){.source = STEERING_OF_TAG, .word = orders->tag},
                   &selection);
    for (size_t i = 0; i < selection.count; i++)
        covered += json_object_get(scopes, "") ||
                   json_object_get(scopes, steering_order_key(selection.servers[i]).virtual_server);
    return covered;
}

static void add_tag(struct agent *agent, const struct tag_order *orders, size_t count,
                    struct lyd_node *node)
{
    struct lyd_node *tag = state_add_row(node, "tag", orders->tag, nullptr), *row = nullptr;
    size_t number = 0;
    char key[24];
    state_add_number(tag, "real-servers", count_covered(agent, orders, count));
    for (const struct tag_order *at = orders; at < orders + count; at++) {
        if (!at->goes_on) {
            snprintf(key, sizeof(key), "%zu", ++number);
            row = state_add_row(tag, "order", key, nullptr);
            add_words(&at->order, at->order.kind == STEERING_ORDER_WEIGHT, row);
        }
        state_add(row, "virtual-server", *at->virtual_server ? at->virtual_server : nullptr);
    }
}

void steering_add_tags(struct steering *steering, struct lyd_node *node)
{
    CLEANUP(tag_orders_clear) struct tag_orders list;
    tag_orders_read(steering, &list);
    for (size_t first = 0, end = 0; first < list.count; first = end) {
        while (end < list.count && !strcmp(list.all[end].tag, list.all[first].tag))
            end++;
        add_tag(steering->agent, &list.all[first], end - first, node);
    }
}
