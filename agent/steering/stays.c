#include "agent/steering/stays.h"

#include "agent/steering/internal.h"
#include "agent/steering/removed.h"
#include "agent/steering/serving.h"

void steering_set_stay(struct agent *agent, const struct steering_key *key, enum steering_stay stay)
{
    struct steering *steering = agent->steering;
    struct steering_record *record =
        stay ? steering_record_for(steering, key) : steering_table_find(&steering->table, key);
    if (!record || record->stay == stay)
        return;
    struct steering_service *service = record->service;
    uv_mutex_lock(&steering->lock);
    if (!record->order || !steering_drains(record->order))
        record->connections = -1;
    steering->staying += (stay != STAY_NONE) - (record->stay != STAY_NONE);
    record->stay = stay;
    steering_tidy(steering, record);
    uv_mutex_unlock(&steering->lock);
    steering_note(steering, service);
    progress_soon(steering);
}

static bool is_lacking(const struct group_progress *progress, const char *target)
{
    for (size_t i = 0; i < progress->peer_count; i++) {
        const json_t *stays = json_object_get(progress->peers[i].report, "stays");
        if (progress->peers[i].heard && stays && !json_object_get(stays, target))
            return true;
    }
    return false;
}

static void report_server(const struct steering *steering, const struct steering_record *record,
                          json_t *stays, json_t *rows)
{
    const struct steering_key key = steering_record_key(record);
    const int64_t count = record->connections > 0 ? record->connections : 0;
    char target[ORDER_TARGET_SIZE];
    steering_target_of_key(&key, target);
    json_object_set_new(stays, target, json_integer(count));
    if (count && is_lacking(&steering->progress, target))
        json_object_set_new(rows, target, removed_describe(steering, &key));
}

bool stays_report(const struct steering *steering, json_t *report)
{
    json_t *stays = json_object(), *rows = json_object();
    EACH_ORDERED(&steering->table, record)
        if (record->order->leaves)
            report_server(steering, record, stays, rows);
    for (const struct steering_record *record = nullptr;
         steering->staying && (record = hash_table_next(&steering->table.records, record));)
        if (steering_stays(record->stay))
            report_server(steering, record, stays, rows);
    json_object_set_new(report, "stays", stays);
    json_object_set_new(report, "rows", rows);
    return json_object_size(stays);
}

/* A server that is placed on other members only is none of this member's business. */
static void adopt(struct steering *steering, const struct steering_key *key, json_t *text)
{
    struct agent *agent = steering->agent;
    const struct lyd_node *server = steering_find_virtual(agent, key->virtual_server);
    const struct lyd_node *node = steering_find_server(agent, agent->running, key);
    const struct steering_record *record = steering_table_find(&steering->table, key);
    if (!server || !steering_serves(agent, server) || steering_find_removed(node))
        return;
    if (node && !leaf_is(node, "enabled", "false")) {
        if (!record || !record->stay)
            steering_set_stay(agent, key, STAY_HELD);
    } else if (text && (node || !steering_is_typed(agent, key))) {
        removed_adopt(steering, key, text);
    }
}

bool stays_adopt(struct steering *steering)
{
    bool any = false;
    for (size_t i = 0; i < steering->progress.peer_count; i++) {
        const struct progress_peer *peer = &steering->progress.peers[i];
        const json_t *count, *rows = json_object_get(peer->report, "rows");
        json_t *stays = peer->heard ? json_object_get(peer->report, "stays") : nullptr;
        struct steering_names names;
        struct steering_key key;
        const char *target;
        json_object_foreach(stays, target, count)
        {
            if (json_integer_value(count) <= 0 || !steering_key_of_target(target, &names, &key))
                continue;
            adopt(steering, &key, json_object_get(rows, target));
            any = true;
        }
    }
    return any;
}
