/*
 * The ring as the agent sees it: members, their presence, and the listeners of the channels.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/group/internal.h"
#include "base/clock.h"
#include "base/milliseconds.h"

/*
 * The delay before corosync is restarted, so that this node's last message still reaches the other
 * members. The sender receives its own message at once, but the others need a moment, or even a
 * retransmission.
 */
#define LAST_MESSAGES_MS 200

/* Members. */

struct group_peer *group_peer(struct group *group, uint32_t id)
{
    for (size_t i = 0; i < group->peer_count; i++)
        if (group->peers[i].id == id)
            return &group->peers[i];
    return NULL;
}

size_t group_members(const struct group *group, struct group_member members[GROUP_MEMBERS_MAX])
{
    size_t count = 0;
    uv_mutex_lock((uv_mutex_t *)&group->lock);
    for (; count < group->peer_count && count < GROUP_MEMBERS_MAX; count++) {
        const struct group_peer *peer = &group->peers[count];
        members[count] = (struct group_member){.id = peer->id, .present = peer->present};
        memcpy(members[count].name, peer->name, sizeof(peer->name));
    }
    uv_mutex_unlock((uv_mutex_t *)&group->lock);
    return count;
}

bool group_member_hangs(struct group *group, uint32_t member)
{
    const struct group_peer *peer = group_peer(group, member);
    return peer && peer->silent_ticks > GROUP_SILENT_SECONDS;
}

void group_set_stalled(struct group *group, uint32_t member, bool stalled)
{
    struct group_peer *peer = group_peer(group, member);
    if (!peer || peer->stalled == stalled)
        return;
    uv_mutex_lock(&group->lock);
    peer->stalled = stalled;
    uv_mutex_unlock(&group->lock);
    group_observe(group);
}

void group_set_passed_over(struct group *group, uint32_t member, bool passed_over)
{
    struct group_peer *peer = group_peer(group, member);
    uv_mutex_lock(&group->lock);
    if (peer)
        peer->passed_over = passed_over;
    uv_mutex_unlock(&group->lock);
}

uint32_t group_self(const struct group *group)
{
    uv_mutex_lock((uv_mutex_t *)&group->lock);
    const uint32_t self = group->membership.self;
    uv_mutex_unlock((uv_mutex_t *)&group->lock);
    return self;
}

bool group_is_unreadable(const struct group *group)
{
    return group->unreadable;
}

void group_set_sync_state(struct group *group, uint32_t member, const char *state,
                          const char *reason)
{
    struct group_peer *peer = group_peer(group, member);
    reason = reason ? reason : "";
    if (!peer || (!strcmp(peer->sync_state, state) && !strcmp(peer->sync_reason, reason)))
        return;
    uv_mutex_lock(&group->lock);
    snprintf(peer->sync_state, sizeof(peer->sync_state), "%s", state);
    snprintf(peer->sync_reason, sizeof(peer->sync_reason), "%s", reason);
    uv_mutex_unlock(&group->lock);
    group_observe(group);
}

bool group_member_differs(struct group *group, uint32_t member)
{
    const struct group_peer *peer = group_peer(group, member);
    return peer && (!strcmp(peer->sync_state, "held") || !strcmp(peer->sync_state, "conflict"));
}

size_t group_present_count(const struct group *group)
{
    size_t count = 0;
    for (size_t i = 0; i < group->peer_count; i++)
        count += group->peers[i].present;
    return count;
}

size_t group_answering_count(const struct group *group)
{
    size_t count = 0;
    for (size_t i = 0; i < group->peer_count; i++) {
        const struct group_peer *peer = &group->peers[i];
        const bool hangs =
            peer->passed_over || peer->stalled || peer->silent_ticks > GROUP_MISSED_TICKS;
        count += peer->present && (peer->id == group->membership.self || !hangs);
    }
    return count;
}

bool group_away_names(const struct group *group, char names[GROUP_NAMES_SIZE])
{
    char *end = names;
    *end = '\0';
    for (size_t i = 0; i < group->peer_count; i++)
        if (!group->peers[i].present)
            end = stpcpy(stpcpy(end, end == names ? "" : ", "), group->peers[i].name);
    return end != names;
}

bool group_has_too_few(const struct group *group)
{
    const struct agent *agent = group->agent;
    const struct lyd_node *settings =
        lookup_container(agent->schema, agent->configured, "/noria-group-sync:group-sync");
    const bool needs_all = leaf_is(settings, "commit-needs", "all");
    return (needs_all ? 1 : 2) * group_answering_count(group) < group->peer_count;
}

bool group_is_leaving(const struct group *group)
{
    return roster_is_removed(&group->membership.roster, group->membership.self);
}

static bool is_in_ring(const struct group *group, uint32_t id)
{
    for (size_t i = 0; i < group->in_ring_count; i++)
        if (group->in_ring[i] == id)
            return true;
    return false;
}

