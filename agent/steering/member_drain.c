#include "agent/steering/member_drain.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/group/fixed_addresses.h"
#include "agent/readiness/readiness.h"
#include "agent/steering/cover.h"
#include "agent/steering/drain_guard.h"
#include "agent/steering/giving.h"
#include "agent/steering/internal.h"
#include "agent/steering/serving.h"
#include "base/clock.h"
#include "base/text.h"
#include "base/timer.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* The member's name follows. This file, the command and Ansible recognise orders by the text. */
#define REASON "noria group maintenance "

#define LOOK_MS 1000
#define NAMED_MAX 5 /* real servers in the text of what remains */

struct member_drain {
    struct steering *steering;
    struct readiness_follower duty;
    struct transactions_follower commits;
    uv_timer_t *look; /* Runs during a maintenance. */
    /* The keys are the node's addresses that real servers have. Owned; NULL if not known. */
    json_t *hosts;
    int64_t since; /* The maintenance for which `hosts` was found. A repeated one looks again. */
};

/* Finding the node's real servers. */

static bool is_at(const struct lyd_node *real, const json_t *addresses)
{
    return json_object_get(addresses, leaf_value(real, "address"));
}

static bool has_real_server_elsewhere(const struct lyd_node *server, const json_t *addresses)
{
    CHILDREN(server, "real-server", real)
        if (!is_at(real, addresses))
            return true;
    return false;
}

/*
 * Return whether each member has other real servers for a virtual server, and this node has only
 * itself. Such a real server loses its clients with the virtual address, and needs no drain.
 */
static bool serves_only_itself(const struct agent *agent, const struct lyd_node *server,
                               const json_t *own)
{
    if (has_real_server_elsewhere(server, own))
        return false;
    const struct lyd_node *shared =
        lookup_node(agent->schema, steering_typed(agent), SERVERS, leaf_value(server, "name"));
    return has_real_server_elsewhere(shared, own);
}

/* Return a new value for member_drain.hosts, or NULL with errno. */
static json_t *find_hosts(const struct agent *agent)
{
    json_auto_t *own = group_fixed_addresses(agent->running);
    if (!own)
        return NULL;
    json_t *hosts = json_object();
    EACH_ENTRY(agent->schema, agent->running, SERVERS, entry) {
        if (serves_only_itself(agent, entry->node, own))
            continue;
        CHILDREN(entry->node, "real-server", real)
            if (is_at(real, own))
                json_object_set_new(hosts, leaf_value(real, "address"), json_true());
    }
    return hosts;
}

/* The check before a maintenance. */

/* A maintenance needs the quorum of the real servers, whatever a sorry server could do. */
static bool is_enough(struct farm_state state)
{
    return state.weight_up && !state.quorum_lost;
}

static enum outcome check_server(struct agent *agent, const struct lyd_node *server,
                                 const json_t *hosts, json_t *stranded, struct error *err)
{
    const char *name = leaf_value(server, "name");
    const struct drain_outlook outlook =
        drain_foresee(agent, server, (struct drain_scope){.hosts = hosts});
    const bool ends_service = farm_loses_last(outlook.before, outlook.after);
    if (!ends_service &&
        (outlook.after.weight_up == outlook.before.weight_up || is_enough(outlook.after)))
        return DONE;
    if (!has_real_server_elsewhere(server, hosts)) {
        json_array_append_new(stranded, json_string(name));
        return DONE;
    }
    refuse(err, TAG_OPERATION_FAILED, NULL,
           "Without this member, the virtual server %s would %s: see 'noria servers %s'. Nothing "
           "was moved; --force overrides this.",
           name, outlook.after.weight_up ? "lack its quorum" : "have no real server", name);
    /* The real server of a member that has just returned may still wait for its check. */
    error_set_app_tag(err, "not-ready-yet");
    return REFUSED;
}

static enum outcome check_maintenance(void *arg, json_t *stranded, struct error *err)
{
    const struct member_drain *drain = arg;
    struct agent *agent = drain->steering->agent;
    json_auto_t *hosts = find_hosts(agent);
    if (!hosts)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot read the node's addresses: %s.",
                    strerrordesc_np(errno));
    EACH_ENTRY(agent->schema, agent->running, SERVERS, entry)
        if (json_object_size(hosts) && !leaf_is(entry->node, "enabled", "false") &&
            check_server(agent, entry->node, hosts, stranded, err) != DONE)
            return REFUSED;
    return DONE;
}

static bool are_own_servers_down(void *arg)
{
    const struct member_drain *drain = arg;
    struct agent *agent = drain->steering->agent;
    json_auto_t *hosts = find_hosts(agent);
    bool any_down = false;
    EACH_ENTRY(agent->schema, agent->running, SERVERS, entry)
        CHILDREN(entry->node, "real-server", real) {
            if (!is_at(real, hosts))
                continue;
            const struct steering_key key = steering_key_of(real, leaf_value(entry->node, "name"));
            struct steering_server known;
            steering_read(agent, &key, &known);
            if (known.verdict.health == STEERING_UP)
                return false;
            any_down |= known.verdict.health == STEERING_DOWN &&
                        known.order.kind == STEERING_ORDER_NONE &&
                        !leaf_flag(entry->node, "health/selects-role");
        }
    return any_down;
}

