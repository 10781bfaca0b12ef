/*
 * A session's subscription to events (RFC 5277): it replays past events, then sends live ones.
 *
 * Everything here runs on the session's thread, between requests. So a notification never
 * interleaves with a reply, and a client that does not read delays only itself.
 */
#ifndef NORIA_NETCONF_SUBSCRIPTION_H
#define NORIA_NETCONF_SUBSCRIPTION_H

#include <jansson.h>

#include "agent/netconf/internal.h"
#include "agent/rpc/selection/filter.h"

/** The parameters of a subscription. */
struct subscription_terms {
    struct filter filter;
    bool replay;     /**< Replay past events too. */
    int64_t start;   /**< The start of the replay, in nanoseconds since 1970 UTC. */
    size_t last;     /**< Replay only so many of the newest events. 0 means all. */
    json_t *skipped; /**< See event_replay_narrow(). Borrowed until the subscription has begun. */
    bool stops;      /**< The subscription has a stop time. */
    int64_t stop;    /**< The stop time, in nanoseconds since 1970 UTC. */
};

/**
 * Start a subscription on a session that has none. The first notification follows the reply.
 * @param terms The function takes ownership, even on failure.
 */
enum outcome subscription_begin(struct session *session, struct subscription_terms *terms,
                                struct error *err);

/**
 * Send a few of the pending notifications, as far as the session's output queue has room.
 * @return Milliseconds until the next call is due, unless link->bell wakes the session earlier.
 */
int64_t subscription_work(struct session *session);

/** End the subscription, if there is one. */
void subscription_end(struct session *session);

#endif
