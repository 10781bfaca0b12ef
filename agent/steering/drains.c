/*
 * The progress of each server's drain on this node, and the file "drains" that keeps it.
 *
 * Without that file, a restart would put each drained server back into the kernel's table for a
 * second. Its lines are those of the file "orders" (store.h), without an owner and a reason.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/cover.h"
#include "agent/steering/internal.h"
#include "agent/steering/notices.h"
#include "base/clock.h"

constexpr int64_t SECOND = 1'000'000'000;
constexpr uint64_t TELL_EVERY = 10 * SECOND; /* How often a drain that waits is told of. */

bool drains_keeps(const struct steering_order *order)
{
    return order->kind == STEERING_ORDER_DRAIN || order->source == STEERING_OF_SETTING;
}

static bool write_drains(FILE *stream, const void *arg)
{
    const struct steering *steering = arg;
    char target[ORDER_TARGET_SIZE];
    EACH_ORDERED(&steering->table, record) {
        if (!drains_keeps(record->order))
            continue;
        const struct steering_key key = steering_record_key(record);
        struct order line = steering_general_order(ORDER_ON_REAL, record->order);
        *line.owner = *line.reason = '\0';
        steering_target_of_key(&key, target);
        steering_print_order(stream, target, &line);
    }
    return !ferror(stream);
}

void drains_recall(struct steering *steering, const struct steering_key *key,
                   const struct steering_order *order)
{
    uv_mutex_lock(&steering->lock);
    steering_record_order(&steering->table, steering_table_add(&steering->table, key), order);
    uv_mutex_unlock(&steering->lock);
}

static enum outcome read_drains(void *arg, char *data, size_t size, struct error *err)
{
    char target[ORDER_TARGET_SIZE];
    struct steering_names names;
    struct steering_key key;
    struct order line;
    for (const char *at = data; at < data + size;) {
        at = steering_parse_order(at, data + size, target, &line);
        if (!at || !steering_key_of_target(target, &names, &key))
            return fail(err, TAG_OPERATION_FAILED, nullptr,
                        "It holds a line that is not understood.");
        const struct steering_order order = steering_own_order(ORDER_ON_REAL, &line);
        drains_recall(arg, &key, &order);
    }
    return DONE;
}

static const struct state_file_type file_type = {
    .name = "drains",
    .what = "ends of drains",
    .advice = "The agent counts the connections anew.",
    .area = AREA_STEERING,
    .limit = (size_t)1 << 28,
    .delay_ms = 1000,
    .write = write_drains,
    .read = read_drains,
};

static bool is_removed(const struct agent *agent, const struct steering_key *key)
{
    const struct lyd_node *node = steering_find_server(agent, agent->running, key);
    return node ? leaf_is(node, "enabled", "false")
                : !steering_find_server(agent, steering_typed(agent), key);
}

/* Release 0.8.0 has stored no removal for a server that was draining. */
static void add_missing_removal(struct steering *steering, const struct steering_record *record)
{
    const struct steering_key key = steering_record_key(record);
    if (record->order->kind != STEERING_ORDER_DRAIN || record->order->drained ||
        record->own[SLOT_REMOVAL] || !is_removed(steering->agent, &key))
        return;
    struct steering_order removal = {.kind = STEERING_ORDER_LEAVE, .since = clock_now()};
    removal.until = removal.since + STEERING_LEAVE_SECONDS * SECOND;
    const struct order general = steering_general_order(ORDER_ON_MORE, &removal);
    const struct steering_target target = steering_slot_target(record, SLOT_REMOVAL);
    orders_set(steering->stored[ORDER_ON_MORE], target_name(&target).text, &general, nullptr,
               nullptr);
}

void drains_open(struct steering *steering)
{
    struct agent *agent = steering->agent;
    steering->drains =
        state_file_open(&file_type, &agent->loop, agent->options.state_dir, steering);
    EACH_ORDERED(&steering->table, record)
        add_missing_removal(steering, record);
}

static struct steering_record *find_draining(const struct agent *agent,
                                             const struct steering_key *key)
{
    struct steering_record *record = steering_table_find(&agent->steering->table, key);
    return record && record->order && steering_drains(record->order) ? record : nullptr;
}

void steering_set_connections(struct agent *agent, const struct steering_key *key,
                              uint64_t connections)
{
    struct steering_record *record = find_draining(agent, key);
    const uint64_t now = uv_hrtime();
    if (!record)
        return;
    uv_mutex_lock(&agent->steering->lock);
    record->connections = (int64_t)connections;
    uv_mutex_unlock(&agent->steering->lock);
    if (now - record->told < TELL_EVERY)
        return;
    record->told = now;
    notice_drain(agent, key, record->order->kind, "waiting", record->connections);
}

void steering_end_drain(struct agent *agent, const struct steering_key *key, bool timed_out,
                        uint64_t cut)
{
    struct steering *steering = agent->steering;
    struct steering_record *record = find_draining(agent, key);
    if (!record)
        return;
    struct steering_order *order = record->order;
    struct steering_selector *host =
        steering_table_selector(&steering->table, STEERING_OF_HOST, key->address, nullptr);
    const bool is_deleted = !steering_find_server(agent, agent->running, key);
    notice_drain(agent, key, order->kind, timed_out ? "timed-out" : "ended", record->connections);
    uv_mutex_lock(&steering->lock);
    order->drained = true;
    order->cut = cut < INT32_MAX ? (int32_t)cut : INT32_MAX;
    record->connections = -1;
    if (host && is_deleted) /* The record goes with the removal. */
        host->cut += order->cut;
    uv_mutex_unlock(&steering->lock);
    if (drains_keeps(order))
        state_file_changed(steering->drains);
    progress_soon(steering);
    steering_note(steering, record->service);
    if (order->leaves)
        steering_set_order(agent, key, &(struct steering_order){.source = STEERING_OF_REMOVAL},
                           nullptr, nullptr);
}
