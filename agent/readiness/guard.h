/*
 * The agent's side of noria-guard, which gives services with track-readiness to a ready member when
 * the agent is dead or hangs. The process runs while the node is in a device group, and its owner
 * lists something. Core thread.
 */
#ifndef NORIA_READINESS_GUARD_H
#define NORIA_READINESS_GUARD_H

#include "agent/event/judgement.h"
#include "agent/readiness/guard_file.h"
#include "base/text.h"

struct agent;
struct guard;

/** What a guard is to give up. */
struct guard_list {
    struct text items;
    unsigned seconds;      /**< The wait, if it is longer than GUARD_SECONDS. */
    const char *namespace; /**< Of the requests of netlink; NULL: the agent's own. Borrowed. */
};

/** The backend that a guard works for. */
struct guard_owner {
    struct agent *agent;
    /** Fill an empty list. */
    void (*list)(void *arg, struct guard_list *list);
    /** The guard has ended, and may have acted while the agent hung. May be NULL. */
    void (*ended)(void *arg);
    void *arg;
};

/** Say that the next item is given up only if another member is ready for a service. */
void guard_list_service(struct guard_list *list, enum service_kind kind, const char *name);

/** Add an item. It is copied. */
void guard_list_item(struct guard_list *list, const struct guard_item *item);

/**
 * Begin, and end the guard of an earlier agent.
 * @param owner Copied.
 * @param file The name of the guard's file in the run folder. Copied.
 * @return NULL for want of memory.
 */
struct guard *guard_begin(const struct guard_owner *owner, const char *file);

/** The owner's list may have changed: instruct the guard anew, soon. */
void guard_review(struct guard *guard);

/**
 * End, and free it while the loop runs out. NULL is legal.
 * @param stays The process goes on, as the agent ends.
 */
void guard_end(struct guard *guard, bool stays);

#endif
