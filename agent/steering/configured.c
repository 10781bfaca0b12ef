/*
 * What of steering is configured.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/internal.h"
#include "agent/steering/serving.h"
#include "agent/transaction/transaction.h"
#include "base/clock.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"

static const struct lyd_node *find_virtual(const struct agent *agent, const char *name)
{
    return lookup_node(agent->schema, agent->running, UNIT, name);
}

struct steering_key steering_key_of(const struct lyd_node *real, const char *virtual_server)
{
    return (struct steering_key){.virtual_server = virtual_server,
                                 .address = leaf_value(real, "address"),
                                 .port = (uint16_t)leaf_number(real, "port")};
}

const struct lyd_node *steering_configured_in(const struct lyd_node *server,
                                              const struct steering_key *key)
{
    char port[sizeof("65535")];
    snprintf(port, sizeof(port), "%u", (unsigned)key->port);
    return key->address ? child_with_keys(child_node(server, "real-server"),
                                          (const char *[]){key->address, port, NULL})
                        : NULL;
}

bool steering_is_configured(const struct agent *agent, const struct steering_key *key)
{
    const struct lyd_node *server = find_virtual(agent, key->virtual_server);
    return server && (!key->address || steering_configured_in(server, key));
}

bool steering_is_typed(const struct agent *agent, const struct steering_key *key)
{
    const struct snapshot *typed = agent->configured ? agent->configured : agent->running;
    const struct lyd_node *server = lookup_node(agent->schema, typed, UNIT, key->virtual_server);
    return server && steering_configured_in(server, key);
}

bool steering_is_known(const struct steering *steering, const struct steering_key *key)
{
    const struct agent *agent = steering->agent;
    return transactions_unsettled(agent->transactions) || steering_is_configured(agent, key);
}

bool steering_is_unconfirmed(struct steering *steering)
{
    bool unconfirmed = transactions_unsettled(steering->agent->transactions);
    steering->unconfirmed = steering->unconfirmed || unconfirmed;
    return unconfirmed;
}

struct steering_record *steering_record_for(struct steering *steering,
                                            const struct steering_key *key)
{
    struct steering_record *record = steering_table_find(&steering->table, key);
    if (record || !steering_is_known(steering, key))
        return record;
    uv_mutex_lock(&steering->lock);
    record = steering_table_add(&steering->table, key);
    uv_mutex_unlock(&steering->lock);
    return record;
}

static bool is_enabled(const struct lyd_node *node)
{
    const char *value = node ? leaf_value(node, "enabled") : NULL;
    return node && (!value || !strcmp(value, "true"));
}

bool steering_is_enabled(struct agent *agent, const struct steering_key *key)
{
    const struct lyd_node *server = find_virtual(agent, key->virtual_server);
    return server && steering_serves(agent, server) &&
           (!key->address || is_enabled(steering_configured_in(server, key)));
}

static enum steering_order_kind kind_of(const char *name)
{
    static const enum steering_order_kind kinds[] = {STEERING_ORDER_UP, STEERING_ORDER_DOWN,
                                                     STEERING_ORDER_DRAIN};
    for (size_t i = 0; name && i < COUNT(kinds); i++)
        if (!strcmp(name, steering_order_name(kinds[i])))
            return kinds[i];
    return STEERING_ORDER_NONE;
}

/* Copy a text, and cut it between two characters if it is too long. */
static void copy_text(char *to, size_t size, const char *text)
{
    size_t length = text ? strlen(text) : 0;
    if (length >= size)
        for (length = size - 1; length && ((unsigned char)text[length] & 0xc0) == 0x80; length--)
            continue;
    memcpy(to, text ? text : "", length);
    to[length] = '\0';
}

bool steering_waits_for_ties(const struct lyd_node *drain)
{
    const char *end = leaf_value(drain, "wait-for");
    return end && !strcmp(end, "persistence");
}

struct steering_order steering_order_in(const struct lyd_node *real)
{
    const struct lyd_node *node = real ? child_node(real, "maintenance") : NULL;
    const char *owner = node ? leaf_value(node, "owner") : NULL;
    const char *reason = node ? leaf_value(node, "reason") : NULL;
    struct steering_order order = {.kind = kind_of(node ? leaf_value(node, "order") : NULL)};
    if (order.kind == STEERING_ORDER_NONE)
        return order;
    order.configured = true;
    order.ties = order.kind == STEERING_ORDER_DRAIN && steering_waits_for_ties(node);
    order.since = clock_now();
    copy_text(order.owner, sizeof(order.owner), owner);
    copy_text(order.reason, sizeof(order.reason), reason);
    return order;
}

/* The node of a real server in running, or NULL. Borrowed. */
static const struct lyd_node *find_real(const struct agent *agent, const struct steering_key *key)
{
    const struct lyd_node *server = find_virtual(agent, key->virtual_server);
    return server ? steering_configured_in(server, key) : NULL;
}

void steering_configured_order(const struct agent *agent, const struct steering_key *key,
                               struct steering_order *order)
{
    *order = steering_order_in(find_real(agent, key));
    if (!order->kind)
        hosts_order(agent->steering, key->address, order);
}