/* Update the presence of each peer from group->in_ring. The caller holds the lock. */
static void note_presence(struct group *group)
{
    for (struct group_peer *peer = group->peers; peer < group->peers + group->peer_count; peer++) {
        const bool own = peer->id == group->membership.self;
        const bool present = own || is_in_ring(group, peer->id);
        if (peer->since && present == peer->present)
            continue;
        if (peer->since)
            log_notice(AREA_GROUP, "member %s is %s", peer->name, present ? "present" : "away");
        group->has_met = group->has_met || (present && !own);
        /* A new member can break the ring while it is busy with the group's configuration. */
        if (present && !peer->was_present)
            memset(group->stability.breaks, 0, sizeof(group->stability.breaks));
        peer->was_present = peer->was_present || present;
        peer->present = present;
        peer->since = clock_now();
        peer->since_ms = milliseconds_now();
    }
}

static int by_id(const void *a, const void *b)
{
    return (int)((const struct group_peer *)a)->id - (int)((const struct group_peer *)b)->id;
}

/*
 * Rebuild group->peers from the member list in group->membership. If this node is leaving, it stays
 * listed until it has left. The caller holds the lock.
 */
static void list_peers(struct group *group)
{
    const struct membership *membership = &group->membership;
    size_t kept = 0;
    for (size_t i = 0; i < group->peer_count; i++) {
        const uint32_t id = group->peers[i].id;
        if (id == membership->self || roster_find(&membership->roster, id))
            group->peers[kept++] = group->peers[i];
        else
            json_decref(group->peers[i].summary);
    }
    group->peer_count = kept;
    for (size_t i = 0; i < membership->roster.count; i++) {
        const struct roster_member *member = &membership->roster.members[i];
        if (group_peer(group, member->id))
            continue;
        struct group_peer *peer = &group->peers[group->peer_count++];
        *peer = (struct group_peer){.id = member->id};
        memcpy(peer->name, member->name, sizeof(peer->name));
    }
    if (membership->self && !group_peer(group, membership->self)) {
        struct group_peer *peer = &group->peers[group->peer_count++];
        *peer = (struct group_peer){.id = membership->self};
        uv_os_gethostname(peer->name, &(size_t){sizeof(peer->name)});
    }
    qsort(group->peers, group->peer_count, sizeof(*group->peers), by_id);
}

void group_put(struct group *group, const struct membership *membership)
{
    uv_mutex_lock(&group->lock);
    if (membership != &group->membership)
        group->membership = *membership;
    list_peers(group);
    note_presence(group);
    uv_mutex_unlock(&group->lock);
    if ((membership->self || group->unstored) && !group->stopping &&
        !uv_is_active((uv_handle_t *)&group->tick))
        uv_timer_again(&group->tick);
    group_observe(group);
}

enum outcome group_store(struct group *group, const struct membership *membership,
                         struct error *err)
{
    if (membership_store(group->agent->options.state_dir, membership, err) != DONE) {
        /*
         * A write that has timed out might still reach the disk later. Write the current membership
         * again, so that it overwrites the rejected one.
         */
        group_keep(group, &group->membership);
        return FAILED;
    }
    group->unstored = false;
    group_put(group, membership);
    return DONE;
}

void group_keep(struct group *group, const struct membership *membership)
{
    CLEANUP(error_clear) struct error err = {0};
    const bool stored = membership_store(group->agent->options.state_dir, membership, &err) == DONE;
    if (!stored && !group->unstored)
        log_error(AREA_GROUP, "%s The agent tries again.", error_message(&err));
    group->unstored = !stored;
    group_put(group, membership);
}

/* Listeners. */

void group_listen(struct group *group, enum ring_channel channel,
                  const struct ring_listener *listener)
{
    group->listeners[channel] = listener ? *listener : (struct ring_listener){0};
}

bool group_send(struct group *group, enum ring_channel channel, const void *data, size_t size)
{
    return group->up && transport_send(group->transport, channel, data, size);
}

bool group_send_json(struct group *group, enum ring_channel channel, json_t *message)
{
    AUTO_FREE char *text = message && group && group->up ? json_dumps(message, JSON_COMPACT) : NULL;
    json_decref(message);
    return text && group_send(group, channel, text, strlen(text));
}

void group_notify_listeners(struct group *group)
{
    for (size_t channel = 0; channel < RING_CHANNELS; channel++) {
        const struct ring_listener *listener = &group->listeners[channel];
        uint32_t present[GROUP_MEMBERS_MAX + 1];
        size_t count = 0;
        for (size_t i = 0; i < group->peer_count; i++)
            if (group->peers[i].present)
                present[count++] = group->peers[i].id;
        if (listener->changed)
            listener->changed(listener->arg, present, count);
    }
}

/* The transport. */

