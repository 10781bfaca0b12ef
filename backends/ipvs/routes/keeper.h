/*
 * The keeper of a book: it makes the kernel's routing tables hold the routes that the book wants,
 * hears what others change there, and finds out which addresses are local.
 *
 * It has sockets only while the book has offers. Core thread; readers of the book take the lock.
 */
#ifndef NORIA_IPVS_ROUTES_KEEPER_H
#define NORIA_IPVS_ROUTES_KEEPER_H

#include "agent/core/backend.h"
#include "backends/ipvs/model/observation.h"
#include "backends/ipvs/routes/book.h"
#include "backends/ipvs/routes/exports.h"

/** What the last inquiry has found of the routing daemon (inquiry.h). */
struct ipvs_routing {
    pid_t process; /**< 0: none. */
    char state;    /**< As in proc_pid_stat(5); 0 without a process. */
    char name[16];
    int error;                   /**< Why it has not answered; an errno. ESRCH: it does not run. */
    size_t established;          /**< Sessions. */
    struct ipvs_exports exports; /**< Without prefixes: the book's routes have the result. */
};

/** Whom a keeper works for. All is borrowed. */
struct ipvs_keeper_owner {
    struct backend *backend;
    const char *director;
    const char *path; /**< Of the namespace; NULL: the agent's own. */
    /** Offers are due, or a route was meddled with. Called with the lock held, or without. */
    void (*wake)(void *arg);
    /** Another program has removed a route, which is back. Else route-failed tells of it. */
    void (*drifted)(void *arg, const char *text);
    /** Says what fails now, or that nothing does. */
    void (*observed)(void *arg, const struct ipvs_observation *observation);
    void *arg;
};

/** A keeper. Its owner changes the book, with the lock held. */
struct ipvs_keeper {
    struct ipvs_keeper_owner owner;
    uv_mutex_t lock; /**< Guards the book; the core thread reads without it. */
    struct ipvs_book book;
    bool incomplete; /**< The book lacks an offer, for want of memory. The owner sets it. */
    bool known;      /**< The book says which routes the kernel has, and the monitor keeps it so. */
    bool meddled;    /**< The kernel's routes are to be read again. */
    bool failing;    /**< The alarm route-failed may be active: try again later. */
    bool awaiting;   /**< A route waits for its admission: call ipvs_keeper_ask_again(). */
    bool refused;    /**< The present work has met a route that the kernel refuses. */
    int error;       /**< What keeps the present work from the kernel; an errno. */
    int requests;    /**< A route socket, or -1. */
    uv_poll_t *monitor; /**< Or NULL; freed by the loop. */
    int monitor_fd;
    struct ipvs_routing *routing; /**< NULL: no daemon is looked for. Under the lock. Owned. */
    struct ipvs_inquiry *inquiry; /**< That is under way, or NULL. */
    int64_t next_inquiry;         /**< By milliseconds_now(). */
};

/** Begin with an empty book. @return Whether it has a lock; then ipvs_keeper_clear() ends it. */
bool ipvs_keeper_init(struct ipvs_keeper *keeper, const struct ipvs_keeper_owner *owner);

/** Ask the kernel for the localities of an offer that are unknown. A failure sets the error. */
void ipvs_keeper_locate(struct ipvs_keeper *keeper, struct ipvs_offer *offer);

/** Add and remove the routes that are queued, and tell that, or what fails. Clears the error. */
void ipvs_keeper_apply(struct ipvs_keeper *keeper);

/** Queue the routes that wait for their admission (admission.h). */
void ipvs_keeper_ask_again(struct ipvs_keeper *keeper);

/** Close the sockets; the routes stay. */
void ipvs_keeper_close(struct ipvs_keeper *keeper);

/** Free what a keeper without sockets owns. Any thread. */
void ipvs_keeper_clear(struct ipvs_keeper *keeper);

#endif
