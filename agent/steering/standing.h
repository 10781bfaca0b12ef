/*
 * Standing: what one part of the agent finds and another acts on, as a number by name. Whoever
 * finds something out puts it here; whoever is concerned reads it and is told of changes. None of
 * them knows another.
 *
 * It is what holds just now: nothing of it outlives the agent. Core thread.
 */
#ifndef NORIA_STEERING_STANDING_H
#define NORIA_STEERING_STANDING_H

#include <stdbool.h>

struct agent;

/*
 * Kinds of facts. A kind is a text, so that an engine can add one of its own: another engine that
 * is concerned names the same text.
 */
#define STANDING_INSTANCE "vrrp-instance" /**< A VRRP instance by its name: enum standing_role. */
#define STANDING_VOLUME "volume"          /**< A replicated resource by its name: the same. */
#define STANDING_BACKEND "backend"        /**< A backend by its name: 1 while it is up, else 0. */

/* Of a VRRP instance by its name: */
/** 1 while another node is master and this one could be; else 0. */
#define STANDING_MASTER_ELSEWHERE "vrrp-master-elsewhere"
/** The highest priority that this node may have, as its volumes are not ready; 0: no limit. */
#define STANDING_PRIORITY_LIMIT "vrrp-priority-limit"
/** 1 while a volume that follows it is to be served by another node: a fail-over. Else 0. */
#define STANDING_GIVES_WAY "vrrp-gives-way"
/** 1 while a volume that follows it is primary here, and no other node has its data; else 0. */
#define STANDING_PEER_BEHIND "vrrp-peer-behind"

/** The role of an instance, or of this node in a resource: MASTER is its primary. */
enum standing_role {
    STANDING_UNKNOWN, /**< It does not take part, or has not said yet. */
    STANDING_MASTER,  /**< It holds the addresses. */
    STANDING_BACKUP,  /**< It does not. */
};

/** Who wants to know what has changed. */
struct standing_follower {
    void (*changed)(void *arg, const char *kind, const char *name);
    void *arg;
    struct standing_follower *next; /**< Standing's. */
};

/** Say what holds; those who follow are told at once if it is news. */
void standing_set(struct agent *agent, const char *kind, const char *name, int value);

/** What was last said, or a default. */
int standing_get(const struct agent *agent, const char *kind, const char *name, int otherwise);

/** Be told of changes from now on. @param follower Borrowed until unfollowed. */
void standing_follow(struct agent *agent, struct standing_follower *follower);

/** Be told no more. */
void standing_unfollow(struct agent *agent, struct standing_follower *follower);

#endif
