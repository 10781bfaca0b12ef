/*
 * The agent's side of noria-guard, a watchdog process. If the agent dies or hangs, noria-guard
 * gives up the services that have the setting track-readiness, so that a ready member takes them
 * over. The process runs while the node is in a device group and a backend lists at least one item
 * (a route, address or tracked file) for it to give up. Core thread.
 */
#ifndef NORIA_READINESS_GUARD_H
#define NORIA_READINESS_GUARD_H

#include "agent/event/judgement.h"
#include "agent/readiness/guard_file.h"
#include "base/text.h"

struct agent;
struct guard;

/**
 * The items (routes, addresses, tracked files) that noria-guard is to give up if the agent hangs or
 * dies.
 */
struct guard_list {
    struct text items; /**< The backend sets `failed` if it cannot make an item. */
    /**
     * How many seconds the agent must be unresponsive before noria-guard acts. A value below
     * GUARD_SECONDS is raised to that.
     */
    unsigned seconds;
    /** The network namespace for the netlink requests, or NULL for the agent's own. Borrowed. */
    const char *namespace;
};

/** The backend whose services a noria-guard process gives up if the agent hangs or dies. */
struct guard_owner {
    struct agent *agent;
    /** Fill the empty `list` with the items that noria-guard is to give up. */
    void (*list)(void *arg, struct guard_list *list);
    /**
     * Called when the noria-guard process has exited. The process may have given up services while
     * the agent hung. This callback may be NULL.
     */
    void (*ended)(void *arg);
    void *arg;
};

/**
 * Name the service that the next item in the list belongs to. noria-guard then gives that item up
 * only if another member is ready to take over the service.
 */
void guard_list_service(struct guard_list *list, enum service_kind kind, const char *name);

/** Append a copy of an item to the list. */
void guard_list_item(struct guard_list *list, const struct guard_item *item);

/**
 * Create a guard, which manages a noria-guard process for one backend. A process left from a
 * previous run of the agent is made to exit.
 * @param owner The backend's callbacks, which are copied.
 * @param file The name of the process's input file in the agent's runtime folder. It is copied.
 */
struct guard *guard_begin(const struct guard_owner *owner, const char *file);

/**
 * Schedule a rewrite of noria-guard's input file. Call it when the items that the backend's
 * callback list() gives may have changed.
 */
void guard_review(struct guard *guard);

/**
 * Stop the noria-guard process and free `guard`, which may be NULL.
 * @param stays Leave the process running, because the agent is exiting.
 */
void guard_end(struct guard *guard, bool stays);

#endif
