/*
 * The stored orders (agent/orders/orders.h), each under its target. There is one set of them for
 * each enum order_scope. This file puts them into the table, where cover.c finds them.
 */
#include <string.h>

#include "agent/orders/metrics.h"
#include "agent/orders/term.h"
#include "agent/steering/cover.h"
#include "agent/steering/internal.h"
#include "agent/steering/notices.h"
#include "base/string_match.h"

/* The marks of a stored order. Files and the group's messages have them. */
enum : uint32_t {
    DRAINED = 1,
    CONFIGURED = 2,
    TIES = 4,
    HOST = 8,
    /* Release 0.8.0 has used the mark 16. */
    BY_TAG = 32,
    BY_ADDRESS = 64,
    PRECEDES_SETTING = 128,
};
constexpr unsigned TAG_SHIFT = 16; /* The upper half of the marks is the hash of a tag. */

static const struct order_kind kinds[] = {
    [STEERING_ORDER_NONE] = {.name = "none"},
    [STEERING_ORDER_UP] = {.name = "force-up"},
    [STEERING_ORDER_DOWN] = {.name = "force-down"},
    [STEERING_ORDER_DRAIN] = {.name = "drain", .lasts = true},
    [STEERING_ORDER_WEIGHT] = {.name = "override-weight"},
    [STEERING_ORDER_LEAVE] = {.name = "leave", .lasts = true},
    {0},
};

static const struct order_kind host_kinds[] = {
    [HOST_NONE] = {.name = "none"}, [HOST_DRAIN] = {.name = "drain", .lasts = true}, {0}};

const char *steering_order_name(enum steering_order_kind kind)
{
    return kinds[kind].name;
}

enum steering_order_kind steering_order_kind_of(const char *name)
{
    for (enum steering_order_kind kind = 0; kinds[kind].name; kind++)
        if (same_string(kinds[kind].name, name))
            return kind;
    return STEERING_ORDER_NONE;
}

/* The stored form. */

static uint32_t marks_of(const struct steering_order *order)
{
    const uint32_t copy = order->source == STEERING_OF_TAG ? BY_TAG : BY_ADDRESS;
    return (order->drained ? DRAINED : 0) | (order->ties ? TIES : 0) |
           (order->source == STEERING_OF_SETTING ? CONFIGURED : 0) |
           (order->precedes_setting ? PRECEDES_SETTING : 0) |
           (order->is_copy ? copy | (uint32_t)order->tag_hash << TAG_SHIFT : 0);
}

struct order steering_general_order(enum order_scope scope, const struct steering_order *order)
{
    struct order general = {
        .kind = order->kind,
        .value = order->kind == STEERING_ORDER_WEIGHT ? order->weight : (int32_t)order->loss.cut,
        .marks = marks_of(order),
        .since = order->since,
        .until = order->until};
    if (scope == ORDER_ON_HOST) {
        general.kind = order->kind ? HOST_DRAIN : HOST_NONE;
        general.marks = (order->ties ? HOST_TIES : 0) |
                        (order->source == STEERING_OF_MEMBER ? HOST_MAINTENANCE : 0);
    }
    memcpy(general.owner, order->owner, sizeof(general.owner));
    memcpy(general.reason, order->reason, sizeof(general.reason));
    return general;
}

static enum steering_source source_of(uint32_t marks)
{
    if (marks & CONFIGURED)
        return STEERING_OF_SETTING;
    if (marks & BY_TAG)
        return STEERING_OF_TAG;
    return marks & (HOST | BY_ADDRESS) ? STEERING_OF_HOST : STEERING_OF_SERVER;
}