/* Giving and ending the orders. */

/* @param order May be NULL. */
static bool is_ordered_by(const struct steering_order *order, const char *member)
{
    char reason[ORDER_REASON_SIZE];
    snprintf(reason, sizeof reason, REASON "%s", member);
    return order && order->source == STEERING_OF_MEMBER && !strcmp(order->reason, reason);
}

/* Whether only this member's maintenance keeps clients from a real server. */
static bool is_spare(struct steering *steering, const char *server, const struct lyd_node *real)
{
    const struct steering_key key = steering_key_of(real, server);
    CLEANUP(cover_clear) struct cover cover = {0};
    size_t ours = 0, others = 0;
    cover_read(steering, key, real, &cover);
    for (size_t i = 0; i < cover.count; i++)
        if (steering_takes_out(cover.orders[i]->kind))
            ++*(is_ordered_by(cover.orders[i], steering->progress.self) ? &ours : &others);
    return ours && !others && !(cover.record && cover.record->verdict.health == STEERING_DOWN) &&
           !leaf_is(real, "enabled", "false");
}

static void list_spare_servers(void *arg, json_t *names)
{
    const struct member_drain *drain = arg;
    struct agent *agent = drain->steering->agent;
    const struct drain_scope scope = {.hosts = drain->hosts};
    if (!json_object_size(drain->hosts))
        return;
    EACH_ENTRY(agent->schema, agent->running, SERVERS, entry) {
        const char *name = leaf_value(entry->node, "name");
        bool has_spare = false;
        CHILDREN(entry->node, "real-server", real)
            has_spare |= is_at(real, drain->hosts) && is_spare(drain->steering, name, real);
        if (!has_spare || !has_real_server_elsewhere(entry->node, drain->hosts))
            continue;
        if (!is_enough(drain_foresee(agent, entry->node, scope).after))
            json_array_append_new(names, json_string(name));
    }
}

static void begin_drain(struct steering *steering, const char *address, const struct order *duty)
{
    struct steering_order order = {STEERING_ORDER_DRAIN, STEERING_OF_MEMBER, .since = clock_now()};
    CLEANUP(selection_clear) struct selection selection;
    memcpy(order.owner, duty->owner, sizeof order.owner);
    snprintf(order.reason, sizeof order.reason, REASON "%s", steering->progress.self);
    selection_find(steering->agent->schema, steering_typed(steering->agent),
                   &(struct steering_target){.source = STEERING_OF_HOST, .word = address},
                   &selection);
    giving_date(steering, &selection, &order);
    const struct order general = steering_general_order(ORDER_ON_HOST, &order);
    shared_orders_impose(steering, ORDER_ON_HOST, address, &general);
}

static void begin_drains(const struct member_drain *drain, const struct order *duty)
{
    const char *address;
    const json_t *unused;
    json_object_foreach(drain->hosts, address, unused)
    {
        if (!hosts_find_drain(drain->steering, address))
            begin_drain(drain->steering, address, duty);
    }
}

/* A node that has left its group ends the drains of all members, since it hears no take-back. */
static void end_drains(struct steering *steering)
{
    const bool alone =
        !group_self(steering->agent->group) && !group_is_unreadable(steering->agent->group);
    const struct order end = {.since = clock_now(), .owner = "take-back"};
    for (const struct steering_selector *host = hosts_next_drain(steering, NULL), *next; host;
         host = next) {
        next = hosts_next_drain(steering, host);
        AUTO_FREE char *address = xstrdup(host->word); /* The end frees the selector. */
        if ((alone && host->drain->source == STEERING_OF_MEMBER) ||
            is_ordered_by(host->drain, steering->progress.self))
            shared_orders_impose(steering, ORDER_ON_HOST, address, &end);
    }
}

const char *member_drain_member_of(const struct steering_order *order)
{
    return order->reason + strnlen(order->reason, strlen(REASON));
}

bool member_drain_outlasts(const struct steering *steering, const char *address,
                           struct lyd_node *reply)
{
    struct agent *agent = steering->agent;
    struct group_member members[GROUP_MEMBERS_MAX];
    const struct steering_selector *host = hosts_find_drain(steering, address);
    const size_t count = agent->group && host ? group_members(agent->group, members) : 0;
    for (const struct group_member *member = members; member < members + count; member++)
        if (member->present && is_ordered_by(host->drain, member->name) &&
            readiness_member_in_maintenance(agent, member->name)) {
            state_add(reply, "maintenance-of", member->name);
            return true;
        }
    return false;
}

/* What remains. */

/*
 * Return whether this node's IPVS sees all packets for one of its own real servers. With dr and tun
 * it does, since those packets still have the virtual address.
 */
