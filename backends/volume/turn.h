/*
 * What all work on resources is made of: turns, a table that is known to be current, and jobs.
 *
 *     take the turn ─► refresh ─► plan from the table ─► jobs, commands ─► refresh ─► answer
 *
 * Once the agent ends, each of these calls back at once and does nothing, so that all work that is
 * under way comes to its end by its usual path. Core thread.
 */
#ifndef NORIA_VOLUME_TURN_H
#define NORIA_VOLUME_TURN_H

#include <stdatomic.h>
#include <uv.h>

#include "backends/volume/drbd/table.h"

struct program;
struct volume;

/* refresh.c */

/** A waiter for the table. Embedded in the caller's structure. */
struct volume_waiter {
    void (*fresh)(struct volume_waiter *waiter);
    struct volume_waiter *next; /**< refresh.c's. */
};

/** The comparison of the table with the kernel's state. refresh.c's own. */
struct volume_refresh {
    uv_timer_t timer;
    struct volume_waiter *served, *next; /**< Waiters from before this read, and since. */
    struct program *program;             /**< `drbdsetup events2 --now`, or NULL. */
    struct drbd_table seen;              /**< That program's output. */
    uint64_t began, looked;              /**< The start of the wait, and of the last read. */
    uint64_t compared;                   /**< The end of the first read; 0: not yet. */
    bool anew;                           /**< The table is being read anew. */
};

/**
 * Wait until the table shows all that has happened so far: DRBD's tools end before events2 has
 * told their effect. If the state cannot be read, the wait ends with a table that is not complete.
 */
void volume_refresh(struct volume *volume, struct volume_waiter *waiter);

/** The table has changed, or nothing is watched any more. */
void volume_refresh_wake(struct volume *volume);

/** End all waits. */
void volume_refresh_end(struct volume *volume);

/* turn.c */

/** The exclusive right to change some resources. Embedded in its owner; begin with {0}. */
struct volume_turn {
    struct volume_waiter waiter; /**< First, for the cast from a waiter. */
    struct volume *volume;
    char (*names)[DRBD_NAME_SIZE]; /**< Owned. */
    size_t count, room;
    void (*begin)(void *arg);
    void *arg;
    bool held;
    struct volume_turn *next;
};

/** Add a resource, before the turn is taken. @return false for want of memory. */
bool volume_turn_add(struct volume_turn *turn, const char *name);

/** Wait for earlier turns on these resources, and for the table. begin() may be called at once. */
void volume_turn_take(struct volume *volume, struct volume_turn *turn, void (*begin)(void *arg),
                      void *arg);

/** Release a turn if it was taken, and empty it. */
void volume_turn_end(struct volume_turn *turn);

/** Whether a turn on a resource is held or waited for. */
bool volume_is_busy(const struct volume *volume, const char *name);

/* worker.c */

/** Work that waits for programs, on a thread of its own. Part of its owner's structure. */
struct volume_job {
    void (*run)(struct volume_job *job);  /**< On that thread. */
    void (*done)(struct volume_job *job); /**< On the core thread, also if it could not be run. */
    struct volume *volume;
    bool ran; /**< Out: run() was called. */
    uv_thread_t thread;
    atomic_bool ended;
    struct volume_job *next;
};

/** Why a job did not run, as a fault. */
#define VOLUME_NOT_RUN "The agent ends, or cannot start a thread."

/** Begin a job. done() may be called at once. */
void volume_job_start(struct volume *volume, struct volume_job *job);

/** Call done() of the jobs that have ended: the callback of volume->job_ended. */
void volume_jobs_collect(uv_async_t *handle);

/** Wait for all jobs, which volume->ending hurries. */
void volume_jobs_end(struct volume *volume);

#endif
