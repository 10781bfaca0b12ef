/*
 * Steering as operators see it.
 */
#include "agent/steering/backend.h"
#include "agent/event/mail_topic.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/orders/term.h"
#include "agent/steering/internal.h"
#include "agent/steering/judge.h"
#include "agent/steering/mib/notifications.h"
#include "agent/steering/operations.h"
#include "agent/steering/steering.h"
#include "base/clock.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* The state of one entry. The first thing that fails ends it. */
struct reading {
    struct steering *steering;
    struct lyd_node *node;
    const struct lys_module *module;
    struct steering_row *rows;
    size_t count;
    bool failed;
};

static void add(struct reading *reading, struct lyd_node *parent, const char *name,
                const char *value)
{
    struct error err = {0};
    reading->failed = reading->failed || state_add(parent, name, value, &err) != DONE;
    error_clear(&err);
}

static void add_number(struct reading *reading, struct lyd_node *parent, const char *name,
                       int64_t value)
{
    char text[24];
    snprintf(text, sizeof(text), "%" PRId64, value);
    add(reading, parent, name, text);
}

static void add_time(struct reading *reading, struct lyd_node *parent, const char *name,
                     int64_t time)
{
    char text[CLOCK_TEXT_SIZE];
    if (time)
        add(reading, parent, name, clock_text(time, text));
}

/* The grouping drain-state. */
static void add_drain_state(struct reading *reading, struct lyd_node *parent,
                            const struct steering_server *server)
{
    add_time(reading, parent, "since", clock_restated(server->order.since));
    add_time(reading, parent, "until", term_end(server->order.since, server->order.until));
    if (server->order.kind == STEERING_ORDER_LEAVE && server->connections >= 0)
        add_number(reading, parent, "connections-left", server->connections);
}

/* Return how far a real server's drain has come on all members. The caller holds the lock. */
static struct drain_progress find_progress(const struct steering *steering,
                                           const struct steering_key *key)
{
    const struct steering_record *record = steering_table_find(&steering->table, key);
    if (record && record->order && record->order->kind == STEERING_ORDER_DRAIN)
        return progress_of_real(steering, record);
    return (struct drain_progress){.connections = -1};
}

static void add_progress(struct reading *reading, struct lyd_node *parent,
                         const struct steering_row *row)
{
    struct steering *steering = reading->steering;
    const struct steering_key key = {leaf_value(reading->node, "name"), row->address, row->port};
    uv_mutex_lock(&steering->lock);
    const struct drain_progress progress = find_progress(steering, &key);
    reading->failed |= progress_add_members(steering, &progress, parent, NULL) != DONE;
    uv_mutex_unlock(&steering->lock);
    add(reading, parent, "drained", progress.drained ? "true" : "false");
    if (progress.connections >= 0)
        add_number(reading, parent, "connections-left", progress.connections);
}

static void add_order(struct reading *reading, struct lyd_node *real,
                      const struct steering_row *row)
{
    const struct steering_server *server = &row->server;
    const struct steering_order *order = &server->order;
    struct lyd_node *node;
    if (lyd_new_inner(real, reading->module, "order", 0, &node)) {
        reading->failed = true;
        return;
    }
    add(reading, node, "kind", steering_order_name(order->kind));
    if (order->kind == STEERING_ORDER_WEIGHT)
        add_number(reading, node, "weight", order->weight);
    if (*order->owner)
        add(reading, node, "owner", order->owner);
    if (*order->reason)
        add(reading, node, "reason", order->reason);
    add(reading, node, "configured", order->configured ? "true" : "false");
    if (order->kind == STEERING_ORDER_DRAIN) {
        add_progress(reading, node, row);
        add(reading, node, "waits-for-persistence", order->ties ? "true" : "false");
    }
    add_drain_state(reading, node, server);
}

static void add_leaving(struct reading *reading, const struct steering_row *row)
{
    struct lyd_node *node;
    char port[8];
    snprintf(port, sizeof(port), "%u", (unsigned)row->port);
    if (lyd_new_list(reading->node, reading->module, "leaving", 0, &node, row->address, port))
        reading->failed = true;
    else
        add_drain_state(reading, node, &row->server);
}

