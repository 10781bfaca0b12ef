/*
 * Sends the replies to operators' orders, such as drains, on real servers and hosts. A reply is
 * delayed until the backends have carried the order out, so that the client may stop the server as
 * soon as it has the reply.
 */
#include <stdlib.h>

#include "agent/steering/internal.h"
#include "base/array.h"

void replies_add(struct steering *steering, void (*send)(void *arg), void *arg)
{
    struct replies *replies = &steering->replies;
    ARRAY_APPEND(replies->all, replies->count, replies->room, {send, arg});
    replies_send(steering);
}

static bool is_carried_out(const struct steering *steering)
{
    for (const struct steering_follower *one = steering->followers; one; one = one->next)
        if (one->busy)
            return false;
    return !steering->changed;
}

void replies_send(struct steering *steering)
{
    if (!steering->stopping && !is_carried_out(steering))
        return;
    const struct replies replies = steering->replies;
    steering->replies = (struct replies){0};
    for (size_t i = 0; i < replies.count; i++)
        replies.all[i].send(replies.all[i].arg);
    free(replies.all);
}

void steering_followed(struct agent *agent, struct steering_follower *follower)
{
    follower->busy = false;
    replies_send(agent->steering);
}
