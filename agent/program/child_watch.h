/*
 * The watch over a child program of the agent that runs for long.
 *
 * A child is silent if it takes nothing from its socket or pipe. A child without either has to
 * wake up every TASK_WAKE_MS (base/task.h), and is silent while it does not. Silence is reported as
 * a stall (base/stall.h) within ten seconds. After 30 seconds the child is ended, so that its owner
 * starts another one. Time in which the child waits for a processor counts a fifth. On the thread
 * of the loop.
 */
#ifndef NORIA_PROGRAM_CHILD_WATCH_H
#define NORIA_PROGRAM_CHILD_WATCH_H

#include "agent/program/program.h"

struct child_watch;

/** What is watched. Pointers are borrowed until child_watch_end(). */
struct child_watch_options {
    const char *name;               /**< Static. */
    struct program *const *program; /**< Where the owner keeps the present process, or NULL. */
    /** The agent's end and the child's end of a socket (ipc.h); or NULL. It gets IPC_PROBE. */
    const int *sockets;
    const int *pipe; /**< The pipe that the child reads; or NULL. */
    bool urgent;     /**< Steering needs the child: it is ended as soon as it counts as silent. */
    /** Watch the program's oldest child instead. It is ended together with the program. */
    bool grandchild;
    void (*changed)(void *arg, bool silent); /**< May be NULL. */
    void *arg;
};

/** Begin to watch. @return NULL for want of memory. */
struct child_watch *child_watch_start(uv_loop_t *loop, const struct child_watch_options *options);

/** End the watch, and free it while the loop runs. NULL is legal. */
void child_watch_end(struct child_watch *watch);

#endif
