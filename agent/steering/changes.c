/*
 * What has changed, and who is told of it, once per turn of the loop.
 */

#include "agent/steering/internal.h"

static void drop_service_if_empty(struct steering *steering, struct steering_service *service)
{
    if (service->changed || service->quorum_lost || service->records)
        return;
    uv_mutex_lock(&steering->lock);
    steering_table_remove_service(&steering->table, service);
    uv_mutex_unlock(&steering->lock);
}

/* The names of those that have changed. */
static char **names_of_changed(const struct steering *steering, size_t *count)
{
    char **names = NULL;
    size_t room = 0;
    *count = 0;
    for (const struct steering_service *one = steering->changed; one; one = one->next_changed)
        ARRAY_APPEND(names, *count, room, xstrdup(one->name));
    return names;
}

/* Nothing is changed any more. */
static void clear_changed(struct steering *steering)
{
    struct steering_service *service = steering->changed, *next;
    steering->changed = NULL;
    for (; service; service = next) {
        next = service->next_changed;
        service->changed = false;
        drop_service_if_empty(steering, service);
    }
}

void steering_tell(struct steering *steering)
{
    size_t count;
    char **names = names_of_changed(steering, &count);
    clear_changed(steering);
    struct steering_follower *next, *follower = steering->followers;
    for (; follower && count; follower = next) {
        next = follower->next; /* it may unfollow */
        follower->changed(follower->arg, (const char *const *)names, count);
    }
    steering_names_free(names, count);
}

void steering_soon(struct steering *steering)
{
    if (!steering->stopping)
        uv_idle_start(&steering->turn, steering->on_turn);
}

void steering_note(struct steering *steering, struct steering_service *service)
{
    steering->generation++;
    if (!service->changed) {
        service->changed = true;
        service->next_changed = steering->changed;
        steering->changed = service;
    }
    steering_soon(steering);
}

void steering_tidy(struct steering *steering, struct steering_record *record)
{
    if (steering_record_is_empty(record))
        steering_table_remove(&steering->table, record);
}

/* Who follows. */

uint64_t steering_generation(const struct agent *agent)
{
    return agent->steering ? agent->steering->generation : 0;
}

bool steering_check_now(struct agent *agent, const char *virtual_server, uint64_t since)
{
    bool complete = true;
    for (struct steering_follower *one = agent->steering->followers; one; one = one->next)
        if ((one->check_now && !one->check_now(one->arg, virtual_server, since)) || one->busy)
            complete = false;
    return complete && !agent->steering->changed;
}

void steering_follow(struct agent *agent, struct steering_follower *follower)
{
    follower->next = agent->steering->followers;
    agent->steering->followers = follower;
}

void steering_unfollow(struct agent *agent, struct steering_follower *follower)
{
    struct steering_follower **at = &agent->steering->followers;
    while (*at && *at != follower)
        at = &(*at)->next;
    if (*at)
        *at = follower->next;
}
