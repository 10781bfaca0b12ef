/*
 * Standing facts are named integers that one part of the agent publishes and others act on, such as
 * the role of a VRRP instance. Interested parts read a fact and are notified of its changes, so no
 * part needs to know another.
 *
 * The facts describe only the present, and are not stored across restarts. Core thread.
 */
#ifndef NORIA_STEERING_STANDING_H
#define NORIA_STEERING_STANDING_H

#include <stdbool.h>

struct agent;

/*
 * The kinds of fact. A kind is a string, so that an engine can add its own. Another engine reads
 * such a fact by using the same string.
 */
#define STANDING_INSTANCE "vrrp-instance" /**< The enum standing_role of the named VRRP instance.  \
                                           */
#define STANDING_VOLUME "volume"   /**< The enum standing_role of the named replicated resource. */
#define STANDING_BACKEND "backend" /**< 1 while the named backend is up, and otherwise 0. */

/* The following facts are about the VRRP instance with the fact's name. */
/** 1 while another node is VRRP master and this node could be, and otherwise 0. */
#define STANDING_MASTER_ELSEWHERE "vrrp-master-elsewhere"
/**
 * The highest VRRP priority that this node may use while its volumes are not ready. 0 means no
 * limit.
 */
#define STANDING_PRIORITY_LIMIT "vrrp-priority-limit"
/**
 * 1 while a volume that follows the VRRP instance must fail over to another node, and otherwise 0.
 */
#define STANDING_GIVES_WAY "vrrp-gives-way"
/**
 * 1 while a volume that follows the VRRP instance is primary on this node and no other node has its
 * data, and otherwise 0.
 */
#define STANDING_PEER_BEHIND "vrrp-peer-behind"

/**
 * This node's role in a VRRP instance or in a replicated resource. For a resource, STANDING_MASTER
 * means primary.
 */
enum standing_role {
    STANDING_UNKNOWN, /**< The node does not take part, or no role is reported yet. */
    STANDING_MASTER,  /**< The node holds the addresses. */
    STANDING_BACKUP,  /**< The node does not hold the addresses. */
};

/** A subscriber to changes of standing facts. */
struct standing_follower {
    void (*changed)(void *arg, const char *kind, const char *name);
    void *arg;
    struct standing_follower *next; /**< Private to standing.c. */
};

/** Set a fact. If its value has changed, the followers are notified immediately. */
void standing_set(struct agent *agent, const char *kind, const char *name, int value);

/** Return the last value that was set for a fact, or `otherwise` if none was. */
int standing_get(const struct agent *agent, const char *kind, const char *name, int otherwise);

/** Subscribe to changes of facts. @param follower Borrowed until standing_unfollow(). */
void standing_follow(struct agent *agent, struct standing_follower *follower);

/** Unsubscribe from changes of facts. */
void standing_unfollow(struct agent *agent, struct standing_follower *follower);

#endif