static enum outcome fill(struct backend *backend, const struct entry *entry, struct lyd_node *node,
                         struct error *err)
{
    struct reading reading = {.steering = backend->agent->steering, .node = node};
    reading.module = ly_ctx_get_module_implemented(LYD_CTX(node), "noria-operations");
    reading.failed =
        !steering_orders(backend->agent, leaf_value(node, "name"), &reading.rows, &reading.count);
    for (size_t i = 0; i < reading.count && !reading.failed; i++) {
        const struct steering_row *row = &reading.rows[i];
        const struct lyd_node *real = steering_configured_in(
            entry->node, &(struct steering_key){.address = row->address, .port = row->port});
        struct lyd_node *copy = real ? edit_twin(real, node) : NULL;
        if (copy)
            add_order(&reading, copy, row);
        else if (!real && row->server.order.kind == STEERING_ORDER_LEAVE)
            add_leaving(&reading, row);
    }
    free(reading.rows);
    return reading.failed ? fail_memory(err)
                          : serving_add_state(backend->agent->steering, node, err);
}

static enum outcome steering_operational(struct backend *backend,
                                         const struct state_request *request, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        const struct lysc_node *list = request->entries[i]->unit->list;
        if (!strcmp(request->entries[i]->unit->top->name, "host-orders"))
            outcome = hosts_read(backend->agent->steering, request->nodes[i], err);
        if (list && !strcmp(list->name, "virtual-server"))
            outcome = fill(backend, request->entries[i], request->nodes[i], err);
    }
    return outcome;
}

static void judge_reals(struct agent *agent, const char *name, struct judgement *judgement)
{
    struct steering_row *rows;
    size_t count;
    judgement->failed |= !steering_orders(agent, name, &rows, &count);
    for (size_t i = 0; i < count; i++) {
        const struct steering_key key = {name, rows[i].address, rows[i].port};
        struct steering_order *order = &rows[i].server.order;
        uv_mutex_lock(&agent->steering->lock);
        order->drained = find_progress(agent->steering, &key).drained;
        uv_mutex_unlock(&agent->steering->lock);
        steering_judge_real(&key, order, judgement);
    }
    free(rows);
}

static void judge_orders(struct backend *backend, const struct snapshot *running,
                         struct judgement *judgement)
{
    struct agent *agent = backend->agent;
    struct order order;
    char **names;
    size_t count;
    if (serving_has_orders(agent->steering))
        EACH_ENTRY(backend->schema, running, SERVERS, entry)
            if (serving_stands_by(agent->steering, leaf_value(entry->node, "name"), &order))
                steering_judge_stand_by(entry->node, &order, judgement);
    judgement->failed |= !steering_ordered(agent, STEERING_ORDER_NONE, &names, &count);
    for (size_t i = 0; i < count; i++)
        judge_reals(agent, names[i], judgement);
    steering_names_free(names, count);
}

static const char *const claims[] = {"/noria-operations:host-orders", NULL};
static const char *const follows[] = {"/noria-virtual-server:virtual-servers", NULL};

static const struct yang_module modules[] = {{.name = "noria-operations"}, {.name = NULL}};

static const struct mail_topic topics[] = {{.kind = MAIL_ORDER, .module = "noria-operations"},
                                           {.kind = 0}};

const struct backend_ops steering_backend = {
    .name = "steering",
    .summary = "orders on real servers: drain, force, weights",
    .claims = claims,
    .follows = follows,
    .operations = steering_operations,
    .modules = modules,
    .notifications = steering_notifications,
    .mail_topics = topics,
    .conditions = &steering_conditions,
    .start = backend_start_at_once,
    /* It learns of changes at the end of a transaction (steering_transaction_ended()). */
    .prepare = serving_prepare,
    .apply = backend_step_nothing,
    .revert = backend_step_nothing,
    .release = serving_release,
    .operational = steering_operational,
    .judge = judge_orders,
};
