/*
 * The group as operational state.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "agent/core/state.h"
#include "agent/group/internal.h"
#include "base/clock.h"

static void add_links(struct lyd_node *row, const struct group *group,
                      const struct group_peer *peer)
{
    const struct roster *roster = &group->membership.roster;
    const struct roster_member *member = roster_find(roster, peer->id);
    if (!member)
        return;
    ROSTER_EACH_LINK(roster, link) {
        char number[24];
        snprintf(number, sizeof(number), "%zu", link);
        struct lyd_node *node = state_add_row(row, "link", number, NULL);
        state_add(node, "address", member->addresses[link]);
        if (peer->id != group->membership.self)
            state_add_flag(node, "up",
                           peer->links >> link & 1 ||
                               (peer->present && roster_link_count(roster) == 1));
    }
}

static void add_roles(struct lyd_node *row, const char *leaf_list, json_t *roles,
                      const struct entry_choice *choice)
{
    const char *name;
    json_t *value;
    if (!row || !entry_choice_wants(choice, lys_find_path(NULL, row->schema, leaf_list, 0)))
        return;
    json_object_foreach(roles, name, value)
    {
        state_add(row, leaf_list, name);
    }
}

/*
 * Add the leaves from a member's status summary. A value that is invalid for its leaf is left out.
 */
static void add_summary(struct lyd_node *row, const struct group_peer *peer,
                        const struct entry_choice *choice)
{
    static const char *const leaves[] = {"version", "verdict", "summary", "alarms",
                                         "virtual-servers"};
    const json_t *summary = peer->stalled ? NULL : group_summary_of(peer);
    if (!peer->present)
        return;
    if (!summary && clock_restated(peer->heard) > clock_restated(peer->since))
        state_add(row, "summary", "Its agent has stopped answering.");
    for (size_t i = 0; i < COUNT(leaves); i++) {
        const json_t *value = json_object_get(summary, leaves[i]);
        if (json_is_integer(value))
            state_add_number(row, leaves[i], (uint64_t)json_integer_value(value));
        else
            state_add(row, leaves[i], json_string_value(value));
    }
    state_add_time(row, "last-heard", peer->heard);
    add_roles(row, "master-of", group_roles(peer, GROUP_MASTER), choice);
    add_roles(row, "primary-of", group_roles(peer, GROUP_PRIMARY), choice);
}

static void add_member(struct lyd_node *status, const struct group *group,
                       const struct group_peer *peer, const struct entry_choice *choice)
{
    struct lyd_node *row = state_add_row(status, "member", peer->name, NULL);
    state_add_number(row, "id", peer->id);
    state_add_flag(row, "local", peer->id == group->membership.self);
    state_add(row, "state",
              !peer->present      ? "away"
              : *peer->sync_state ? peer->sync_state
                                  : "present");
    if (peer->present && *peer->sync_reason)
        state_add(row, "reason", peer->sync_reason);
    state_add_time(row, "since", peer->since);
    add_links(row, group, peer);
    add_summary(row, peer, choice);
}

static int by_name(const void *a, const void *b)
{
    return strcmp((*(const struct group_peer *const *)a)->name,
                  (*(const struct group_peer *const *)b)->name);
}

static void add_status(struct lyd_node *top, const struct group *group,
                       const struct entry_choice *choice)
{
    const struct membership *membership = &group->membership;
    struct lyd_node *status = state_add_container(top, "status");
    struct utsname node = {0};
    uname(&node);
    state_add(status, "node-name", node.nodename);
    state_add(status, "ring-fault", *group->fault ? group->fault : NULL);
    if (!membership->self)
        return;
    state_add_number(status, "port", membership->port);
    state_add_flag(status, "ring-up", group->up);
    state_add_flag(status, "key-change-pending",
                   *membership->spare.text ||
                       membership->key.removals < membership->roster.removals);
    const struct group_peer *peers[GROUP_MEMBERS_MAX + 1];
    for (size_t i = 0; i < group->peer_count; i++)
        peers[i] = &group->peers[i];
    qsort(peers, group->peer_count, sizeof(const struct group_peer *), by_name);
    for (size_t i = 0; i < group->peer_count; i++)
        add_member(status, group, peers[i], choice);
}

enum outcome group_operational(struct backend *backend, const struct state_request *request,
                               struct error *err)
{
    struct group *group = backend->data;
    for (size_t i = 0; group && i < request->count; i++) {
        if (request->entries[i]->unit->list)
            continue;
        uv_mutex_lock(&group->lock);
        add_status(request->nodes[i], group, &request->choices[request->entries[i]->unit->rank]);
        uv_mutex_unlock(&group->lock);
    }
    return DONE;
}
