/*
 * Replies to orders on real servers and hosts. A reply waits until the backends have carried the
 * order out, so that its reader may stop the server at once.
 */
#include <stdlib.h>

#include "agent/steering/internal.h"
#include "base/array.h"

void replies_add(struct steering *steering, struct backend_call *call)
{
    struct replies *replies = &steering->replies;
    if (!array_grow(&replies->calls, replies->count, &replies->room,
                    sizeof(struct backend_call *))) {
        call_done(call, DONE); /* the order holds, so an early reply is better than an error */
        return;
    }
    replies->calls[replies->count++] = call;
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
        call_done(replies.calls[i], DONE);
    free(replies.calls);
}

void steering_followed(struct agent *agent, struct steering_follower *follower)
{
    follower->busy = false;
    replies_send(agent->steering);
}
