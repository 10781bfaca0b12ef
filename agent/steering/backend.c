/*
 * Steering as operators see it.
 */
#include "agent/steering/backend.h"
#include "agent/event/mail_topic.h"

#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/internal.h"
#include "agent/steering/judge.h"
#include "agent/steering/mib/notifications.h"
#include "agent/steering/operations.h"
#include "agent/steering/removed.h"
#include "agent/steering/steering.h"

static enum outcome steering_operational(struct backend *backend,
                                         const struct state_request *request, struct error *err)
{
    struct steering *steering = backend->agent->steering;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        const struct unit *unit = request->entries[i]->unit;
        if (!strcmp(unit->top->name, "host-orders"))
            hosts_read(steering, request->nodes[i]);
        if (!strcmp(unit->top->name, "tag-orders"))
            steering_add_tags(steering, request->nodes[i]);
        if (!unit->list || strcmp(unit->list->name, "virtual-server") != 0)
            continue;
        outcome = steering_add_orders(steering, request->entries[i], request->nodes[i], err);
        serving_add_state(steering, request->nodes[i]);
    }
    return outcome;
}

static void judge_reals(struct agent *agent, const struct snapshot *running, const char *name,
                        struct judgement *judgement)
{
    struct steering *steering = agent->steering;
    AUTO_FREE struct steering_row *rows = NULL;
    size_t count;
    const bool has_sorry =
        child_node(lookup_node(agent->schema, running, STEERING_SERVERS, name), "sorry-server");
    steering_orders(agent, name, &rows, &count);
    for (size_t i = 0; i < count; i++) {
        struct steering_key key = {name, rows[i].address, rows[i].port, false};
        struct steering_order *order = &rows[i].server.order;
        uv_mutex_lock(&steering->lock);
        const struct steering_record *record = steering_table_find(&steering->table, &key);
        order->drained = record && record->order && progress_of_real(steering, record).drained;
        uv_mutex_unlock(&steering->lock);
        const struct lyd_node *node =
            has_sorry ? steering_find_server(agent, running, &key) : nullptr;
        key.sorry = node && steering_key_of(node, name).sorry;
        steering_judge_real(&key, order, judgement);
        if (rows[i].server.stay == STAY_SERVING)
            steering_judge_backup(&key, judgement);
    }
}

/* Return an object whose keys are the hosts whose drain a real server shows. */
static json_t *list_shown_hosts(const struct steering *steering)
{
    json_t *shown = json_object();
    EACH_ORDERED(&steering->table, record)
        if (!record->order->is_team && (record->order->source == STEERING_OF_HOST ||
                                        record->order->source == STEERING_OF_MEMBER))
            json_object_set(shown, record->address, json_true());
    return shown;
}

static void judge_selectors(struct steering *steering, struct judgement *judgement)
{
    CLEANUP(tag_orders_clear) struct tag_orders tags;
    tag_orders_read(steering, &tags);
    for (size_t i = 0; i < tags.count; i++)
        if (!tags.all[i].goes_on)
            steering_judge_tag(tags.all[i].tag, &tags.all[i].order, judgement);
    uv_mutex_lock(&steering->lock);
    json_auto_t *shown = list_shown_hosts(steering);
    for (const struct steering_selector *host = NULL; (host = hosts_next_drain(steering, host));)
        if (!json_object_get(shown, host->word))
            steering_judge_host(host->word, host->drain, judgement);
    uv_mutex_unlock(&steering->lock);
}

static void judge_orders(struct backend *backend, const struct snapshot *running,
                         struct judgement *judgement)
{
    struct agent *agent = backend->agent;
    struct order order;
    char **names;
    size_t count;
    if (serving_has_orders(agent->steering))
        EACH_ENTRY(backend->schema, running, STEERING_SERVERS, entry)
            if (serving_stands_by(agent->steering, leaf_value(entry->node, "name"), &order))
                steering_judge_stand_by(entry->node, &order, judgement);
    if (agent->steering)
        judge_selectors(agent->steering, judgement);
    steering_ordered(agent, STEERING_ORDER_NONE, &names, &count);
    for (size_t i = 0; i < count; i++)
        judge_reals(agent, running, names[i], judgement);
    steering_names_free(names, count);
}

static const char *const claims[] = {"/noria-operations:host-orders",
                                     "/noria-operations:tag-orders", NULL};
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
    .apply = removed_apply,
    .revert = backend_step_nothing,
    .release = serving_release,
    .operational = steering_operational,
    .judge = judge_orders,
};
