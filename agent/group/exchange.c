/*
 * The ring channel RING_MEMBERS. At each change, members send their roster (the list of members),
 * and merge the rosters that they receive. The message is:
 *
 *     {"roster": ROSTER, "serial": N}
 */

#include "agent/group/internal.h"
#include "base/milliseconds.h"

/*
 * How long a change of the member list waits for corosync to deliver it. After this timeout the
 * change takes effect locally, and reaches the other members later.
 */
#define ANNOUNCE_MS 10000

static bool send_roster(struct group *group, const struct roster *roster)
{
    return group_send_json(
        group, RING_MEMBERS,
        json_pack("{so sI}", "roster", roster_to_json(roster), "serial", ++group->serial));
}

static void log_changes(const struct roster *before, const struct roster *after)
{
    for (size_t i = 0; i < before->count; i++)
        if (!roster_find(after, before->members[i].id))
            log_notice(AREA_GROUP, "%s is no member any more", before->members[i].name);
    for (size_t i = 0; i < after->count; i++)
        if (!roster_find(before, after->members[i].id))
            log_notice(AREA_GROUP, "%s is a new member, at %s", after->members[i].name,
                       roster_first_address(&after->members[i]));
    for (size_t link = 0; link < GROUP_LINKS_MAX; link++)
        if ((before->link_mask ^ after->link_mask) >> link & 1)
            log_notice(AREA_GROUP, "link %zu was %s", link,
                       after->link_mask >> link & 1 ? "added" : "removed");
}

/*
 * Reset the record of recent corosync ring failures. The ring keeps failing while members have
 * different member lists, so a change of the list may have removed the cause.
 */
static void forget_breaks(struct group *group)
{
    group->stability = (struct group_stability){.size = group->stability.size};
}

void group_merge_roster(struct group *group, const struct roster *roster)
{
    struct membership next = group->membership;
    if (group_is_leaving(group) || !roster_merge(&next.roster, roster))
        return;
    log_changes(&group->membership.roster, &next.roster);
    forget_breaks(group);
    group_keep(group, &next);
    if (group_is_leaving(group)) {
        group_restart_ring(group);
        return;
    }
    if (group->transport)
        transport_update(group->transport, &group->membership, group->timeout_ms);
    group_notify_listeners(group);
}

void group_take_roster(struct group *group, uint32_t sender, const struct roster *roster)
{
    struct group_peer *peer = group_peer(group, sender);
    struct roster ours = group->membership.roster, theirs = *roster;
    const bool has_news = roster_merge(&ours, roster);
    const bool differs = roster_merge(&theirs, &ours) || has_news;
    if (peer->other_roster && !differs)
        forget_breaks(group);
    peer->other_roster = differs;
    /*
     * If the received member list contains changes, broadcast them through corosync if possible, so
     * that a removed member also learns of its removal. Otherwise merge them locally.
     */
    if (has_news && (group_present_count(group) == 1 || !send_roster(group, &ours)))
        group_merge_roster(group, roster);
}

static void end_announcement(struct group *group)
{
    group->task.announced = 0;
    group_merge_roster(group, &group->task.next.roster);
    group->task.then(group);
}

void group_announce(struct group *group, void (*then)(struct group *group))
{
    group->task.then = then;
    if (!send_roster(group, &group->task.next.roster)) {
        end_announcement(group);
        return;
    }
    group->task.announced = group->serial;
    group->task.announced_ms = milliseconds_now();
}

void group_exchange_tick(struct group *group)
{
    if (group->task.announced &&
        (!group->up || milliseconds_now() - group->task.announced_ms > ANNOUNCE_MS))
        end_announcement(group);
}

static void on_message(void *arg, uint32_t sender, const void *data, size_t size)
{
    struct group *group = arg;
    struct roster roster;
    json_auto_t *message = json_loadb(data, size, 0, NULL);
    const json_int_t serial = json_integer_value(json_object_get(message, "serial"));
    if (sender == group->membership.self && serial && serial == group->task.announced)
        end_announcement(group);
    else if (roster_from_json(json_object_get(message, "roster"), &roster))
        group_merge_roster(group, &roster);
    else if (json_object_get(message, "change"))
        group_link_message(group, sender, message);
    else
        group_key_message(group, sender, message);
}

static void on_changed(void *arg, const uint32_t *present, size_t count)
{
    struct group *group = arg;
    if (count > 1)
        send_roster(group, &group->membership.roster);
    group_key_review(group);
    group_link_review(group);
}

void group_exchange_open(struct group *group)
{
    group_listen(group, RING_MEMBERS, &(struct ring_listener){on_message, on_changed, group});
}