static void on_message(void *arg, enum ring_channel channel, uint32_t sender, const void *data,
                       size_t size)
{
    struct group *group = arg;
    const struct ring_listener *listener = &group->listeners[channel];
    const struct group_peer *peer = group_peer(group, sender);
    if (group->up && peer && peer->present && listener->message)
        listener->message(listener->arg, sender, data, size);
}

/*
 * Record which nodes are in the ring, and notify the listeners. A count of 0 means that the ring is
 * down.
 */
static void set_ring(struct group *group, const uint32_t *ids, size_t count)
{
    const size_t room = COUNT(group->in_ring);
    const bool was_up = group->up;
    if (!count)
        group->stability.size = 0;
    for (group->in_ring_count = 0; count-- && group->in_ring_count < room;)
        group->in_ring[group->in_ring_count++] = ids[count];
    uv_mutex_lock(&group->lock);
    group->up = is_in_ring(group, group->membership.self);
    if (group->up)
        group->fault[0] = '\0';
    else
        group->in_ring_count = 0;
    for (size_t i = 0; !group->up && i < group->peer_count; i++)
        group->peers[i].links = 0;
    note_presence(group);
    uv_mutex_unlock(&group->lock);
    if (group->up || was_up)
        group_notify_listeners(group);
    group_observe(group);
}

static void set_links(struct group *group, const uint32_t *pairs, size_t count)
{
    uv_mutex_lock(&group->lock);
    for (size_t i = 0; i + 1 < count; i += 2) {
        struct group_peer *peer = group_peer(group, pairs[i]);
        if (peer)
            peer->links = pairs[i + 1];
    }
    uv_mutex_unlock(&group->lock);
}

/*
 * Examine the members that are not in the corosync ring. Write the names of those that no link can
 * reach into group->stability.lost. Return true if at least one of the members is reachable on a
 * link even though it is not in the ring.
 */
static bool look_outside(struct group *group, const uint32_t *nodes, size_t count)
{
    char *lost = group->stability.lost, *end = lost;
    bool reached = false;
    for (struct group_peer *peer = group->peers; peer < group->peers + group->peer_count; peer++) {
        bool inside = false;
        for (size_t i = 0; i < count; i++)
            inside = inside || nodes[i] == peer->id;
        reached = reached || (!inside && peer->links);
        if (!inside && !peer->links && !group_is_leaving(group))
            end = stpcpy(stpcpy(end, end == lost ? "" : ", "), peer->name);
    }
    if (count < group->peer_count)
        *end = '\0';
    return reached;
}

static void note_ring(struct group *group, const uint32_t *nodes, size_t count)
{
    const bool reached = look_outside(group, nodes, count);
    log_debug(AREA_GROUP, "a new ring of %zu nodes%s", count,
              reached ? "; others are reached" : "");
    if (!group_note_ring(&group->stability, count, group->peer_count, reached, milliseconds_now()))
        return;
    log_warning(AREA_GROUP, "the node reaches only some members, and leaves the ring for %d s",
                (int)(group->stability.rest_ms / 1000));
    group_end_ring(group);
}

static void on_numbers(void *arg, enum ring_frame_kind kind, const uint32_t *numbers, size_t count)
{
    if (kind == RING_FRAME_PRESENT)
        set_ring(arg, numbers, count);
    else if (kind == RING_FRAME_LINKS)
        set_links(arg, numbers, count);
    else if (kind == RING_FRAME_RING)
        note_ring(arg, numbers, count);
}

void group_set_fault(struct group *group, const char *reason)
{
    if (*reason && strncmp(group->fault, reason, sizeof(group->fault) - 1) != 0)
        log_error(AREA_GROUP, "the ring is down: %s", reason);
    uv_mutex_lock(&group->lock);
    snprintf(group->fault, sizeof(group->fault), "%s", reason);
    uv_mutex_unlock(&group->lock);
}

static void on_failed(void *arg, const char *reason)
{
    group_set_fault(arg, reason);
    set_ring(arg, NULL, 0);
}

void group_start_ring(struct group *group)
{
    const struct transport_events events = {on_message, on_numbers, on_failed, group};
    if (milliseconds_now() < group->stability.rest_end)
        return;
    if (!group->transport && group->membership.self && !group_is_leaving(group) &&
        !group->stopping && group_check_identity(group))
        group->transport =
            transport_start(&group->agent->loop, &group->membership, group->timeout_ms, &events);
}

void group_end_ring(struct group *group)
{
    transport_end(group->transport);
    group->transport = NULL;
    set_ring(group, NULL, 0);
}

static void on_restart(uv_timer_t *timer)
{
    struct group *group = timer->data;
    group_end_ring(group);
    group_start_ring(group);
    group_finish_leaving(group);
}

void group_restart_ring(struct group *group)
{
    if (!group->stopping)
        uv_timer_start(&group->restart, on_restart, LAST_MESSAGES_MS, 0);
}
