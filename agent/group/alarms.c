/*
 * The alarms of the ring and its members. Each is looked at once a second.
 */
#include <stdio.h>
#include <string.h>

#include "agent/event/alarms.h"
#include "agent/group/internal.h"
#include "base/milliseconds.h"

#define TYPE(name) GROUP_MODULE ":group-" name

#define LINK_SECONDS 5         /* links of a member that has just come connect one by one */
#define TWO_MASTERS_SECONDS 5  /* in a fail-over, summaries overlap */
#define VERSIONS_SECONDS 86400 /* an upgrade goes from member to member */
#define CLOCK_LIMIT (2 * GROUP_SECOND)
#define CLOCK_MS                                                                                   \
    4000 /* summaries that were held up look like a clock that is off, but only once               \
          */

struct member_path {
    char text[sizeof(GROUP_PATH) + GROUP_NAME_SIZE + 32];
};

static struct member_path path_of(const char *name)
{
    struct member_path path;
    snprintf(path.text, sizeof(path.text), GROUP_PATH "/status/member[name='%s']", name);
    return path;
}

/*
 * Count for how long a cause has lasted, and clear its alarm when it is over.
 * @return Whether the alarm is due. One from before the agent's start has waited already.
 */
static bool is_due(struct group *group, const struct alarm_id *id, bool cause, unsigned *ticks,
                   unsigned seconds)
{
    *ticks = cause ? *ticks + 1 : 0;
    if (!cause)
        alarm_clear(group->agent, id, NULL);
    return cause && (*ticks > seconds || alarm_is_active(group->agent, id));
}

struct advice {
    char text[400];
};

/* The others do not answer a node with an old key or old members, so it cannot know the cause. */
static struct advice advice_for_restored(struct group *group)
{
    struct advice advice = {""};
    if (!group->has_met && group->membership.self)
        snprintf(advice.text, sizeof(advice.text),
                 " This node has met no member since its start. If its state is from a backup "
                 "older than the group's last join or removal, it has to join anew: run 'noria "
                 "group leave' here, then 'noria group remove %s' and 'noria group invite' on a "
                 "member, and add --take-group to the join.",
                 group_peer(group, group->membership.self)->name);
    return advice;
}

/* Members. */

static void review_presence(struct group *group, struct group_peer *peer, const char *path)
{
    const struct alarm_id id = {path, TYPE("member-away"), NULL};
    const bool silent = peer->silent_ticks > GROUP_SILENT_SECONDS;
    /* While the ring is down, nothing is known of the others. */
    if (*group->fault ||
        !is_due(group, &id, !peer->present || silent, &peer->away_ticks, group->away_seconds))
        return;
    if (silent)
        alarm_raise(group->agent, &id, ALARM_MAJOR,
                    "The agent of %s hangs: it is in the ring, and says nothing. Restart it there: "
                    "'systemctl restart noriad'.",
                    peer->name);
    else
        alarm_raise(group->agent, &id, ALARM_MAJOR,
                    "%s is away. Check that its agent runs, and that UDP port %u is open between "
                    "the members. If it will not return: 'noria group remove %s'.%s",
                    peer->name, (unsigned)group->membership.port, peer->name,
                    advice_for_restored(group).text);
}

static void review_links(struct group *group, struct group_peer *peer, const char *path)
{
    const struct roster *roster = &group->membership.roster;
    const struct roster_member *member = roster_find(roster, peer->id);
    for (size_t link = 0; roster->links > 1 && peer->present && link < roster->links; link++) {
        const char number[] = {(char)('0' + link), '\0'};
        const struct alarm_id id = {path, TYPE("link-down"), number};
        if (is_due(group, &id, !(peer->links >> link & 1), &peer->link_ticks[link], LINK_SECONDS))
            alarm_raise(
                group->agent, &id, ALARM_MINOR,
                "Link %zu does not reach %s at %s, UDP port %zu. The ring uses another link.", link,
                peer->name, member->addresses[link], group->membership.port + link);
    }
}

void group_note_clock(struct group_peer *peer, int64_t offset, int64_t now_ms)
{
    const bool off = offset > CLOCK_LIMIT || offset < -CLOCK_LIMIT;
    if (!off || !peer->clock_off_ms)
        peer->clock_off_ms = off ? now_ms : 0;
    peer->clock_offset = off && now_ms - peer->clock_off_ms >= CLOCK_MS ? offset : 0;
}

