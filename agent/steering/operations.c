/*
 * The operations of noria-operations: orders on real servers, one by one or by a selection.
 */
#include "agent/steering/operations.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/drain_guard.h"
#include "agent/steering/internal.h"
#include "agent/steering/notices.h"
#include "agent/steering/selection.h"
#include "agent/steering/steering.h"
#include "agent/transaction/operations.h"
#include "base/text.h"

#define SECOND ((int64_t)1000000000)
#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"

/* A call at work: it ends when the orders on all of its real servers are stored. */
struct giving {
    struct backend_call *call;
    size_t waiting; /* orders that are not stored yet, and one while more are given */
    size_t given;
    bool all; /* of a virtual server, or of a selection */
    struct steering_order order;
    struct text targets; /* for the other members of a group: each ended by a zero */
    json_t *reached;     /* of a selection: its keys are virtual servers; owned, or NULL */
    enum outcome outcome;
};

/* All at once of a virtual server. */
static void tell(const struct giving *giving)
{
    const struct backend_call *call = giving->call;
    const struct lyd_node *target = lyd_parent(call->request);
    struct steering_key key = {.virtual_server = leaf_value(target, "name")};
    if (!giving->all)
        key = steering_key_of(target, leaf_value(lyd_parent(target), "name"));
    notice_order(call->backend->agent, &key, &giving->order, call->origin->user);
}

static void tell_selection(const struct giving *giving)
{
    const struct backend_call *call = giving->call;
    notice_selection(call->backend->agent, call->request, giving->reached, &giving->order,
                     call->origin->user);
}

static void end_one(struct giving *giving)
{
    if (--giving->waiting)
        return;
    if (giving->outcome == DONE && giving->reached)
        tell_selection(giving);
    else if (giving->outcome == DONE && giving->given)
        tell(giving);
    if (giving->outcome == DONE && giving->all)
        state_add_number(giving->call->reply, "real-servers", giving->given);
    const struct order order = steering_general_order(&giving->order);
    if (giving->outcome == DONE)
        shared_orders_give(giving->call->backend->agent->steering, giving->call, ORDER_ON_REAL,
                           giving->targets.data, giving->targets.length, &order);
    else
        call_done(giving->call, giving->outcome);
    text_free(&giving->targets);
    json_decref(giving->reached);
    free(giving);
}

static void stored(void *arg, enum outcome outcome, struct error *err)
{
    struct giving *giving = arg;
    if (outcome != DONE && giving->outcome == DONE) {
        giving->outcome = outcome;
        error_move(&giving->call->error, err);
    }
    end_one(giving);
}

/* Input. */

static enum outcome read_order(struct backend_call *call, enum steering_order_kind kind,
                               struct steering_order *order)
{
    struct order given;
    enum outcome outcome = order_of_call(call, kind, &given);
    *order = (struct steering_order){.kind = kind, .since = given.since, .until = given.until};
    if (kind == STEERING_ORDER_NONE || outcome != DONE)
        return outcome;
    memcpy(order->owner, given.owner, sizeof(order->owner));
    memcpy(order->reason, given.reason, sizeof(order->reason));
    const uint64_t timeout = leaf_number(call->request, "timeout");
    order->ties = steering_waits_for_ties(call->request);
    order->weight = (int32_t)leaf_number(call->request, "weight");
    if (timeout)
        order->until = order->since + (int64_t)timeout * SECOND;
    return DONE;
}

/* Orders. */

static void give(struct giving *giving, const struct steering_key *key,
                 const struct steering_order *order)
{
    struct agent *agent = giving->call->backend->agent;
    struct steering_order next = *order;
    if (order->kind == STEERING_ORDER_NONE)
        steering_configured_order(agent, key, &next);
    char target[ORDER_TARGET_SIZE];
    steering_target_of_key(key, target);
    text_add(&giving->targets, target, strlen(target) + 1);
    giving->waiting++;
    giving->given++;
    steering_set_order(agent, key, &next, stored, giving);
}

/* Return the key under which a real server or a sorry server has its order. */
static struct steering_key key_of_order(const struct lyd_node *server)
{
    struct steering_key key = steering_key_of(server, leaf_value(lyd_parent(server), "name"));
    key.sorry = false;
    return key;
}

/* Whether an order on a real server waits for the disk. A resume comes after it. */
static bool is_coming(const struct agent *agent, const struct steering_key *key)
{
    char target[ORDER_TARGET_SIZE];
    steering_target_of_key(key, target);
    return orders_coming_kind(agent->steering->orders, target);
}

/* Whether an order can be given: who leaves cannot be kept, and what is not there not taken back.
 */
