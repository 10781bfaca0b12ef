/*
 * Keeps the list of backends that give hosts other work than load-balanced traffic, such as batch
 * jobs. A host's drain waits for that work too.
 */
#include <string.h>

#include "agent/steering/internal.h"

bool workplaces_have(const struct steering *steering, const char *address)
{
    for (const struct steering_workplace *at = steering->workplaces; at; at = at->next)
        if (at->has(at->arg, address))
            return true;
    return false;
}

bool workplaces_busy(const struct steering *steering, const char *address)
{
    for (const struct steering_workplace *at = steering->workplaces; at; at = at->next)
        if (at->busy(at->arg, address))
            return true;
    return false;
}

void workplaces_announce_drain_change(const struct steering *steering)
{
    for (const struct steering_workplace *at = steering->workplaces; at; at = at->next)
        at->ordered(at->arg);
}

void steering_add_workplace(struct agent *agent, struct steering_workplace *workplace)
{
    uv_mutex_lock(&agent->steering->lock);
    workplace->next = agent->steering->workplaces;
    agent->steering->workplaces = workplace;
    uv_mutex_unlock(&agent->steering->lock);
}

void steering_remove_workplace(struct agent *agent, struct steering_workplace *workplace)
{
    if (!agent->steering)
        return;
    uv_mutex_lock(&agent->steering->lock);
    struct steering_workplace **at = &agent->steering->workplaces;
    while (*at && *at != workplace)
        at = &(*at)->next;
    if (*at)
        *at = workplace->next;
    uv_mutex_unlock(&agent->steering->lock);
}

void steering_work_ended(struct agent *agent)
{
    if (agent->steering && agent->steering->table.wide.count)
        steering_soon(agent->steering);
}

bool steering_host_drains(const struct agent *agent, const char *address,
                          char reason[STEERING_REASON_SIZE])
{
    const struct steering_selector *host =
        agent->steering && address ? hosts_find_drain(agent->steering, address) : NULL;
    /* The backends follow a member's maintenance by themselves. */
    if (!host || host->drain->source == STEERING_OF_MEMBER)
        return false;
    memcpy(reason, host->drain->reason, STEERING_REASON_SIZE);
    return true;
}
