/*
 * The keeper synchronises the kernel's routing tables with a director's route book (book.h), which
 * lists the wanted routes. It also monitors route changes by other programs, and finds out which
 * addresses are local.
 *
 * Its sockets are open only while some virtual server announces routes. Core thread. Other threads
 * take the keeper's lock to read the book.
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
    int64_t began;      /**< When the query began, by milliseconds_now(). */
    bool learning;      /**< A route was so new that the daemon may export it in a moment. */
    /**
     * Only the sessions are kept here. Each struct ipvs_book_route stores its own export status.
     */
    struct ipvs_exports exports;
};

/**
 * The context and callbacks that the user of a struct ipvs_keeper provides. All pointers are
 * borrowed.
 */
struct ipvs_keeper_owner {
    struct backend *backend;
    const char *director;
    const char *path; /**< The path of the network namespace, or NULL for the agent's own. */
    /**
     * Called when the announcement status of virtual servers must be computed again, or when
     * another program has changed a route. The lock of struct ipvs_keeper may or may not be held.
     */
    void (*wake)(void *arg);
    /**
     * Called when another program has removed a route and the agent has restored it. A route that
     * cannot be restored is reported by the alarm route-failed instead.
     */
    void (*drifted)(void *arg, const char *text);
    /** Called to report the current failures, or that there are none. */
    void (*observed)(void *arg, const struct ipvs_observation *observation);
    void *arg;
};

/**
 * Keeps the kernel's routes in line with `book`, the record of the wanted routes. The code that
 * owns this struct changes `book`, with `lock` held.
 */
struct ipvs_keeper {
    struct ipvs_keeper_owner owner;
    uv_mutex_t lock; /**< Guards `book`. The core thread may read `book` without the lock. */
    struct ipvs_book book;
    /**
     * The kernel's routes have been read into `book`, and netlink notifications keep that record
     * current.
     */
    bool known;
    /** Another program may have changed routes, so the kernel's routes must be read again. */
    bool meddled;
    bool failing; /**< The alarm route-failed may be active, so the caller must retry later. */
    /**
     * A new route is waiting for health check results (admission.h), so the caller must call
     * ipvs_keeper_ask_again() later.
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
    /** This run of the agent has seen a routing daemon that could announce routes. */
    bool had_daemon;
    /** Has a key for each session that has exported a route of the agent. Owned. */
    struct json_t *carriers;
    struct ipvs_inquiry *inquiry; /**< The running query of the routing daemon, or NULL. */
    int64_t next_inquiry;         /**< When the next query is due, by milliseconds_now(). */
};

/**
 * Initialise a keeper, which maintains a director's routes in the kernel. It starts with no routes.
 * Release it with ipvs_keeper_clear().
 */
void ipvs_keeper_init(struct ipvs_keeper *keeper, const struct ipvs_keeper_owner *owner);

/**
 * Find out from the kernel whether each address of the virtual server `offer` is local, unless that
 * is already known. A failure sets keeper->error.
 */
void ipvs_keeper_locate(struct ipvs_keeper *keeper, struct ipvs_offer *offer);

/**
 * Apply the queued route additions and removals, and report the changes and any failures. Resets
 * keeper->error.
 */
void ipvs_keeper_apply(struct ipvs_keeper *keeper);

/**
 * Queue the new routes that are waiting for health check results (admission.h), so that the next
 * ipvs_keeper_apply() examines them again.
 */
void ipvs_keeper_ask_again(struct ipvs_keeper *keeper);

/** Close the keeper's sockets. The routes stay in the kernel. */
void ipvs_keeper_close(struct ipvs_keeper *keeper);

/** Free what a keeper owns. Its sockets must already be closed. Any thread. */
void ipvs_keeper_clear(struct ipvs_keeper *keeper);

#endif
