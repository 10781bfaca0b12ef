/*
 * What is not configured any more is forgotten.
 */
#include <string.h>

#include "agent/steering/internal.h"
#include "agent/steering/notices.h"
#include "agent/transaction/confirmed.h"

/* Whether running may not show yet what the one who said it knows. */
static bool is_early(const struct steering *steering, bool unconfirmed)
{
    return unconfirmed && transactions_unsettled(steering->agent->transactions);
}

/* Who leaves does so until it is configured again, or its virtual server is not. */
static bool goes_on_leaving(const struct steering *steering, const struct steering_record *record)
{
    struct steering_key key = steering_record_key(record);
    struct steering_key server = {.virtual_server = key.virtual_server};
    return is_early(steering, record->unconfirmed) ||
           (steering_is_enabled(steering->agent, &server) &&
            !steering_is_enabled(steering->agent, &key));
}

static void forget_order(struct steering *steering, struct steering_record *record)
{
    static const struct steering_order none;
    struct steering_key key = steering_record_key(record);
    /* Else it would be known again if the same is configured anew before the next start. */
    char target[ORDER_TARGET_SIZE];
    steering_target_of_key(&key, target);
    orders_forget(steering->orders, target);
    shared_orders_forget(steering, target, steering_is_typed(steering->agent, &key));
    uv_mutex_lock(&steering->lock);
    steering_record_order(record, &none);
    uv_mutex_unlock(&steering->lock);
}

/* The order of a deleted real server is discarded, but its connections stay. */
static void begin_leaving(struct steering *steering, struct steering_record *record)
{
    const struct steering_key key = steering_record_key(record);
    const struct steering_order order = steering_next_leave();
    char target[ORDER_TARGET_SIZE];
    const struct order general = steering_general_order(&order);
    steering_target_of_key(&key, target);
    orders_set(steering->orders, target, &general, NULL, NULL);
}

static void forget_verdict(struct steering *steering, struct steering_record *record)
{
    uv_mutex_lock(&steering->lock);
    record->verdict = (struct steering_verdict){.weight = STEERING_WEIGHT_CONFIGURED};
    uv_mutex_unlock(&steering->lock);
    state_file_changed(steering->verdicts);
}

/* Order and verdict have an end each: who gave a verdict does not repeat it for an order's end. */
static void check_record(struct steering *steering, struct steering_record *record,
                         const struct lyd_node *server)
{
    struct steering_service *service = record->service;
    struct steering_key key = steering_record_key(record);
    struct steering_order of_host;
    const bool configured = steering_configured_in(server, &key);
    const bool can_hold =
        configured ||
        steering_can_hold(steering->agent, steering_typed(steering->agent), &key, record->order);
    bool leaves = record->order && record->order->kind == STEERING_ORDER_LEAVE;
    bool keeps_order = leaves ? goes_on_leaving(steering, record) : can_hold;
    keeps_order |=
        record->order && record->order->host && steering_follows_host(steering->agent, &key);
    /* The rollback of a pending commit brings the real server back, which must keep its order. */
    const bool may_return = !keeps_order && !leaves && record->order &&
                            confirmed_is_pending(steering->agent->confirmed);
    keeps_order = keeps_order || may_return;
    bool keeps_verdict = steering_verdict_is_empty(&record->verdict) || configured ||
                         is_early(steering, record->unconfirmed);
    if (!keeps_order && record->leaves_next && goes_on_leaving(steering, record)) {
        begin_leaving(steering, record);
        keeps_order = leaves = true;
    }
    if (!keeps_order && record->order && steering_drains(record->order))
        notice_drain(steering->agent, &key, record->order->kind, "cancelled", record->connections);
    if (!keeps_order)
        forget_order(steering, record);
    if (!keeps_order && steering_follows_host(steering->agent, &key) &&
        hosts_order(steering, key.address, &of_host))
        steering_set_order(steering->agent, &key, &of_host, NULL, NULL);
    if (!keeps_verdict)
        forget_verdict(steering, record);
    if (!transactions_unsettled(steering->agent->transactions))
        record->unconfirmed = may_return;
    steering->unconfirmed = steering->unconfirmed || may_return;
    if (keeps_order && keeps_verdict && (configured || leaves))
        return;
    uv_mutex_lock(&steering->lock);
    steering_skip_drain_if_elsewhere(steering, record);
    steering_tidy(steering, record);
    uv_mutex_unlock(&steering->lock);
    steering_note(steering, service);
}

