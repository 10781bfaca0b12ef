/*
 * Decides whether this node serves a virtual server. The leaf "enabled" decides, unless an order
 * overrides it. A cluster manager gives such orders, so that all nodes can have the same
 * configuration.
 *
 * An order on a virtual server takes effect only when no transaction is changing that virtual
 * server. The result of steering_serves() therefore stays the same from a backend's prepare to its
 * release. Core thread, unless stated otherwise.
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

/**
 * The callbacks of a backend that acts on steering_serves(). The entries passed to them are
 * borrowed from the running configuration.
 */
struct serving_follower {
    /**
     * Check the virtual servers that an order is about to put into service, without changing
     * anything.
     * @return REFUSED if a commit that enabled them would be refused.
     */
    enum outcome (*check)(void *arg, const struct entry *const *entries, size_t count,
                          struct error *err);
    /**
     * Start or stop serving the virtual servers for which the result of steering_serves() has
     * changed.
     * @return FAILED is reported to the client that gave the order, but the order stays in force.
     */
    enum outcome (*changed)(void *arg, const struct entry *const *entries, size_t count,
                            struct error *err);
    void *arg;
    struct serving_follower *next; /**< Private to steering. */
};

/**
 * Register a follower. It is called after the followers that are registered already.
 * @param follower Borrowed.
 */
void serving_follow(struct agent *agent, struct serving_follower *follower);

/** Unregister a follower. It is safe to pass one that is not registered. */
void serving_unfollow(struct agent *agent, struct serving_follower *follower);

#endif