struct steering_order steering_own_order(enum order_scope scope, const struct order *general)
{
    const uint32_t marks = general->marks;
    struct steering_order order = {.since = general->since, .until = general->until};
    memcpy(order.owner, general->owner, sizeof(order.owner));
    memcpy(order.reason, general->reason, sizeof(order.reason));
    if (scope == ORDER_ON_HOST) {
        order.kind = general->kind ? STEERING_ORDER_DRAIN : STEERING_ORDER_NONE;
        order.source = marks & HOST_MAINTENANCE ? STEERING_OF_MEMBER : STEERING_OF_HOST;
        order.ties = marks & HOST_TIES;
        return order;
    }
    order.kind = (enum steering_order_kind)general->kind;
    order.source = order.kind == STEERING_ORDER_LEAVE ? STEERING_OF_REMOVAL : source_of(marks);
    order.weight = order.kind == STEERING_ORDER_WEIGHT ? general->value : 0;
    order.drained = marks & DRAINED;
    order.loss.cut = order.drained ? (uint32_t)general->value : 0;
    order.ties = marks & TIES;
    order.is_team = marks & BY_ADDRESS;
    order.precedes_setting = marks & PRECEDES_SETTING;
    order.is_copy = marks & (BY_TAG | BY_ADDRESS);
    order.tag_hash = (uint16_t)(marks >> TAG_SHIFT);
    return order;
}

/* The table. */

static enum steering_slot slot_of(const struct steering_target *target)
{
    if (target->source == STEERING_OF_SERVER)
        return target->is_weight ? SLOT_WEIGHT : SLOT_SERVICE;
    return SLOT_POOL;
}

struct steering_target steering_slot_target(const struct steering_record *record,
                                            enum steering_slot slot)
{
    const struct steering_key key = steering_record_key(record);
    struct steering_target target = target_of_key(&key);
    target.is_weight = slot == SLOT_WEIGHT;
    if (slot == SLOT_POOL)
        target.source = STEERING_OF_POOL;
    return target;
}

const struct steering_order *steering_find_order(const struct steering *steering,
                                                 const struct steering_target *target)
{
    if (target_selects(target)) {
        const struct steering_selector *selector = steering_table_selector(
            &steering->table, target->source, target->word, target->virtual_server);
        if (!selector)
            return nullptr;
        return target->is_weight ? selector->weight : selector->drain;
    }
    const struct steering_key key = target_key(target);
    const struct steering_record *record = steering_table_find(&steering->table, &key);
    return record ? record->own[slot_of(target)] : nullptr;
}

/* Put an order under its target, or take it away. The servers do not follow yet. */
static void enter(struct steering *steering, const struct steering_target *target,
                  const struct steering_order *order)
{
    struct steering_table *table = &steering->table;
    uv_mutex_lock(&steering->lock);
    if (target_selects(target)) {
        struct steering_selector *selector = steering_table_add_selector(
            table, target->source, target->word, target->virtual_server);
        steering_order_assign(target->is_weight ? &selector->weight : &selector->drain, order);
        if (!target->is_weight)
            selector->loss = (struct steering_loss){};
        if (!selector->drain && !selector->weight)
            steering_table_remove_selector(table, selector);
    } else {
        const struct steering_key key = target_key(target);
        steering_order_assign(&steering_table_add(table, &key)->own[slot_of(target)], order);
    }
    uv_mutex_unlock(&steering->lock);
    steering->order_generation++;
    steering->changed_amid |=
        !steering->starting && transactions_unsettled(steering->agent->transactions);
}

/*
 * Release 0.8.0 had one order for each server, in the file "orders". That could be a copy of the
 * setting or of the host's drain, a removal, or the compute pool's order. Take over its progress,
 * and move the last one to its own place. removed.c makes a row for a removal.
 * @return Whether the line is an operator's order for this server, and so stays in that file.
 */
static bool migrate(struct steering *steering, const struct steering_key *key,
                    const struct order *general, struct steering_order order)
{
    if (drains_keeps(&order)) {
        drains_recall(steering, key, &order);
        steering_table_find(&steering->table, key)->is_of_release = true;
    }
    if (general->marks & (CONFIGURED | HOST) || order.kind == STEERING_ORDER_LEAVE)
        return false;
    if (strcmp(order.owner, STEERING_POOL_OWNER) != 0)
        return true;
    struct steering_target target = target_of_key(key);
    target.source = STEERING_OF_POOL;
    orders_set(steering->stored[ORDER_ON_MORE], target_name(&target).text, general, nullptr,
               nullptr);
    return false;
}

static void follow_selector(struct steering *steering, const struct steering_target *target,
                            const struct steering_order *order, enum order_cause cause)
{
    json_auto_t *reached = json_object();
    cover_follow_target(steering, target, steering_find_order(steering, target), reached);
    if (target_name(target).scope == ORDER_ON_MORE) /* agent/orders reports the others. */
        notice_selection(steering->agent, target, reached, order,
                         cause == ORDER_ENDED ? nullptr : order->owner);
}

