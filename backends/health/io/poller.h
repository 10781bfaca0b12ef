/*
 * The poller watches the descriptors of checks.
 *
 * It is a second epoll instance, nested in that of the event loop. A run of a check costs one
 * epoll_ctl(2) and no allocation. A libuv handle would cost three calls and a close callback. Core
 * thread.
 */
#ifndef NORIA_HEALTH_POLLER_H
#define NORIA_HEALTH_POLLER_H

#include <stdint.h>
#include <uv.h>

struct health_poller;

/** A watched descriptor. Its owner embeds this struct. */
struct health_watch {
    int fd; /**< -1 if nothing is watched. */
    /**
     * Called with the events that occurred: EPOLLIN, EPOLLOUT, EPOLLERR, EPOLLHUP (epoll_ctl(2)).
     */
    void (*ready)(struct health_watch *watch, uint32_t events);
    void *arg; /**< For the owner's use. */
};

/** Create a poller. Return NULL if out of descriptors. */
struct health_poller *health_poller_new(uv_loop_t *loop);

/** Close the poller. Its memory is freed later by the event loop. */
void health_poller_free(struct health_poller *poller);

/**
 * Dispatch all pending events. Call it before handling timeouts: if the thread was delayed, a reply
 * that has arrived must not count as missing.
 */
void health_poller_drain(struct health_poller *poller);

/** Start watching watch->fd for `events`. Return 0 or an errno. */
int health_watch_start(struct health_poller *poller, struct health_watch *watch, uint32_t events);

/** Change the events that are watched for. Return 0 or an errno. */
int health_watch_change(struct health_poller *poller, struct health_watch *watch, uint32_t events);

/**
 * Discard the events that epoll has already returned for a watch but that are not dispatched yet.
 * Call it when a socket is reused, since those events belong to its earlier use.
 */
void health_watch_forget(struct health_poller *poller, const struct health_watch *watch);

/** Stop watching. The descriptor stays open, and the watch may be freed. */
void health_watch_stop(struct health_poller *poller, struct health_watch *watch);

/**
 * Close the descriptor, which also ends the watch. The descriptor must not have been duplicated.
 * Does nothing if the watch has no descriptor.
 */
void health_watch_close(struct health_poller *poller, struct health_watch *watch);

#endif
