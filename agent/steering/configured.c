/*
 * What of steering is configured.
 */
#include <stdio.h>
#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/internal.h"
#include "agent/transaction/transaction.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"

const struct lyd_node *steering_find_virtual(const struct agent *agent, const char *name)
{
    return lookup_node(agent->schema, agent->running, UNIT, name);
}

struct steering_key steering_key_of(const struct lyd_node *real, const char *virtual_server)
{
    return (struct steering_key){.virtual_server = virtual_server,
                                 .address = leaf_value(real, "address"),
                                 .port = (uint16_t)leaf_number(real, "port"),
                                 .sorry = !strcmp(real->schema->name, "sorry-server")};
}

bool steering_sorry_inherits(const struct lyd_node *server, const struct lyd_node *sorry)
{
    const char *own = leaf_value(sorry, "health/inherit-checks");
    return own ? !strcmp(own, "true") : leaf_flag(server, "health/check-sorry-servers");
}

bool steering_sorry_is_checked(const struct lyd_node *server, const struct lyd_node *sorry)
{
    const struct lyd_node *health = child_node(server, "health");
    const struct lyd_node *own = child_node(sorry, "health");
    return sorry && health && !leaf_is(health, "enabled", "false") &&
           !leaf_is(own, "enabled", "false") &&
           (child_node(own, "check") || steering_sorry_inherits(server, sorry));
}

static bool is_enabled(const struct lyd_node *node)
{
    return node && !leaf_is(node, "enabled", "false");
}

/* Whether `health` has an enabled check that `replacing` does not override by its name. */
static bool has_check(const struct lyd_node *health, const struct lyd_node *replacing)
{
    CHILDREN(health, "check", check)
        if (is_enabled(check) && !lookup_child(replacing, "check", leaf_value(check, "name")))
            return true;
    return false;
}

bool steering_has_checks(const struct lyd_node *server, const struct lyd_node *node)
{
    const struct lyd_node *common = child_node(server, "health"), *own = child_node(node, "health");
    const bool inherits = strcmp(LYD_NAME(node), "sorry-server") != 0
                              ? !leaf_is(own, "inherit-checks", "false")
                              : steering_sorry_inherits(server, node);
    return is_enabled(common) && !leaf_is(own, "enabled", "false") &&
           (has_check(own, NULL) || (inherits && has_check(common, own)));
}

const struct lyd_node *steering_configured_in(const struct lyd_node *server,
                                              const struct steering_key *key)
{
    char port[sizeof("65535")];
    snprintf(port, sizeof(port), "%u", (unsigned)key->port);
    return key->address ? child_with_keys(child_node(server, steering_list_of(key)),
                                          (const char *[]){key->address, port, NULL})
                        : NULL;
}

const struct lyd_node *steering_find_twin(const struct lyd_node *node)
{
    const bool is_sorry = !strcmp(LYD_NAME(node), "sorry-server");
    const struct lyd_node *first =
        child_node(lyd_parent(node), is_sorry ? "real-server" : "sorry-server");
    return first ? child_with_keys(first, (const char *[]){leaf_value(node, "address"),
                                                           leaf_value(node, "port"), NULL})
                 : NULL;
}

bool steering_is_configured(const struct agent *agent, const struct steering_key *key)
{
    const struct lyd_node *server = steering_find_virtual(agent, key->virtual_server);
    return server && (!key->address || steering_configured_in(server, key));
}

struct steering_key steering_order_key(const struct lyd_node *node)
{
    struct steering_key key = steering_key_of(node, leaf_value(lyd_parent(node), "name"));
    key.sorry = false;
    return key;
}

const struct lyd_node *steering_find_in(const struct lyd_node *server,
                                        const struct steering_key *key)
{
    const struct steering_key sorry = {key->virtual_server, key->address, key->port, true};
    const struct lyd_node *found = steering_configured_in(server, key);
    return found ? found : steering_configured_in(server, &sorry);
}