static bool sees_all_packets(struct agent *agent, const struct steering_key *key)
{
    const struct lyd_node *server =
        lookup_node(agent->schema, agent->running, SERVERS, key->virtual_server);
    const char *method = leaf_value_or(steering_configured_in(server, key), "forwarding-method",
                                       leaf_value_or(server, "forwarding-method", "nat"));
    return strcmp(method, "nat") != 0 && steering_serves(agent, server);
}

/* Return the progress of a real server on this node. Only a drain or force-down can finish. */
static struct drain_progress find_progress(const struct steering *steering,
                                           const struct steering_record *record)
{
    const struct steering_key key = steering_record_key(record);
    if (record->order->kind == STEERING_ORDER_UP || record->order->kind == STEERING_ORDER_WEIGHT)
        return (struct drain_progress){0};
    struct drain_progress progress = progress_of_real(steering, record);
    /* Another member may have missed the end of a connection, and then counts it for minutes. */
    if (progress.connections > 0 && sees_all_packets(steering->agent, &key)) {
        progress.drained = !steering_drains(record->order);
        progress.connections = record->connections;
    }
    return progress;
}

static void list_remaining(const struct member_drain *drain, struct text *text)
{
    const struct steering *steering = drain->steering;
    size_t count = 0;
    EACH_ORDERED(&steering->table, record) {
        if (!json_object_get(drain->hosts, record->address))
            continue;
        const struct steering_key key = steering_record_key(record);
        const struct drain_progress progress = find_progress(steering, record);
        if (progress.drained || ++count > NAMED_MAX)
            continue;
        text_add_string(text, count > 1 ? ", " : "");
        if (progress.connections > 0)
            text_printf(text, "%" PRId64 " connection%s to ", progress.connections,
                        progress.connections == 1 ? "" : "s");
        text_printf(text, "the real server %s port %u of %s", key.address, (unsigned)key.port,
                    key.virtual_server);
    }
    if (count > NAMED_MAX)
        text_printf(text, " and %zu more", count - NAMED_MAX);
    if (!drain->hosts)
        text_add_string(text, "perhaps real servers, since the node's addresses cannot be read");
}

/* Following the maintenance. */

static void forget_hosts(struct member_drain *drain)
{
    json_decref(drain->hosts);
    drain->hosts = NULL;
}

static void on_look(uv_timer_t *timer)
{
    struct member_drain *drain = timer->data;
    struct steering *steering = drain->steering;
    struct agent *agent = steering->agent;
    const struct order *duty = readiness_off_duty(agent);
    CLEANUP(text_free) struct text remaining = {0};
    if (!agent->group)
        return;
    if (!steering->shared || readiness_in_maintenance(agent))
        uv_timer_start(timer, on_look, LOOK_MS, 0);
    if (!steering->shared)
        return;
    if (!readiness_in_maintenance(agent)) {
        forget_hosts(drain);
        end_drains(steering);
    } else if (duty->marks & READINESS_DRAINS && *steering->progress.self) {
        if (!drain->hosts || duty->since != drain->since) {
            forget_hosts(drain);
            drain->hosts = find_hosts(agent);
            drain->since = duty->since;
        }
        begin_drains(drain, duty);
        list_remaining(drain, &remaining);
    }
    readiness_set_remaining(agent, READINESS_REAL_SERVERS,
                            remaining.length ? text_string(&remaining) : NULL);
}

/* This runs before begin-maintenance is answered, so the client's first read has what remains. */
static void on_duty(void *arg)
{
    const struct member_drain *drain = arg;
    on_look(drain->look);
}

static void on_commit(void *arg, const struct change_set *changes)
{
    for (size_t i = 0; changes && i < changes->count; i++)
        if (!strcmp(changes->changes[i].unit->path, SERVERS))
            forget_hosts(arg);
}

void member_drain_review(struct steering *steering)
{
    if (steering->member_drain)
        uv_timer_start(steering->member_drain->look, on_look, 1, 0);
}

void member_drain_open(struct steering *steering)
{
    struct member_drain *drain = xmalloc(sizeof *drain);
    *drain = (struct member_drain){.steering = steering,
                                   .duty = {.changed = on_duty,
                                            .check_maintenance = check_maintenance,
                                            .are_own_servers_down = are_own_servers_down,
                                            .list_spare_servers = list_spare_servers,
                                            .arg = drain},
                                   .commits = {.ended = on_commit, .arg = drain},
                                   .look = timer_new(&steering->agent->loop, drain)};
    readiness_follow(steering->agent, &drain->duty);
    transactions_follow(steering->agent->transactions, &drain->commits);
    steering->member_drain = drain;
    member_drain_review(steering);
}

void member_drain_close(struct steering *steering)
{
    struct member_drain *drain = TAKE(steering->member_drain);
    readiness_unfollow(steering->agent, &drain->duty);
    transactions_unfollow(steering->agent->transactions, &drain->commits);
    timer_free(drain->look);
    forget_hosts(drain);
    free(drain);
}