static enum outcome check(struct backend_call *call, const struct steering_key *key,
                          enum steering_order_kind kind)
{
    struct steering_server now;
    steering_read(call->backend->agent, key, &now);
    if (steering_blocks_orders(&now.order))
        return refuse(&call->error, TAG_IN_USE, NULL,
                      "%s port %u is not enabled any more and leaves gracefully: enable it first.",
                      key->address, (unsigned)key->port);
    if (!kind && is_coming(call->backend->agent, key))
        return DONE;
    if (!kind && (!now.order.kind || now.order.yields))
        return refuse(&call->error, TAG_DATA_MISSING, NULL,
                      "There is no order on %s port %u that could be taken back.", key->address,
                      (unsigned)key->port);
    if (!kind && now.order.host)
        return refuse(&call->error, TAG_IN_USE, NULL,
                      "All of the host %s drains: 'noria resume --host %s', the RPC resume-host, "
                      "ends that. For this real server alone, use 'noria call virtual-server %s "
                      "real-server %s %u force-up'.",
                      key->address, key->address, key->virtual_server, key->address,
                      (unsigned)key->port);
    if (!kind && now.order.configured)
        return refuse(&call->error, TAG_IN_USE, NULL,
                      "The configuration has %s port %u in maintenance: delete its container "
                      "maintenance instead, by 'noria delete virtual-server %s real-server %s %u "
                      "maintenance' and 'noria commit'.",
                      key->address, (unsigned)key->port, key->virtual_server, key->address,
                      (unsigned)key->port);
    return DONE;
}

static void give_one(struct giving *giving, const struct lyd_node *real,
                     const struct steering_order *order)
{
    struct backend_call *call = giving->call;
    struct steering_key key = steering_key_of(real, leaf_value(lyd_parent(real), "name"));
    giving->outcome = check(call, &key, order->kind);
    if (giving->outcome != DONE)
        return;
    give(giving, &key, order);
}

/* All that the call's snapshot has of a virtual server, and that an order can be given on. */
static void give_all(struct giving *giving, const struct lyd_node *server,
                     const struct steering_order *order)
{
    struct backend_call *call = giving->call;
    struct agent *agent = call->backend->agent;
    const char *name = leaf_value(server, "name");
    CHILDREN(lookup_node(agent->schema, call->running, UNIT, name), "real-server", child) {
        struct steering_key key = steering_key_of(child, name);
        struct steering_server now;
        steering_read(agent, &key, &now);
        if (!steering_blocks_orders(&now.order) &&
            (order->kind || is_coming(agent, &key) || steering_is_operators(&now.order)))
            give(giving, &key, order);
    }
    CHILDREN(order->kind ? NULL : lookup_node(agent->schema, call->running, UNIT, name),
             "sorry-server", sorry) {
        const struct steering_key key = key_of_order(sorry);
        struct steering_server now;
        steering_read(agent, &key, &now);
        if (now.order.selector && !steering_find_twin(sorry))
            give(giving, &key, order);
    }
}

/* The order has one date for all of its real servers. */
static void date_order(struct giving *giving, const struct lyd_node *target)
{
    const struct agent *agent = giving->call->backend->agent;
    if (!giving->all) {
        hosts_date_real(agent->steering, leaf_value(target, "address"), &giving->order);
        return;
    }
    const char *name = leaf_value(target, "name");
    CHILDREN(lookup_node(agent->schema, giving->call->running, UNIT, name), "real-server", real)
        hosts_date_real(agent->steering, leaf_value(real, "address"), &giving->order);
}

/* Only this node's real servers can be judged. @param real NULL means all. */
static enum outcome guard(struct backend_call *call, const struct lyd_node *real)
{
    const struct agent *agent = call->backend->agent;
    const char *name = leaf_value(lyd_parent(real ? real : call->request), "name");
    const struct lyd_node *server = lookup_node(agent->schema, agent->running, UNIT, name);
    return server ? drain_guard(call, server, (struct drain_scope){.real = real}) : DONE;
}

/* An action has the name of the order that it gives. "resume" is no order's name: it gives none. */
static void run_action(struct backend *backend, struct backend_call *call)
{
    const enum steering_order_kind kind = steering_order_kind_of(LYD_NAME(call->request));
    struct giving *giving = xmalloc(sizeof(*giving));
    const struct lyd_node *target = lyd_parent(call->request);
    *giving = (struct giving){.call = call, .waiting = 1};
    giving->all = strcmp(LYD_NAME(target), "real-server") != 0;
    giving->outcome = read_order(call, kind, &giving->order);
    date_order(giving, target);
    if (giving->outcome == DONE && steering_takes_out(kind))
        giving->outcome = guard(call, giving->all ? NULL : target);
    if (giving->outcome == DONE && giving->all)
        give_all(giving, target, &giving->order);
    else if (giving->outcome == DONE)
        give_one(giving, target, &giving->order);
    end_one(giving);
}

/* Orders for a tag, and for a host's present servers. */

