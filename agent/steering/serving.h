/*
 * Whether this node serves a virtual server: as its leaf "enabled" says, unless an order says
 * otherwise. A cluster manager gives such orders, so that all nodes can keep one configuration.
 *
 * An order on a virtual server waits until no transaction changes that virtual server, so the
 * answer of steering_serves() holds from a backend's prepare to its release. Core thread, where
 * nothing else is said.
 */
#ifndef NORIA_STEERING_SERVING_H
#define NORIA_STEERING_SERVING_H

#include <stdbool.h>
#include <stddef.h>

#include "base/outcome.h"

struct agent;
struct entry;
struct lyd_node;

/** Whether this node serves an instance of the list virtual-server. Any thread. */
bool steering_serves(struct agent *agent, const struct lyd_node *server);

/** A backend that acts on steering_serves(). Entries are those of running, and borrowed. */
struct serving_follower {
    /**
     * Check virtual servers that an order is to put into service; change nothing.
     * @return REFUSED as a commit that enables them.
     */
    enum outcome (*check)(void *arg, const struct entry *const *entries, size_t count,
                          struct error *err);
    /**
     * Start or end the work for virtual servers of which steering_serves() has changed.
     * @return FAILED: the giver of the order is told, and the order holds all the same.
     */
    enum outcome (*changed)(void *arg, const struct entry *const *entries, size_t count,
                            struct error *err);
    void *arg;
    struct serving_follower *next; /**< Steering's. */
};

/** Be called from now on, after those who follow already. @param follower Borrowed. */
void serving_follow(struct agent *agent, struct serving_follower *follower);

/** Be called no more; legal for one that does not follow. */
void serving_unfollow(struct agent *agent, struct serving_follower *follower);

#endif