static void follow_server(struct steering *steering, const struct steering_target *target,
                          enum order_cause cause)
{
    const struct steering_key key = target_key(target);
    struct steering_server now;
    cover_follow_server(steering, &key, steering_find_order(steering, target));
    if (cause != ORDER_ENDED)
        return;
    steering_read(steering->agent, &key, &now);
    notice_order(steering->agent, &key, &now.order, nullptr);
}

/* The cause ORDER_STORED also comes with the copy for a rename. Then the servers follow later. */
static bool hold(struct steering *steering, enum order_scope scope, const char *name,
                 const struct order *general, enum order_cause cause)
{
    struct steering_order order = steering_own_order(scope, general);
    struct steering_target target;
    struct target_words words;
    if (!target_parse(scope, name, &words, &target))
        return false;
    const struct steering_key key = target_key(&target);
    if (steering->starting && scope == ORDER_ON_REAL && !migrate(steering, &key, general, order))
        return false;
    const bool follows = cause != ORDER_STORED && !steering->starting;
    if (follows && !target_selects(&target) && !steering_record_for(steering, &key))
        return false;
    if (scope == ORDER_ON_MORE) {
        order.source = target.source;
        order.is_team = target_selects(&target) && target.virtual_server;
    }
    order.drained = false;
    order.loss.cut = 0;
    enter(steering, &target, &order);
    if (cause == ORDER_ENDED)
        shared_orders_note_end(steering, scope, name, false);
    if (follows && target_selects(&target))
        follow_selector(steering, &target, &order, cause);
    else if (follows)
        follow_server(steering, &target, cause);
    if (scope == ORDER_ON_HOST)
        hosts_follow(steering, name, cause);
    return true;
}

static bool hold_host(void *arg, const char *name, const struct order *order,
                      enum order_cause cause)
{
    return hold(arg, ORDER_ON_HOST, name, order, cause);
}

static bool hold_real(void *arg, const char *name, const struct order *order,
                      enum order_cause cause)
{
    return hold(arg, ORDER_ON_REAL, name, order, cause);
}

static bool hold_more(void *arg, const char *name, const struct order *order,
                      enum order_cause cause)
{
    return hold(arg, ORDER_ON_MORE, name, order, cause);
}

/* The metrics have the order in force on each server, named as in the alarms, and each tag's. */
static void add_ages(void *arg, struct metric_table *table)
{
    struct steering *steering = arg;
    uv_mutex_lock(&steering->lock);
    EACH_ORDERED(&steering->table, at) {
        AUTO_FREE char *name = xformat(strchr(at->address, ':') ? "%s [%s]:%u" : "%s %s:%u",
                                       at->service->name, at->address, (unsigned)at->port);
        orders_add_age(table, "real-server", name, kinds[at->order->kind].name, at->order->since);
    }
    for (const struct steering_selector *at = nullptr;
         (at = hash_table_next(&steering->table.wide, at));) {
        const struct steering_order *const orders[] = {at->drain, at->weight};
        for (size_t i = 0; at->source == STEERING_OF_TAG && i < COUNT(orders); i++)
            if (orders[i])
                orders_add_age(table, "tag", at->word, kinds[orders[i]->kind].name,
                               orders[i]->since);
    }
    uv_mutex_unlock(&steering->lock);
}

static const struct orders_type types[ORDER_SCOPES] = {
    [ORDER_ON_HOST] = {.file = "host-orders",
                       .object = "host",
                       .area = AREA_STEERING,
                       .kinds = host_kinds,
                       .list = "/noria-operations:host-orders/host",
                       .key = "address",
                       .hold = hold_host},
    [ORDER_ON_REAL] = {.file = "orders",
                       .add_ages = add_ages,
                       .area = AREA_STEERING,
                       .kinds = kinds,
                       .hold = hold_real,
                       .print = steering_print_order,
                       .parse = steering_parse_order},
    [ORDER_ON_MORE] = {.file = "more-orders",
                       .area = AREA_STEERING,
                       .kinds = kinds,
                       .hold = hold_more},
};