/* The reply has room for one warning. Takes ownership of the text. */
static void warn(struct backend_call *call, char *text)
{
    if (!child_node(call->reply, "warning"))
        state_add(call->reply, "warning", text);
    free(text);
}

static bool has_same_selection(const struct steering_order *one, const struct steering_order *other)
{
    return one->selector == other->selector && one->tag_hash == other->tag_hash;
}

/* Whether a server is out by an order that a drain of many servers must not take over. */
static bool keeps_own_order(struct agent *agent, const struct steering_key *key,
                            const struct steering_order *now, const struct steering_order *order)
{
    const bool lasts =
        now->kind == STEERING_ORDER_DRAIN || (now->kind == STEERING_ORDER_DOWN && !now->until);
    if (!lasts || !steering_is_operators(now) || is_coming(agent, key))
        return false;
    const struct steering_record *record = steering_table_find(&agent->steering->table, key);
    return !has_same_selection(now, order) || (order->selector == STEERING_BY_TAG &&
                                               progress_of_real(agent->steering, record).drained);
}

/* Whether an order for a selection changes one of its servers, whose order is `now`. */
static bool is_concerned(const struct giving *giving, const struct steering_key *key,
                         const struct steering_order *now)
{
    struct agent *agent = giving->call->backend->agent;
    const struct steering_order *order = &giving->order;
    const char *reason = leaf_value(giving->call->request, "reason");
    if (steering_blocks_orders(now))
        return false;
    if (order->kind)
        return order->kind != STEERING_ORDER_DRAIN || !keeps_own_order(agent, key, now, order);
    if (order->selector == STEERING_BY_ADDRESS)
        return now->selector == order->selector;
    return is_coming(agent, key) ||
           (steering_is_operators(now) && (!reason || !strcmp(reason, now->reason)));
}

/* A server has one order, so an order for a tag may end what somebody has ordered for another. */
static void warn_of_other_order(const struct giving *giving, const struct steering_key *key,
                                const struct steering_order *now, bool is_changed)
{
    const struct steering_order *order = &giving->order;
    const bool drains = order->kind == STEERING_ORDER_DRAIN;
    if (order->selector != STEERING_BY_TAG || !steering_is_operators(now) ||
        !steering_takes_out(now->kind) || !(drains || is_changed) ||
        (has_same_selection(now, order) && order->kind != STEERING_ORDER_WEIGHT))
        return;
    warn(giving->call,
         xformat("%s port %u of %s %s a %s by %s%s.", key->address, (unsigned)key->port,
                 key->virtual_server, drains ? "already has" : "serves again, although it had",
                 steering_order_name(now->kind), now->owner,
                 drains ? ", which a resume of this tag ends, too" : ""));
}

/* Whether a server stays out for work on its host. If so, warn of the first such server. */
static bool stays_out(struct backend_call *call, const struct steering_key *key)
{
    struct steering_order below;
    steering_configured_order(call->backend->agent, key, &below);
    if (!steering_takes_out(below.kind))
        return false;
    warn(call, xformat("%s port %u of %s stays out of service, by %s.", key->address,
                       (unsigned)key->port, key->virtual_server,
                       below.host ? "the drain of its host" : "its setting maintenance"));
    return true;
}

static enum outcome guard_selection(struct backend_call *call, const struct selection *selection)
{
    const struct agent *agent = call->backend->agent;
    for (size_t i = 0; i < selection->count; i++) {
        const struct lyd_node *shared = lyd_parent(selection->servers[i]);
        if (i && shared == lyd_parent(selection->servers[i - 1]))
            continue;
        const struct lyd_node *own =
            lookup_node(agent->schema, agent->running, UNIT, leaf_value(shared, "name"));
        if (own && drain_guard(call, own, selection->scope) != DONE)
            return REFUSED;
    }
    return DONE;
}

/* A host may have got another team's server since its drain, and the resume does not reach that. */
static enum outcome narrow_to_drained(const struct giving *giving, struct selection *selection)
{
    size_t kept = 0;
    for (size_t i = 0; i < selection->count; i++) {
        const struct steering_key key = key_of_order(selection->servers[i]);
        struct steering_server now;
        steering_read(giving->call->backend->agent, &key, &now);
        if (is_concerned(giving, &key, &now.order))
            selection->servers[kept++] = selection->servers[i];
    }
    struct backend_call *call = giving->call;
    if (kept)
        selection->count = kept;
    else if (!selection_allows_whole_host(call) &&
             selection_check(call, selection, "resume") != DONE)
        return call->error.outcome;
    else if (hosts_have_order(call->backend->agent->steering, selection->word))
        return refuse(&call->error, TAG_ACCESS_DENIED, NULL,
                      "The drain of %s is for the whole host. The user %s may not end that.",
                      selection->word, call->origin->user);
    else
        return refuse(&call->error, TAG_DATA_MISSING, NULL,
                      "There is no order for the host %s that could be taken back.",
                      selection->word);
    return DONE;
}

