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

/**
 * A callback that is called once the agent's table of DRBD state is current. Embed it in the
 * caller's structure.
 */
struct volume_waiter {
    void (*fresh)(struct volume_waiter *waiter);
    struct volume_waiter *next; /**< Private to refresh.c. */
};

/** The state of the comparison between the state table and the kernel. Private to refresh.c. */
struct volume_refresh {
    uv_timer_t *timer;
    /**
     * `served` lists the waiters of the current read. `next` lists those that arrived after that
     * read began.
     */
    struct volume_waiter *served, *next;
    struct program *program; /**< The running `drbdsetup events2 --now`, or NULL. */
    struct drbd_table seen;  /**< The kernel's state according to `drbdsetup events2 --now`. */
    uint64_t began, looked;  /**< When the wait began, and when the last read began. */
    uint64_t compared;       /**< When the first read ended, or 0 if it has not. */
    bool anew;               /**< The state table is being rebuilt from scratch. */
};

/**
 * Call the waiter once the agent's table of DRBD state shows everything that has happened so far.
 * This is needed because DRBD's tools exit before `drbdsetup events2` has reported their effect. If
 * the state cannot be read, the waiter is called with an incomplete table.
 */
void volume_refresh(struct volume *volume, struct volume_waiter *waiter);

/**
 * Check again whether the waiters of volume_refresh() can be called. Call this function when the
 * state table has changed, or when `drbdsetup events2` has ended.
 */
void volume_refresh_wake(struct volume *volume);

/**
 * Call all pending waiters of volume_refresh() at once, whether or not the state table is current.
 */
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

/** Add a resource to the set that `turn` will lock. Call it before volume_turn_take(). */
void volume_turn_add(struct volume_turn *turn, const char *name);

/**
 * Lock the resources of `turn`. begin() is called once all earlier locks on these resources are
 * released and the state table is current. That may happen before this function returns.
 */
void volume_turn_take(struct volume *volume, struct volume_turn *turn, void (*begin)(void *arg),
                      void *arg);

/** Release the lock if it was taken, and empty its set of resources. */
void volume_turn_end(struct volume_turn *turn);

/** End and free a turn that was allocated by itself. It is a done() of struct volume_callback. */
void volume_turn_free(void *turn, const char *name, const char *fault);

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