const struct lyd_node *steering_find_server(const struct agent *agent,
                                            const struct snapshot *snapshot,
                                            const struct steering_key *key)
{
    return steering_find_in(lookup_node(agent->schema, snapshot, UNIT, key->virtual_server), key);
}

const struct snapshot *steering_typed(const struct agent *agent)
{
    return agent->configured ? agent->configured : agent->running;
}

static const struct lyd_node *find_typed(const struct agent *agent, const struct steering_key *key)
{
    return steering_configured_in(
        lookup_node(agent->schema, steering_typed(agent), UNIT, key->virtual_server), key);
}

bool steering_is_typed(const struct agent *agent, const struct steering_key *key)
{
    return find_typed(agent, key);
}

static bool can_hold(const struct agent *agent, const struct snapshot *snapshot,
                     const struct steering_target *target, const struct steering_order *order)
{
    const struct steering_key key = target_key(target);
    if (target_selects(target))
        return !key.virtual_server ||
               lookup_node(agent->schema, snapshot, UNIT, key.virtual_server);
    const struct lyd_node *node = steering_find_server(agent, snapshot, &key);
    return node && (order->is_copy || !steering_key_of(node, NULL).sorry);
}

bool steering_takes_order(const struct agent *agent, const struct steering_target *target,
                          const struct steering_order *order)
{
    return can_hold(agent, agent->running, target, order) ||
           can_hold(agent, steering_typed(agent), target, order);
}

bool steering_is_known(const struct steering *steering, const struct steering_key *key)
{
    const struct agent *agent = steering->agent;
    return transactions_unsettled(agent->transactions) || steering_is_configured(agent, key) ||
           steering_find_server(agent, agent->running, key) ||
           steering_find_server(agent, steering_typed(agent), key);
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

bool steering_is_removed(const struct lyd_node *node)
{
    return child_node(node, "removal");
}

bool steering_takes_part(const struct lyd_node *node)
{
    return is_enabled(node) || steering_is_removed(node);
}

const struct lyd_node *steering_find_removed(const struct lyd_node *node)
{
    if (!node || steering_is_removed(node))
        return node;
    const struct lyd_node *twin = steering_find_twin(node);
    return steering_is_removed(twin) ? twin : NULL;
}

struct steering_order steering_removal_in(const struct lyd_node *node)
{
    const struct lyd_node *setting = child_node(lyd_parent(node), "graceful-removal");
    const uint64_t seconds = leaf_number_or(setting, "timeout", STEERING_LEAVE_SECONDS);
    return (struct steering_order){STEERING_ORDER_LEAVE, STEERING_OF_REMOVAL,
                                   .until = (int64_t)seconds * 1'000'000'000,
                                   .ties = steering_waits_for_ties(setting)};
}

/* Copy a text, and cut it between two characters if it is too long. */
static void copy_text(char *to, size_t size, const char *text)
{
    size_t length = strlen(text);
    if (length >= size)
        for (length = size - 1; length && ((unsigned char)text[length] & 0xc0) == 0x80; length--)
            continue;
    memcpy(to, text, length);
    to[length] = '\0';
}

bool steering_waits_for_ties(const struct lyd_node *drain)
{
    return leaf_is(drain, "wait-for", "persistence");
}

struct steering_order steering_order_in(const struct lyd_node *real)
{
    const struct lyd_node *node = child_node(real, "maintenance");
    struct steering_order order = {.kind = steering_order_kind_of(leaf_value(node, "order"))};
    if (order.kind == STEERING_ORDER_NONE)
        return order;
    order.source = STEERING_OF_SETTING;
    order.ties = order.kind == STEERING_ORDER_DRAIN && steering_waits_for_ties(node);
    copy_text(order.owner, sizeof(order.owner), leaf_value_or(node, "owner", ""));
    copy_text(order.reason, sizeof(order.reason), leaf_value_or(node, "reason", ""));
    return order;
}
