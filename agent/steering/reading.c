/*
 * What others read of steering, on any thread.
 */
#include <stdio.h>
#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/cover.h"
#include "agent/steering/internal.h"

void steering_read(struct agent *agent, const struct steering_key *key,
                   struct steering_server *server)
{
    struct steering *steering = agent->steering;
    steering_record_read(NULL, server);
    if (!steering)
        return;
    uv_mutex_lock(&steering->lock);
    steering_record_read(steering_table_find(&steering->table, key), server);
    const struct steering_key shared = {key->virtual_server, key->address, key->port, false};
    const struct steering_record *real =
        key->sorry ? steering_table_find(&steering->table, &shared) : NULL;
    if (real && real->order && order_binds_sorry_server(real->order))
        server->order = *real->order;
    uv_mutex_unlock(&steering->lock);
}

struct steering_effect steering_read_effect(struct agent *agent, const char *name,
                                            const struct lyd_node *node)
{
    struct steering *steering = agent->steering;
    const struct steering_key key = steering_key_of(node, name);
    CLEANUP(cover_clear) struct cover cover = {0};
    if (!steering)
        return (struct steering_effect){.weight = STEERING_WEIGHT_CONFIGURED};
    uv_mutex_lock(&steering->lock);
    const struct steering_effect effect = cover_effect(steering, &key, node, &cover);
    uv_mutex_unlock(&steering->lock);
    return effect;
}

uint64_t steering_order_generation(const struct agent *agent)
{
    return agent->steering ? agent->steering->order_generation : 0;
}

bool steering_knows(struct agent *agent, const struct lyd_node *server, const char *name)
{
    struct steering *steering = agent->steering;
    if (!steering)
        return false;
    uv_mutex_lock(&steering->lock);
    const struct steering_table *table = &steering->table;
    bool known = table->wide.count || table->teams.count || steering_table_service(table, name);
    uv_mutex_unlock(&steering->lock);
    CHILDREN(known ? NULL : server, "real-server", real)
        known |= child_node(real, "maintenance") || steering_is_removed(real);
    return known;
}

bool steering_quorum_lost(struct agent *agent, const char *virtual_server)
{
    struct steering *steering = agent->steering;
    if (!steering)
        return false;
    uv_mutex_lock(&steering->lock);
    const struct steering_service *service =
        steering_table_service(&steering->table, virtual_server);
    bool lost = service && service->quorum_lost;
    uv_mutex_unlock(&steering->lock);
    return lost;
}

void steering_orders(struct agent *agent, const char *virtual_server, struct steering_row **rows,
                     size_t *count)
{
    struct steering *steering = agent->steering;
    size_t room = 0;
    *rows = NULL;
    *count = 0;
    if (!steering)
        return;
    uv_mutex_lock(&steering->lock);
    const struct steering_service *service =
        steering_table_service(&steering->table, virtual_server);
    for (const struct steering_record *record = service ? service->records : NULL; record;
         record = record->next_of_service) {
        if (!record->order && !record->stay)
            continue;
        struct steering_row row = {.port = record->port};
        snprintf(row.address, sizeof(row.address), "%s", record->address);
        steering_record_read(record, &row.server);
        ARRAY_APPEND(*rows, *count, room, row);
    }
    uv_mutex_unlock(&steering->lock);
}

static bool has_order(const struct steering_service *service, enum steering_order_kind kind)
{
    const struct steering_record *record = service->records;
    while (record &&
           (kind ? !record->order || record->order->kind != kind : !record->order && !record->stay))
        record = record->next_of_service;
    return record;
}

void steering_ordered(struct agent *agent, enum steering_order_kind kind, char ***names,
                      size_t *count)
{
    struct steering *steering = agent->steering;
    *names = NULL;
    *count = 0;
    if (!steering)
        return;
    uv_mutex_lock(&steering->lock);
    const struct steering_table *table = &steering->table;
    const struct steering_service *at = NULL;
    *names = xcalloc(table->services.count + 1, sizeof(**names));
    while ((table->ordered || steering->staying) && (at = hash_table_next(&table->services, at)))
        if (has_order(at, kind))
            (*names)[(*count)++] = xstrdup(at->name);
    uv_mutex_unlock(&steering->lock);
}

void steering_names_free(char **names, size_t count)
{
    for (size_t i = 0; names && i < count; i++)
        free(names[i]);
    free(names);
}
