/*
 * Remembers which other members are in maintenance. Such a member may be switched off while this
 * agent restarts, so an empty file in the run folder stands for each.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agent/group/internal.h"
#include "agent/node/neighbour_table.h"
#include "agent/program/generated_file.h"

static void find_path(const struct group *group, uint32_t member, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/maintenance.%u", group->agent->options.run_dir, (unsigned)member);
}

void group_set_duty(struct group *group, uint32_t member, enum group_duty duty)
{
    struct group_peer *peer = group_peer(group, member);
    char path[PATH_MAX];
    if (!peer || peer->duty == duty)
        return;
    uv_mutex_lock(&group->lock);
    peer->duty = duty;
    uv_mutex_unlock(&group->lock);
    find_path(group, member, path);
    if (duty != GROUP_IN_MAINTENANCE)
        unlink(path);
    else if (!generated_text_put(GENERATED_RUN, path, ""))
        log_warning(AREA_GROUP, "cannot write %s: %s", path, strerror(errno));
}

void group_recall_duties(struct group *group)
{
    for (size_t i = 0; i < group->peer_count; i++) {
        const uint32_t member = group->peers[i].id;
        char path[PATH_MAX];
        find_path(group, member, path);
        if (member != group->membership.self && !access(path, F_OK))
            group_set_duty(group, member, GROUP_IN_MAINTENANCE);
    }
}

enum group_duty group_duty_of(struct group *group, const char *member)
{
    enum group_duty duty = GROUP_DUTY_UNKNOWN;
    if (!group)
        return duty;
    uv_mutex_lock(&group->lock);
    for (size_t i = 0; i < group->peer_count; i++)
        if (!strcmp(group->peers[i].name, member))
            duty = group->peers[i].duty;
    uv_mutex_unlock(&group->lock);
    return duty;
}

/* The probes (probes.c) keep the kernel asking for the addresses of a member that is away. */
bool group_may_have_standby(struct group *group)
{
    const struct roster *roster = &group->membership.roster;
    for (const struct roster_member *one = roster->members; one < roster->members + roster->count;
         one++) {
        const struct group_peer *peer = group_peer(group, one->id);
        if (!peer || one->id == group->membership.self || peer->present ||
            peer->duty == GROUP_IN_MAINTENANCE)
            continue;
        ROSTER_EACH_LINK(roster, link)
            if (!neighbour_is_unanswered(one->addresses[link]))
                return true;
    }
    return false;
}