static void check_service(struct steering *steering, struct steering_service *service)
{
    struct steering_record *record = service->records, *next;
    const struct lyd_node *server = steering_find_virtual(steering->agent, service->name);
    for (; record; record = next) {
        next = record->next_of_service;
        check_record(steering, record, server);
    }
    if (!transactions_unsettled(steering->agent->transactions))
        service->unconfirmed = false;
    if (service->quorum_lost && !service->unconfirmed && !server) {
        uv_mutex_lock(&steering->lock);
        service->quorum_lost = false;
        uv_mutex_unlock(&steering->lock);
        steering_note(steering, service);
        state_file_changed(steering->verdicts);
    }
}

static bool is_unconfirmed(const struct steering_service *service)
{
    const struct steering_record *record = service->records;
    while (record && !record->unconfirmed)
        record = record->next_of_service;
    return service->unconfirmed || record;
}

static void check_all(struct steering *steering, bool unconfirmed_alone)
{
    struct steering_service *service = NULL;
    while ((service = hash_table_next(&steering->table.services, service)))
        if (!unconfirmed_alone || is_unconfirmed(service))
            check_service(steering, service);
}

void steering_forget_of(struct steering *steering, const struct entry *server)
{
    struct steering_service *service =
        steering_table_service(&steering->table, leaf_value(server->node, "name"));
    if (service)
        check_service(steering, service);
}

void steering_forget_orders(struct steering *steering, const char *name)
{
    struct steering_service *service = steering_table_service(&steering->table, name);
    if (!service)
        return;
    for (struct steering_record *record = service->records, *next; record; record = next) {
        next = record->next_of_service;
        if (record->order)
            forget_order(steering, record);
        uv_mutex_lock(&steering->lock);
        steering_tidy(steering, record);
        uv_mutex_unlock(&steering->lock);
    }
    steering_note(steering, service);
}

static void check_changed(struct steering *steering, const struct change *change)
{
    if (change->unit->list && !strcmp(change->unit->list->name, "virtual-server"))
        steering_forget_of(steering, change->after ? change->after : change->before);
}

void steering_forget(struct steering *steering, const struct change_set *changes)
{
    if (!changes)
        check_all(steering, false);
    for (size_t i = 0; changes && i < changes->count; i++)
        check_changed(steering, &changes->changes[i]);
}

static void forget_unchecked(struct steering *steering, struct steering_service *service)
{
    static const struct steering_verdict none = {.weight = STEERING_WEIGHT_CONFIGURED};
    struct steering_record *record = service->records, *next;
    for (; record; record = next) {
        struct steering_key key = steering_record_key(record);
        next = record->next_of_service;
        if (record->recalled && !record->verdict.otherwise)
            steering_set_verdict(steering->agent, &key, &none);
    }
    if (service->recalled && !service->otherwise)
        steering_set_quorum_lost(steering->agent, service->name, false, false);
}

void steering_forget_unchecked(struct agent *agent)
{
    struct steering *steering = agent->steering;
    struct steering_service *service = NULL;
    while (steering && (service = hash_table_next(&steering->table.services, service)))
        forget_unchecked(steering, service);
}

void steering_transaction_ended(void *arg, const struct change_set *changes)
{
    struct steering *steering = arg;
    if (changes) {
        steering_forget(steering, changes);
        steering_maintain(steering, changes, false);
    }
    if (!steering->unconfirmed || transactions_unsettled(steering->agent->transactions))
        return;
    steering->unconfirmed = false;
    check_all(steering, true);
}

void steering_typed_changed(void *arg, const struct change_set *changes)
{
    struct steering *steering = arg;
    if (!changes)
        return;
    const bool differs = steering_typed(steering->agent) != steering->agent->running;
    if (differs)
        steering_rename_elsewhere(steering, changes);
    /* Otherwise steering_transaction_ended() gets the same changes. */
    if (differs || steering->typed_differed)
        steering_forget(steering, changes);
    if (differs)
        steering_maintain(steering, changes, true);
    steering->typed_differed = differs;
}
