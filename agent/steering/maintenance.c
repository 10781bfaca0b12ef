/*
 * Maintenance: orders that the configuration gives.
 *
 * Such an order is one like any other, marked as configured. When a transaction changes what is
 * configured, it takes the place of whatever holds; an operator may give another order on top of
 * it, and when that is taken back or ends, the configured one holds again. Where the configuration
 * orders nothing, an order for the host does (hosts.c).
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/replica/peers.h"
#include "agent/steering/internal.h"
#include "agent/steering/notices.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"

/* Who gave an order that names nobody, for notifications. */
#define NOBODY "configuration"

static bool same_order(const struct steering_order *a, const struct steering_order *b)
{
    return a->kind == b->kind && a->ties == b->ties && !strcmp(a->owner, b->owner) &&
           !strcmp(a->reason, b->reason);
}

static void put(struct steering *steering, const struct steering_key *key,
                const struct steering_order *order, const char *owner)
{
    steering_set_order(steering->agent, key, order, NULL, NULL);
    notice_order(steering->agent, key, order, *owner ? owner : NOBODY);
}

/* The configuration orders nothing: what is ordered for the host holds, if anything is. */
static void follow_host(struct steering *steering, const struct steering_key *key,
                        const struct steering_order *now)
{
    struct steering_order next = {0};
    bool drains = hosts_order(steering, key->address, &next);
    if (now->configured || (drains && !now->kind) || (now->host && now->since != next.since))
        put(steering, key, &next, drains ? next.owner : now->owner);
}

/* @param changed Whether its configuration is another one than before. */
static void bring_about(struct steering *steering, const struct steering_key *key,
                        const struct steering_order *wanted, bool changed)
{
    struct steering_server now;
    steering_read(steering->agent, key, &now);
    bool ours = now.order.configured, none = now.order.kind == STEERING_ORDER_NONE;
    /* A catch-up does not show whether an operator's order came first. The group's book does. */
    changed &= !steering_is_operators(&now.order) || !replica_catches_up(steering->agent);
    if (wanted->kind && (none || (ours && !same_order(&now.order, wanted)) ||
                         (changed && !ours && now.order.kind != STEERING_ORDER_LEAVE)))
        put(steering, key, wanted, wanted->owner);
    else if (!wanted->kind)
        follow_host(steering, key, &now.order);
}

static bool configures_order(const struct entry *server)
{
    CHILDREN(server->node, "real-server", real)
        if (leaf_value(real, "maintenance/order"))
            return true;
    return false;
}

/* @param service May be NULL. */
static bool has_order(const struct steering_service *service)
{
    const struct steering_record *record = service ? service->records : NULL;
    while (record && !record->order)
        record = record->next_of_service;
    return record;
}

static void check_servers(struct steering *steering, const struct entry *before,
                          const struct entry *after, bool elsewhere)
{
    const char *name = leaf_value(after->node, "name");
    if (!steering->hosts.count && !configures_order(after) &&
        !has_order(steering_table_service(&steering->table, name)))
        return;
    CHILDREN(after->node, "real-server", real) {
        struct steering_key key = steering_key_of(real, name);
        struct steering_order wanted = steering_order_in(real);
        const struct steering_record *record = steering_table_find(&steering->table, &key);
        if (!wanted.kind && !(record && record->order) && !steering->hosts.count)
            continue;
        if (elsewhere && steering_is_configured(steering->agent, &key))
            continue;
        struct steering_order was =
            steering_order_in(before ? steering_configured_in(before->node, &key) : NULL);
        bring_about(steering, &key, &wanted, !same_order(&was, &wanted));
    }
    CHILDREN(after->node, "sorry-server", sorry) {
        struct steering_key key = steering_key_of(sorry, name);
        key.sorry = false;
        if (!elsewhere && steering_is_only_sorry(after->node, &key))
            bring_about(steering, &key, &(struct steering_order){0}, false);
    }
}

void steering_maintain(struct steering *steering, const struct change_set *changes, bool elsewhere)
{
    struct change_set joined;
    renames_join(changes, &joined);
    for (size_t i = 0; i < joined.count; i++) {
        const struct change *change = &joined.changes[i];
        if (change->after && !strcmp(change->unit->path, UNIT))
            check_servers(steering, change->before, change->after, elsewhere);
    }
    change_set_free(&joined);
}

void steering_maintain_all(struct steering *steering)
{
    const struct snapshot *running = steering->agent->running;
    EACH_ENTRY(steering->agent->schema, running, UNIT, entry)
        check_servers(steering, entry, entry, false);
    const struct snapshot *typed = steering_typed(steering->agent);
    if (typed != running)
        EACH_ENTRY(steering->agent->schema, typed, UNIT, entry)
            check_servers(steering, entry, entry, true);
}
