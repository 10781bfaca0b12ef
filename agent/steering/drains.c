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

constexpr int64_t SECOND = 1'000'000'000;
constexpr uint64_t TELL_EVERY = 10 * SECOND; /* How often a drain that waits is told of. */

bool drains_keeps(const struct steering_order *order)
{
    return order->kind == STEERING_ORDER_DRAIN || order->kind == STEERING_ORDER_LEAVE ||
           order->source == STEERING_OF_SETTING;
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

void drains_open(struct steering *steering)
{
    struct agent *agent = steering->agent;
    steering->drains =
        state_file_open(&file_type, &agent->loop, agent->options.state_dir, steering);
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
    struct steering_record *record = steering_table_find(&agent->steering->table, key);
    const uint64_t now = uv_hrtime();
    if (!record)
        return;
    uv_mutex_lock(&agent->steering->lock);
    record->connections = (int64_t)connections;
    uv_mutex_unlock(&agent->steering->lock);
    if (!find_draining(agent, key) || now - record->told < TELL_EVERY)
        return;
    record->told = now;
    notice_drain(agent, key, record->order, "waiting", record->connections);
}

static void add_loss(struct steering *steering, struct steering_order *order,
                     struct steering_loss loss)
{
    uv_mutex_lock(&steering->lock);
    steering_loss_add(&order->loss, loss);
    uv_mutex_unlock(&steering->lock);
    progress_soon(steering);
}

void steering_end_drain(struct agent *agent, const struct steering_key *key, bool timed_out,
                        struct steering_loss loss)
{
    struct steering *steering = agent->steering;
    struct steering_record *record = find_draining(agent, key);
    if (!record) {
        if (timed_out)
            notice_drain(agent, key, &(struct steering_order){STEERING_ORDER_LEAVE, .loss = loss},
                         "timed-out", (int64_t)loss.cut);
        steering_set_stay(agent, key, STAY_OVER);
        return;
    }
    add_loss(steering, record->order, loss);
    notice_drain(agent, key, record->order, timed_out ? "timed-out" : "ended", record->connections);
    uv_mutex_lock(&steering->lock);
    record->order->drained = true;
    record->connections = -1;
    uv_mutex_unlock(&steering->lock);
    record->told = uv_hrtime();
    state_file_changed(steering->drains);
    steering_note(steering, record->service);
}

void steering_count_loss(struct agent *agent, const struct steering_key *key,
                         struct steering_loss loss)
{
    const struct steering_record *record = steering_table_find(&agent->steering->table, key);
    struct steering_order *order = record ? record->order : nullptr;
    if (!order || order->drained || !(order->leaves || steering_drains(order)))
        return;
    add_loss(agent->steering, order, loss);
    if (!steering_drains(order))
        notice_drain(agent, key, order, "cancelled", 0);
}

static void hand_over_to(struct steering *steering, enum steering_source source, const char *word,
                         struct steering_loss loss)
{
    struct steering_selector *selector =
        steering_table_selector(&steering->table, source, word, nullptr);
    if (selector)
        steering_loss_add(&selector->loss, loss);
}

void drains_hand_over(struct steering *steering, const struct change *change)
{
    const struct steering_service *service =
        steering_table_service(&steering->table, leaf_value(change->before->node, "name"));
    for (const struct steering_record *at = service ? service->records : nullptr; at;
         at = at->next_of_service) {
        if (!at->order || !(at->order->loss.cut || at->order->loss.moved))
            continue;
        const struct steering_key key = steering_record_key(at);
        const struct lyd_node *node = steering_find_in(change->before->node, &key);
        if (!node || steering_find_in(change->after->node, &key))
            continue;
        uv_mutex_lock(&steering->lock);
        hand_over_to(steering, STEERING_OF_HOST, key.address, at->order->loss);
        CHILDREN(node, "tag", tag)
            hand_over_to(steering, STEERING_OF_TAG, lyd_get_value(tag), at->order->loss);
        uv_mutex_unlock(&steering->lock);
    }
}
