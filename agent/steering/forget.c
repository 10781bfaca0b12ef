/*
 * What is not configured any more is forgotten.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/cover.h"
#include "agent/steering/internal.h"
#include "agent/transaction/confirmed.h"

/* Whether running may not show yet what the one who said it knows. */
static bool is_early(const struct steering *steering, bool unconfirmed)
{
    return unconfirmed && transactions_unsettled(steering->agent->transactions);
}

/* The order would otherwise hold again if the same server were configured anew. */
static void forget_own(struct steering *steering, const struct steering_record *record,
                       enum steering_slot slot)
{
    const struct steering_key key = steering_record_key(record);
    const struct steering_target target = steering_slot_target(record, slot);
    steering_drop_order(steering, &target, steering_is_typed(steering->agent, &key));
}

/* Forget the orders of a server that is gone. Return whether some stay since it may come back. */
static bool check_orders(struct steering *steering, const struct steering_record *record)
{
    const struct agent *agent = steering->agent;
    bool may_return = false;
    for (enum steering_slot slot = 0; slot < SLOTS; slot++) {
        const struct steering_order *order = record->own[slot];
        const struct steering_target target = steering_slot_target(record, slot);
        if (!order || steering_takes_order(agent, &target, order))
            continue;
        /* The rollback of a pending commit brings the server back, which must keep its orders. */
        if (confirmed_is_pending(agent->confirmed))
            may_return = true;
        else
            forget_own(steering, record, slot);
    }
    return may_return;
}

/* Forget the teams' orders in a virtual server, or with NULL in each one that is gone. */
static void forget_teams(struct steering *steering, const char *name)
{
    const struct agent *agent = steering->agent;
    struct hash_table *teams = &steering->table.teams;
    if (!name && teams->count &&
        (confirmed_is_pending(agent->confirmed) || transactions_unsettled(agent->transactions))) {
        steering->unconfirmed = true;
        return;
    }
    for (struct steering_selector *at = hash_table_next(teams, NULL), *next; at; at = next) {
        next = hash_table_next(teams, at);
        if (name ? strcmp(name, at->virtual_server) != 0
                 : lookup_node(agent->schema, steering_typed(agent), STEERING_SERVERS,
                               at->virtual_server) != NULL)
            continue;
        AUTO_FREE char *word = xstrdup(at->word), *gone = xstrdup(at->virtual_server);
        struct steering_target target = {at->source, word, .virtual_server = gone};
        const bool has[] = {at->drain, at->weight}; /* The selector goes with its last order. */
        for (size_t sort = 0; sort < COUNT(has); sort++) {
            target.is_weight = sort;
            if (has[sort])
                steering_drop_order(steering, &target, false);
        }
    }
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
    const bool had_orders = steering_record_has_orders(record);
    const bool may_return = had_orders && check_orders(steering, record);
    const bool keeps_verdict = steering_verdict_is_empty(&record->verdict) ||
                               steering_configured_in(server, &key) ||
                               is_early(steering, record->unconfirmed);
    if (!keeps_verdict)
        forget_verdict(steering, record);
    if (!transactions_unsettled(steering->agent->transactions))
        record->unconfirmed = may_return;
    steering->unconfirmed = steering->unconfirmed || may_return;
    if (keeps_verdict && !steering_record_is_empty(record))
        return;
    uv_mutex_lock(&steering->lock);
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
    cover_follow_virtual(steering, service->name);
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
    const char *name = leaf_value(server->node, "name");
    struct steering_service *service = steering_table_service(&steering->table, name);
    if (!service && steering->changed_amid) {
        uv_mutex_lock(&steering->lock);
        service = steering_table_add_service(&steering->table, name);
        uv_mutex_unlock(&steering->lock);
    }
    if (steering->changed_amid) /* The backends may have read the orders before that change. */
        steering_note(steering, service);
    if (service)
        check_service(steering, service);
    else
        cover_follow_virtual(steering, name);
}

void steering_forget_orders(struct steering *steering, const char *name)
{
    struct steering_service *service = steering_table_service(&steering->table, name);
    forget_teams(steering, name);
    if (!service)
        return;
    for (struct steering_record *record = service->records, *next; record; record = next) {
        next = record->next_of_service;
        for (enum steering_slot slot = 0; slot < SLOTS; slot++)
            if (record->own[slot])
                forget_own(steering, record, slot);
        uv_mutex_lock(&steering->lock);
        steering_record_order(&steering->table, record, &(struct steering_order){0});
        steering_tidy(steering, record);
        uv_mutex_unlock(&steering->lock);
    }
    state_file_changed(steering->drains);
    steering_note(steering, service);
}

static void forget_all(struct steering *steering)
{
    const struct agent *agent = steering->agent;
    check_all(steering, false);
    forget_teams(steering, NULL);
    EACH_ENTRY(agent->schema, steering_typed(agent), STEERING_SERVERS, entry)
        if (!steering_table_service(&steering->table, leaf_value(entry->node, "name")))
            cover_follow_virtual(steering, leaf_value(entry->node, "name"));
}

void steering_forget(struct steering *steering, const struct change_set *changes)
{
    bool any_deleted = false;
    if (!changes)
        forget_all(steering);
    for (size_t i = 0; changes && i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (strcmp(change->unit->path, STEERING_SERVERS) != 0)
            continue;
        steering_forget_of(steering, change->after ? change->after : change->before);
        any_deleted |= !change->after;
    }
    if (any_deleted)
        forget_teams(steering, NULL);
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
    for (size_t i = 0; changes && steering->table.ordered && i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (change->before && change->after && !strcmp(change->unit->path, STEERING_SERVERS))
            drains_hand_over(steering, change);
    }
    if (changes) {
        steering_maintain(steering, changes, false);
        steering_forget(steering, changes);
    }
    if (transactions_unsettled(steering->agent->transactions))
        return;
    steering->changed_amid = false;
    if (!steering->unconfirmed)
        return;
    steering->unconfirmed = false;
    check_all(steering, true);
    forget_teams(steering, NULL);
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