void steering_orders_open(struct steering *steering)
{
    for (size_t scope = ORDER_SCOPES; scope--;) /* migrate() needs the last one. */
        steering->stored[scope] = orders_open(&types[scope], steering->agent, steering);
}

void steering_orders_close(struct steering *steering)
{
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++)
        orders_close(TAKE(steering->stored[scope]));
}

void steering_drop_order(struct steering *steering, const struct steering_target *target,
                         bool is_elsewhere)
{
    const struct order_name name = target_name(target);
    orders_forget(steering->stored[name.scope], name.text);
    shared_orders_forget(steering, name.scope, name.text, is_elsewhere);
    enter(steering, target, &(struct steering_order){0});
}

/* The compute pool's orders. */

struct steering_order steering_get_pool_order(const struct agent *agent,
                                              const struct steering_key *key)
{
    const struct steering_record *record = steering_table_find(&agent->steering->table, key);
    return record && record->own[SLOT_POOL] ? *record->own[SLOT_POOL]
                                            : (struct steering_order){.source = STEERING_OF_POOL};
}

void steering_set_pool_order(struct agent *agent, const struct steering_key *key,
                             const struct steering_order *order)
{
    struct steering *steering = agent->steering;
    const struct steering_record *record = steering_record_for(steering, key);
    if (!record)
        return;
    const struct steering_target target = steering_slot_target(record, SLOT_POOL);
    const struct order general = steering_general_order(ORDER_ON_MORE, order);
    orders_set(steering->stored[ORDER_ON_MORE], target_name(&target).text, &general, nullptr,
               nullptr);
    cover_follow_server(steering, key, nullptr);
}

/* The orders of other members (shared.h). */

bool shared_held(struct steering *steering, enum order_scope scope, const char *name,
                 struct order *order)
{
    orders_read(steering->stored[scope], name, order);
    if (scope == ORDER_ON_REAL && order->marks & DRAINED) { /* Release 0.8.0 has stored that. */
        order->marks &= ~DRAINED;
        order->value = 0;
    }
    return order->kind;
}

struct each_shared {
    enum order_scope scope;
    void (*function)(void *arg, const char *name);
    void *arg;
};

static void pass_if_shared(void *arg, const char *name)
{
    const struct each_shared *each = arg;
    struct steering_target target;
    struct target_words words;
    if (target_parse(each->scope, name, &words, &target) && target_is_shared(&target))
        each->function(each->arg, name);
}

void shared_each(struct steering *steering, enum order_scope scope,
                 void (*function)(void *arg, const char *name), void *arg)
{
    orders_each(steering->stored[scope], pass_if_shared,
                &(struct each_shared){scope, function, arg});
}

static bool fits(enum order_scope scope, const struct steering_target *target,
                 enum steering_order_kind kind)
{
    char canonical[GROUP_ADDRESS_SIZE];
    if (scope == ORDER_ON_HOST)
        return roster_address(target->word, canonical);
    return scope == ORDER_ON_REAL ||
           (target_is_shared(target) &&
            (!kind || kind == (target->is_weight ? STEERING_ORDER_WEIGHT : STEERING_ORDER_DRAIN)));
}

enum shared_result shared_put(struct steering *steering, enum order_scope scope, const char *name,
                              const struct order *given,
                              void (*done)(void *arg, enum outcome outcome, struct error *err),
                              void *arg)
{
    const struct steering_order order = steering_own_order(scope, given);
    const struct agent *agent = steering->agent;
    struct steering_target target;
    struct target_words words;
    if (!target_parse(scope, name, &words, &target) || !fits(scope, &target, order.kind))
        return SHARED_INVALID;
    if (order.kind && !term_rest(order.since, order.until) && !kinds[order.kind].lasts)
        return SHARED_EXPIRED;
    if (order.kind && !steering_takes_order(agent, &target, &order))
        return SHARED_LATER;
    const struct steering_order *held = steering_find_order(steering, &target);
    const bool is_news = !held || held->since != order.since;
    const struct steering_key key = target_key(&target);
    orders_set(steering->stored[scope], name, given, done, arg);
    if (is_news && !target_selects(&target))
        notice_order(steering->agent, &key, &order, order.owner);
    return SHARED_HELD;
}
