/*
 * The agent's side of noria-guard. If the agent dies or hangs, that process gives up the services
 * that have track-readiness, so that a ready member takes them over. It runs while the node is in a
 * device group and the backend that owns the guard lists at least one item. Core thread.
 */
#ifndef NORIA_READINESS_GUARD_H
#define NORIA_READINESS_GUARD_H

#include "agent/event/judgement.h"
#include "agent/readiness/guard_file.h"
#include "base/text.h"

struct agent;
struct guard;

/** The items (routes, addresses, tracked files) that a guard is to give up. */
struct guard_list {
    struct text items;
    /** How long the guard waits before it acts. At least GUARD_SECONDS is used. */
    unsigned seconds;
    /** The network namespace for the netlink requests, or NULL for the agent's own. Borrowed. */
    const char *namespace;
};

/** The backend that a guard works for. */
struct guard_owner {
    struct agent *agent;
    /** Add the items that the guard is to give up to an empty list. */
    void (*list)(void *arg, struct guard_list *list);
    /**
     * Called when the guard process has exited. It may have acted while the agent hung. May be
     * NULL.
     */
    void (*ended)(void *arg);
    void *arg;
};

/**
 * Make the next item conditional: it is given up only if another member is ready for this service.
 */
void guard_list_service(struct guard_list *list, enum service_kind kind, const char *name);

/** Append a copy of an item to the list. */
void guard_list_item(struct guard_list *list, const struct guard_item *item);

/**
 * Create a guard, and make the guard of a previous run of the agent exit.
 * @param owner The owner's callbacks, which are copied.
 * @param file The name of the guard's file in the run folder. It is copied.
 * @return NULL if out of memory.
 */
struct guard *guard_begin(const struct guard_owner *owner, const char *file);

/** Schedule a rewrite of the guard's file. Call it when the owner's list may have changed. */
void guard_review(struct guard *guard);

/**
 * Stop a guard, which may be NULL. The event loop frees it later.
 * @param stays Leave the process running, because the agent is exiting.
 */
void guard_end(struct guard *guard, bool stays);

#endif
