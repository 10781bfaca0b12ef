/*
 * The progress of a host's drain, which is that of its real servers and of its other work. Here, a
 * checked sorry server counts as a real server.
 */
#include <inttypes.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/event/builder.h"
#include "agent/orders/term.h"
#include "agent/steering/internal.h"
#include "agent/steering/member_drain.h"

struct steering_selector *hosts_find_drain(const struct steering *steering, const char *address)
{
    return steering_table_selector(&steering->table, STEERING_OF_HOST, address, nullptr);
}

struct steering_selector *hosts_next_drain(const struct steering *steering,
                                           const struct steering_selector *host)
{
    struct steering_selector *next = hash_table_next(&steering->table.wide, host);
    while (next && next->source != STEERING_OF_HOST)
        next = hash_table_next(&steering->table.wide, next);
    return next;
}

bool steering_host_in_maintenance(const struct agent *agent, const char *address)
{
    const struct steering_selector *host = hosts_find_drain(agent->steering, address);
    return host && host->drain->source == STEERING_OF_MEMBER;
}

void hosts_follow(struct steering *steering, const char *address, enum order_cause cause)
{
    struct steering_selector *host = hosts_find_drain(steering, address);
    uv_mutex_lock(&steering->lock);
    if (host) {
        host->told = cause == ORDER_STORED;
        host->question = host->told ? 0 : progress_ask(steering);
    }
    uv_mutex_unlock(&steering->lock);
    workplaces_announce_drain_change(steering);
    member_drain_review(steering);
    progress_soon(steering);
}

/* `sum` of the result is of this node alone, except for its `loss`. */
static struct host_progress look_at(const struct steering *steering, const char *address)
{
    struct host_progress progress = {.sum.drained = !workplaces_busy(steering, address)};
    EACH_ORDERED(&steering->table, record) {
        const struct steering_order *order = record->order;
        if (!steering_keeps_away(order->kind) || strcmp(record->address, address) != 0)
            continue;
        progress.all++;
        const struct drain_progress real = progress_of_real(steering, record);
        progress.drained += real.drained;
        steering_loss_add(&progress.sum.loss, real.loss);
        progress.sum.has_timed_out |= real.has_timed_out;
        progress.sum.drained &= !steering_drains(order);
        if (steering_drains(order) && record->connections > 0)
            progress.sum.connections += record->connections;
    }
    return progress;
}

struct host_progress hosts_own_progress(const struct steering *steering,
                                        const struct steering_selector *host)
{
    struct host_progress progress = look_at(steering, host->word);
    steering_loss_add(&progress.sum.loss, host->loss);
    return progress;
}

struct host_progress hosts_progress(const struct steering *steering,
                                    const struct steering_selector *host)
{
    struct host_progress progress = hosts_own_progress(steering, host);
    progress_of_group(steering, ORDER_ON_HOST, host->word, host->question,
                      !term_rest(host->drain->since, host->drain->until), &progress.sum);
    return progress;
}

static void notify_drained(const struct steering *steering, const struct steering_selector *host,
                           uint64_t count)
{
    struct agent *agent = steering->agent;
    struct lyd_node *notice = notice_new(agent, "noria-operations", "host-drained");
    log_notice(AREA_STEERING, "host %s has drained: %" PRIu64 " real servers", host->word, count);
    notice_add_nonempty(notice, "address", host->word);
    notice_add_number(notice, "real-servers", (int64_t)count);
    notice_add_nonempty(notice, "owner", host->drain->owner);
    notice_add_nonempty(notice, "reason", host->drain->reason);
    event_emit(agent, notice);
}

void hosts_check(struct steering *steering)
{
    for (struct steering_selector *host = nullptr; (host = hosts_next_drain(steering, host));) {
        if (host->told)
            continue;
        const struct host_progress progress = hosts_progress(steering, host);
        host->told = progress.sum.drained;
        if (host->told)
            notify_drained(steering, host, progress.all);
    }
}

static void add_host(const struct steering *steering, const char *address,
                     const struct steering_order *order, struct host_progress progress,
                     struct lyd_node *node)
{
    struct lyd_node *entry = state_add_row(node, "host", address, nullptr);
    state_add_flag(entry, "drained", progress.sum.drained);
    progress_add_members(steering, &progress.sum, entry);
    state_add(entry, "owner", *order->owner ? order->owner : nullptr);
    state_add(entry, "reason", *order->reason ? order->reason : nullptr);
    state_add(entry, "team", order->is_team ? "true" : nullptr);
    state_add_number(entry, "real-servers", progress.all);
    state_add_number(entry, "drained-real-servers", progress.drained);
    state_add_time(entry, "since", order->since);
    state_add_time(entry, "until", term_end(order->since, order->until));
    state_add_number(entry, "connections-left", (uint64_t)progress.sum.connections);
}

/* The list has one row for a host, so a team's drain shows only where no other drain does. */
static void add_team(const struct steering *steering, const char *address,
                     const struct steering_order *order, json_t *added, struct lyd_node *node)
{
    if (!order || order->source != STEERING_OF_HOST || hosts_find_drain(steering, address) ||
        json_object_get(added, address))
        return;
    struct host_progress progress = look_at(steering, address);
    progress.sum.drained = progress.drained == progress.all;
    add_host(steering, address, order, progress, node);
    json_object_set(added, address, json_true());
}

void hosts_read(struct steering *steering, struct lyd_node *node)
{
    const struct steering_table *table = &steering->table;
    json_auto_t *added = json_object();
    uv_mutex_lock(&steering->lock);
    for (const struct steering_selector *host = nullptr; (host = hosts_next_drain(steering, host));)
        add_host(steering, host->word, host->drain, hosts_progress(steering, host), node);
    for (const struct steering_selector *at = nullptr; (at = hash_table_next(&table->teams, at));)
        add_team(steering, at->word, at->drain, added, node);
    EACH_ORDERED(table, at)
        add_team(steering, at->address, at->own[SLOT_SERVICE], added, node);
    uv_mutex_unlock(&steering->lock);
}