static void review_summary(struct group *group, struct group_peer *peer, const char *path)
{
    const struct alarm_id clocks = {path, TYPE("clocks-differ"), NULL};
    const struct alarm_id versions = {path, TYPE("versions-differ"), NULL};
    const char *version = json_string_value(json_object_get(peer->summary, "version"));
    if (!version || !peer->present)
        return;
    if (!peer->clock_off_ms)
        alarm_clear(group->agent, &clocks, NULL);
    else if (peer->clock_offset && !alarm_is_active(group->agent, &clocks))
        alarm_raise(group->agent, &clocks, ALARM_MINOR,
                    "The clock of %s is %.0f s %s this node's, so orders end there at another "
                    "time. Run NTP on all members.",
                    peer->name,
                    (double)(peer->clock_offset < 0 ? -peer->clock_offset : peer->clock_offset) /
                        (double)GROUP_SECOND,
                    peer->clock_offset < 0 ? "behind" : "ahead of");
    if (is_due(group, &versions, strcmp(version, NORIA_VERSION) != 0, &peer->version_ticks,
               VERSIONS_SECONDS))
        alarm_raise(group->agent, &versions, ALARM_MINOR,
                    "%s runs Noria %.64s, and this node " NORIA_VERSION ". Finish the upgrade.",
                    peer->name, version);
}

/* The group. */

/* @param[out] pair Two members that are both master of the instance. @return Its name, or NULL. */
static const char *find_two_masters(const struct group *group, const struct group_peer *pair[2])
{
    const struct group_peer *end = group->peers + group->peer_count;
    const char *name;
    json_t *value;
    for (pair[0] = group->peers; pair[0] < end; pair[0]++)
        for (pair[1] = pair[0] + 1; pair[1] < end; pair[1]++)
            json_object_foreach(group_roles(pair[0], GROUP_MASTER), name, value)
            {
                if (json_object_get(group_roles(pair[1], GROUP_MASTER), name))
                    return name;
            }
    return NULL;
}

static void review_masters(struct group *group)
{
    const struct alarm_id id = {GROUP_PATH, TYPE("two-masters"), NULL};
    const struct group_peer *pair[2];
    const char *name = find_two_masters(group, pair);
    if (!is_due(group, &id, name, &group->two_masters_ticks, TWO_MASTERS_SECONDS))
        return;
    const bool in_order = strcmp(pair[0]->name, pair[1]->name) < 0;
    alarm_raise(group->agent, &id, ALARM_CRITICAL,
                "%s and %s are both master of the VRRP instance %.100s, and both hold its "
                "addresses. They do not hear each other's advertisements: let IP protocol 112 pass "
                "between them, and give both the same virtual-router-id.",
                pair[!in_order]->name, pair[in_order]->name, name);
}

static void review_ring(struct group *group)
{
    const struct alarm_id down = {GROUP_PATH, TYPE("transport-down"), NULL};
    const struct alarm_id unstable = {GROUP_PATH, TYPE("unstable"), NULL};
    const struct group_stability *stability = &group->stability;
    if (*group->fault)
        alarm_raise(group->agent, &down, ALARM_MAJOR, "The group's ring is down. %s", group->fault);
    else if (group->up || !group->membership.self)
        alarm_clear(group->agent, &down, NULL);
    if (!group_is_unstable(stability, milliseconds_now()))
        alarm_clear(group->agent, &unstable, NULL);
    else
        alarm_raise(group->agent, &unstable, ALARM_MAJOR,
                    "The ring breaks again and again. %s%s%s%s%s",
                    stability->rest_ms
                        ? "This node reaches only some members, and stays out for a while so that "
                          "the others can work. "
                        : "",
                    *stability->lost ? "No link reaches " : "", stability->lost,
                    *stability->lost ? ": mend the network."
                                     : "Check the network between all members, or raise "
                                       "device-group failure-timeout.",
                    advice_for_restored(group).text);
}

void group_alarms_tick(struct group *group)
{
    if (!group->membership.self && !*group->fault) {
        alarm_clear_resource(group->agent, GROUP_PATH);
        return;
    }
    review_ring(group);
    review_masters(group);
    for (struct group_peer *peer = group->peers; peer < group->peers + group->peer_count; peer++) {
        if (peer->id == group->membership.self)
            continue;
        const struct member_path path = path_of(peer->name);
        review_presence(group, peer, path.text);
        review_links(group, peer, path.text);
        review_summary(group, peer, path.text);
    }
}

void group_alarms_forget(struct group *group, const char *name)
{
    alarm_clear_resource(group->agent, path_of(name).text);
}
