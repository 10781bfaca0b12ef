/*
 * The keeper synchronises the kernel's routing tables with a director's route book (book.h), which
 * lists the wanted routes. It also monitors route changes by other programs, and finds out which
 * addresses are local.
 *
 * Its sockets are open only while the book has offers (virtual servers that announce). Core thread.
 * Other threads take the keeper's lock to read the book.
 */
#ifndef NORIA_IPVS_ROUTES_KEEPER_H
#define NORIA_IPVS_ROUTES_KEEPER_H

#include "agent/core/backend.h"
#include "backends/ipvs/model/observation.h"
#include "backends/ipvs/routes/book.h"
#include "backends/ipvs/routes/exports.h"

/** The result of the last query of the routing daemon (inquiry.h). */
struct ipvs_routing {
    pid_t process; /**< 0 if no daemon was found. */
    char state;    /**< The process state, as in proc_pid_stat(5); 0 without a process. */
    char name[16];
    /** The errno of a failed query, or 0. ESRCH means that the daemon is not running. */
    int error;
    size_t established; /**< The number of established sessions. */
    /** Holds only the sessions. The export status is stored in each route of the book. */
    struct ipvs_exports exports;
};

/** The context and callbacks that the keeper's owner provides. All pointers are borrowed. */
struct ipvs_keeper_owner {
    struct backend *backend;
    const char *director;
    const char *path; /**< The path of the network namespace, or NULL for the agent's own. */
    /**
     * Called when offers must be evaluated again, or another program has changed a route. The
     * keeper's lock may or may not be held.
     */
    void (*wake)(void *arg);
    /**
     * Called when another program has removed a route and the keeper has restored it. A route that
     * cannot be restored is reported by the alarm route-failed instead.
     */
    void (*drifted)(void *arg, const char *text);
    /** Called to report the current failures, or that there are none. */
    void (*observed)(void *arg, const struct ipvs_observation *observation);
    void *arg;
};

/**
 * Keeps the kernel's routes in line with a route book. The owner changes the book, with the lock
 * held.
 */
struct ipvs_keeper {
    struct ipvs_keeper_owner owner;
    uv_mutex_t lock; /**< Guards the book; the core thread reads without it. */
    struct ipvs_book book;
    /** Set by the owner when an offer is missing from the book because memory ran out. */
    bool incomplete;
    /** The book records which routes the kernel has, and the monitor keeps that record current. */
    bool known;
    /** Another program may have changed routes, so the kernel's routes must be read again. */
    bool meddled;
    bool failing; /**< The alarm route-failed may be active, so the owner must retry later. */
    /**
     * A route waits for its preconditions (admission.h), so the owner must call
     * ipvs_keeper_ask_again().
     */
    bool awaiting;
    bool refused; /**< The kernel has rejected a route change during the current pass. */
    int error;    /**< The errno that keeps the current pass from reaching the kernel, or 0. */
    int requests; /**< The rtnetlink socket for requests, or -1. */
    uv_poll_t *monitor; /**< Polls monitor_fd. May be NULL. The event loop frees it. */
    int monitor_fd;
    /**
     * The last query's result, or NULL if no routing daemon is monitored. Owned; guarded by the
     * lock.
     */
    struct ipvs_routing *routing;
    struct ipvs_inquiry *inquiry; /**< The running query of the routing daemon, or NULL. */
    int64_t next_inquiry;         /**< When the next query is due, by milliseconds_now(). */
};

/**
 * Initialise a keeper with an empty book.
 * @return false if the lock cannot be created. After success, release the keeper with
 *     ipvs_keeper_clear().
 */
bool ipvs_keeper_init(struct ipvs_keeper *keeper, const struct ipvs_keeper_owner *owner);

/**
 * Query the kernel whether each address of an offer is local, unless that is already known. A
 * failure sets keeper->error.
 */
void ipvs_keeper_locate(struct ipvs_keeper *keeper, struct ipvs_offer *offer);

/**
 * Apply the queued route additions and removals, and report the changes and any failures. Resets
 * keeper->error.
 */
void ipvs_keeper_apply(struct ipvs_keeper *keeper);

/**
 * Queue the routes that wait for their preconditions (admission.h), so that they are checked again.
 */
void ipvs_keeper_ask_again(struct ipvs_keeper *keeper);

/** Close the keeper's sockets. The routes stay in the kernel. */
void ipvs_keeper_close(struct ipvs_keeper *keeper);

/** Free what a keeper owns. Its sockets must already be closed. Any thread. */
void ipvs_keeper_clear(struct ipvs_keeper *keeper);

#endif