static enum outcome check_selection(const struct giving *giving, struct selection *selection)
{
    struct backend_call *call = giving->call;
    const struct steering_order *order = &giving->order;
    enum outcome outcome = DONE;
    if (!order->kind && order->selector == STEERING_BY_ADDRESS)
        outcome = narrow_to_drained(giving, selection);
    if (outcome == DONE)
        outcome = selection_check(call, selection,
                                  order->kind ? steering_order_name(order->kind) : "resume");
    if (outcome == DONE && order->kind && !order->weight)
        outcome = guard_selection(call, selection);
    return outcome;
}

static void give_selected(struct giving *giving, const struct lyd_node *server)
{
    const enum steering_order_kind kind = giving->order.kind;
    const struct steering_key key = key_of_order(server);
    struct steering_server now;
    steering_read(giving->call->backend->agent, &key, &now);
    if (kind != STEERING_ORDER_DRAIN && stays_out(giving->call, &key) && kind)
        return;
    const bool is_changed = is_concerned(giving, &key, &now.order);
    warn_of_other_order(giving, &key, &now.order, is_changed);
    if (!is_changed)
        return;
    if (!giving->reached)
        giving->reached = json_object();
    json_object_set(giving->reached, key.virtual_server, json_true());
    give(giving, &key, &giving->order);
}

static void order_selection(struct backend_call *call, enum steering_order_kind kind)
{
    CLEANUP(selection_clear) struct selection selection;
    struct giving *giving = xmalloc(sizeof(*giving));
    *giving = (struct giving){.call = call, .waiting = 1, .all = true};
    selection_find(call, &selection);
    giving->outcome = read_order(call, kind, &giving->order);
    giving->order.selector = selection.selector;
    giving->order.tag_hash = (uint16_t)hash_text(0, selection.word);
    if (giving->outcome == DONE)
        giving->outcome = check_selection(giving, &selection);
    for (size_t i = 0; i < selection.count; i++)
        hosts_date_real(call->backend->agent->steering, leaf_value(selection.servers[i], "address"),
                        &giving->order);
    for (size_t i = 0; giving->outcome == DONE && i < selection.count; i++)
        give_selected(giving, selection.servers[i]);
    end_one(giving);
}

static void drain_tag(struct backend *backend, struct backend_call *call)
{
    order_selection(call, STEERING_ORDER_DRAIN);
}

static void weigh_tag(struct backend *backend, struct backend_call *call)
{
    order_selection(call, STEERING_ORDER_WEIGHT);
}

static void resume_tag(struct backend *backend, struct backend_call *call)
{
    order_selection(call, STEERING_ORDER_NONE);
}

static void drain_host(struct backend *backend, struct backend_call *call)
{
    if (selection_allows_whole_host(call))
        hosts_drain(backend, call);
    else
        order_selection(call, STEERING_ORDER_DRAIN);
}

static void resume_host(struct backend *backend, struct backend_call *call)
{
    if (selection_allows_whole_host(call) &&
        hosts_have_order(backend->agent->steering, leaf_value(call->request, "address")))
        hosts_resume(backend, call);
    else
        order_selection(call, STEERING_ORDER_NONE);
}

#define SERVER UNIT "/"
#define REAL SERVER "real-server/"

const struct backend_operation steering_operations[] = {
    {.path = REAL "noria-operations:drain", .run = run_action},
    {.path = REAL "noria-operations:force-down", .run = run_action},
    {.path = REAL "noria-operations:force-up", .run = run_action},
    {.path = REAL "noria-operations:override-weight", .run = run_action},
    {.path = REAL "noria-operations:resume", .run = run_action},
    {.path = SERVER "noria-operations:drain", .run = run_action},
    {.path = SERVER "noria-operations:force-down", .run = run_action},
    {.path = SERVER "noria-operations:force-up", .run = run_action},
    {.path = SERVER "noria-operations:override-weight", .run = run_action},
    {.path = SERVER "noria-operations:resume", .run = run_action},
    {.path = SERVER "serve", .run = serving_order},
    {.path = SERVER "stand-by", .run = serving_order},
    {.path = SERVER "release", .run = serving_order},
    {.path = "/noria-virtual-server:order-virtual-servers", .run = serving_order},
    {.path = "/noria-operations:drain-host", .run = drain_host},
    {.path = "/noria-operations:resume-host", .run = resume_host},
    {.path = "/noria-operations:drain-tag", .run = drain_tag},
    {.path = "/noria-operations:override-weight-tag", .run = weigh_tag},
    {.path = "/noria-operations:resume-tag", .run = resume_tag},
    {0},
};
