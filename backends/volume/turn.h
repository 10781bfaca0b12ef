/*
 * The building blocks of all work on DRBD resources: turns (locks on resources), refreshes (waits
 * until the state table is current), and jobs (blocking work on a thread).
 *
 *     take the turn -> refresh -> plan from the table -> jobs, commands -> refresh -> reply
 *
 * Once the agent is stopping, each of these does nothing and calls back at once, so that all work
 * in progress ends by its usual path. Core thread.
 */
#ifndef NORIA_VOLUME_TURN_H
#define NORIA_VOLUME_TURN_H

#include <stdatomic.h>
#include <uv.h>

#include "backends/volume/drbd/table.h"

struct program;
struct volume;

/* refresh.c */

/** A callback that waits until the state table is current. Embed it in the caller's structure. */
struct volume_waiter {
    void (*fresh)(struct volume_waiter *waiter);
    struct volume_waiter *next; /**< Private to refresh.c. */
};

/** The state of the comparison between the state table and the kernel. Private to refresh.c. */
struct volume_refresh {
    uv_timer_t timer;
    /** The waiters that the current read serves, and those that arrived after it began. */
    struct volume_waiter *served, *next;
    struct program *program; /**< The running `drbdsetup events2 --now`, or NULL. */
    struct drbd_table seen;  /**< The kernel's state according to `drbdsetup events2 --now`. */
    uint64_t began, looked;  /**< When the wait began, and when the last read began. */
    uint64_t compared;       /**< When the first read ended, or 0 if it has not. */
    bool anew;               /**< The state table is being rebuilt from scratch. */
};

/**
 * Call the waiter once the state table shows everything that has happened so far. This is needed
 * because DRBD's tools exit before events2 has reported their effect. If the state cannot be read,
 * the waiter is called with a table that is not complete.
 */
void volume_refresh(struct volume *volume, struct volume_waiter *waiter);

/**
 * Check the waiters again. Call it when the state table has changed, or when the kernel is no
 * longer watched.
 */
void volume_refresh_wake(struct volume *volume);

/** End all waits. */
void volume_refresh_end(struct volume *volume);

/* turn.c */

/**
 * A turn is an exclusive lock on a set of resources. Embed it in its owner, and initialise it with
 * {0}.
 */
struct volume_turn {
    struct volume_waiter waiter; /**< Must be first, for the cast from a waiter. */
    struct volume *volume;
    char (*names)[DRBD_NAME_SIZE]; /**< Owned. */
    size_t count, room;
    void (*begin)(void *arg);
    void *arg;
    bool held;
    struct volume_turn *next;
};

/** Add a resource to a turn, before volume_turn_take(). Return false if out of memory. */
bool volume_turn_add(struct volume_turn *turn, const char *name);

/**
 * Call begin() once all earlier turns on these resources have ended and the state table is current.
 * It may be called before this function returns.
 */
void volume_turn_take(struct volume *volume, struct volume_turn *turn, void (*begin)(void *arg),
                      void *arg);

/** Release a turn if it was taken, and empty it. */
void volume_turn_end(struct volume_turn *turn);

/** Return whether any turn (lock) on a resource is held or queued. */
bool volume_is_busy(const struct volume *volume, const char *name);

/* worker.c */

/**
 * Blocking work, such as waiting for programs, that runs on its own thread. Embed it in its owner's
 * structure.
 */
struct volume_job {
    void (*run)(struct volume_job *job); /**< Runs on the job's thread. */
    /** Runs on the core thread afterwards, even if the job could not run. */
    void (*done)(struct volume_job *job);
    struct volume *volume;
    bool ran; /**< Set if run() was called. */
    uv_thread_t thread;
    atomic_bool ended;
    struct volume_job *next;
};

/** The fault text for a job that did not run. */
#define VOLUME_NOT_RUN "The agent ends, or cannot start a thread."

/** Start a job. done() may be called before this function returns. */
void volume_job_start(struct volume *volume, struct volume_job *job);

/** Call done() for each job that has ended. This is the callback of volume->job_ended. */
void volume_jobs_collect(uv_async_t *handle);

/** Wait until all jobs have ended. Setting volume->ending makes them end quickly. */
void volume_jobs_end(struct volume *volume);

#endif
