#include "agent/steering/farm.h"

#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/group/group.h"
#include "agent/readiness/notes.h"
#include "agent/steering/cover.h"
#include "agent/steering/internal.h"
#include "agent/steering/underway.h"
#include "base/array.h"

/* Call it with steering->lock held. */
static void read_state(const struct steering *steering, struct farm_server *server,
                       struct cover *cover)
{
    const struct steering_effect effect = cover_effect(steering, &server->key, server->node, cover);
    const struct steering_record *record =
        server->key.sorry ? steering_table_find(&steering->table, &server->key) : cover->record;
    if (record)
        server->verdict = record->verdict;
    server->order = effect.kind;
    server->order_weight = effect.weight;
    server->drained = effect.drained;
    server->stay = cover->record ? cover->record->stay : STAY_NONE;
}

/* @param steering Is locked, or NULL. */
static void add_server(const struct steering *steering, const struct lyd_node *node,
                       const char *name, struct farm *farm, struct cover *cover)
{
    const struct lyd_node *parent = lyd_parent(node);
    array_grow(&farm->servers, farm->count, &farm->room, sizeof(*farm->servers));
    struct farm_server *server = &farm->servers[farm->count++];
    *server = (struct farm_server){.configured_weight = (uint32_t)leaf_number_or(node, "weight", 1),
                                   .is_removed = steering_is_removed(node),
                                   .node = node,
                                   .key = steering_key_of(node, name)};
    if (steering)
        read_state(steering, server, cover);
    server->awaits_check = farm->quorum && server->verdict.health == STEERING_UNCHECKED &&
                           steering_has_checks(parent, node);
    if (server->key.sorry) {
        server->role = steering_is_backup(parent, node) ? FARM_BACKUP : FARM_SORRY_PAGE;
        server->stays = leaf_flag(node, "inhibit");
    }
}

void farm_read(struct agent *agent, const struct lyd_node *server, const char *name,
               struct farm *farm)
{
    struct steering *steering = agent ? agent->steering : NULL;
    const struct lyd_node *health = child_node(server, "health");
    const struct lyd_node *announce = child_node(server, "announce");
    CLEANUP(cover_clear) struct cover cover = {0};
    *farm = (struct farm){.servers = farm->servers, .room = farm->room};
    if (announce && !(leaf_flag(announce, "last-resort") && child_node(server, "sorry-server")))
        farm->without_quorum = FARM_LOSES_ROUTE;
    if (health && !leaf_is(health, "enabled", "false")) {
        farm->quorum = (uint32_t)leaf_number_or(health, "quorum", 1);
        farm->hysteresis = (uint32_t)leaf_number(health, "hysteresis");
        farm->floor = (uint32_t)leaf_number(health, "min-servers");
    }
    if (steering)
        uv_mutex_lock(&steering->lock);
    const struct steering_service *service =
        steering ? steering_table_service(&steering->table, name) : NULL;
    farm->was_lost = service && service->quorum_lost && (farm->quorum || service->otherwise);
    CHILDREN(server, "real-server", real)
        if (steering_takes_part(real))
            add_server(steering, real, name, farm, &cover);
    CHILDREN(server, "sorry-server", sorry)
        add_server(steering, sorry, name, farm, &cover);
    if (service && service->quorum_lost && service->otherwise)
        farm->quorum = 0;
    if (steering)
        uv_mutex_unlock(&steering->lock);
}

void farm_clear(struct farm *farm)
{
    free(farm->servers);
    *farm = (struct farm){0};
}

/* Whether a lost quorum puts a VRRP instance into the fault state. */
static bool is_tracked(const struct agent *agent, const struct snapshot *snapshot, const char *name)
{
    static const char *const lists[] = {"/noria-vrrp:vrrp/instance", "/noria-vrrp:vrrp/sync-group"};
    for (size_t i = 0; i < COUNT(lists); i++)
        EACH_ENTRY(agent->schema, snapshot, lists[i], entry)
            CHILDREN(entry->node, "track-virtual-server", tracker)
                if (leaf_is(tracker, "virtual-server", name) && leaf_is(tracker, "weight", "0"))
                    return true;
    return false;
}

/* The name of a note has spaces, so it is no service's name. The caller frees it. */
static char *name_note(const struct steering_key *key)
{
    return xformat("checks %s %s %u %d", key->virtual_server, key->address ? key->address : "",
                   (unsigned)key->port, key->sorry);
}

bool farm_is_checked_by_one(const struct lyd_node *server)
{
    return leaf_flag(server, "health/ha-suspend") || leaf_is(server, "enabled", "false");
}

void farm_tell_members(struct agent *agent, const struct steering_key *key, bool is_so)
{
    AUTO_FREE char *name = name_note(key);
    readiness_set_note(agent, SERVICE_ADDRESS, name, is_so);
}

static bool is_told(const struct agent *agent, const char *member, const struct steering_key *key)
{
    AUTO_FREE char *name = name_note(key);
    return readiness_member_note(agent, member, SERVICE_ADDRESS, name);
}

static void adopt_results(const struct agent *agent, struct farm *farm)
{
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = agent->group && farm->count ? group_members(agent->group, members) : 0;
    for (const struct group_member *member = members; member < members + count; member++) {
        if (!is_told(agent, member->name,
                     &(struct steering_key){.virtual_server = farm->servers->key.virtual_server}))
            continue;
        for (struct farm_server *at = farm->servers; at != farm->servers + farm->count; at++) {
            at->verdict.health =
                is_told(agent, member->name, &at->key) ? STEERING_DOWN : STEERING_UP;
            at->verdict.weight = STEERING_WEIGHT_CONFIGURED;
            at->awaits_check = false;
        }
    }
}

struct farm_state farm_foresee(const struct agent *agent, const struct snapshot *snapshot,
                               const struct lyd_node *server, struct farm *farm)
{
    if (farm_is_checked_by_one(server))
        adopt_results(agent, farm);
    /* A first check may fail on a real server, and may let a sorry page take the clients. */
    for (struct farm_server *at = farm->servers; at != farm->servers + farm->count; at++) {
        if (at->verdict.is_new)
            at->verdict.health = STEERING_DOWN;
        at->awaits_check &= at->role != FARM_SORRY_PAGE;
        if (!steering_takes_out(at->order) && underway_takes_out(agent->steering, at->node))
            at->order = STEERING_ORDER_DRAIN;
    }
    if (who_serves(farm).quorum_lost && is_tracked(agent, snapshot, leaf_value(server, "name")))
        farm->without_quorum = FARM_LOSES_ADDRESS;
    return who_serves(farm);
}
