/*
 * A watchdog for a long-running child program of the agent.
 *
 * A child is "silent" if it reads nothing from its socket or pipe. A child without a socket or pipe
 * must wake up every TASK_WAKE_MS (base/task.h), and is silent if it fails to. Silence is reported
 * as a stall (base/stall.h) within ten seconds. After 30 seconds the child is killed, so that the
 * code that started the child restarts it. Only one fifth of the time that the child spends waiting
 * for a processor counts as silence. Call these functions on the event loop's thread.
 */
#ifndef NORIA_PROGRAM_CHILD_WATCH_H
#define NORIA_PROGRAM_CHILD_WATCH_H

#include "agent/program/program.h"

struct child_watch;

/** Describes the child to watch. The pointers are borrowed until child_watch_end(). */
struct child_watch_options {
    const char *name; /**< The child's name, a static string. */
    /**
     * Points to the caller's variable that holds the child's current process. That variable may be
     * NULL.
     */
    struct program *const *program;
    /**
     * The child's socket pair (ipc.h): [0] is the agent's end and [1] the child's. May be NULL. The
     * watchdog sends IPC_PROBE on it to test whether the child reads.
     */
    const int *sockets;
    const int *pipe; /**< The pipe that the child reads. May be NULL. */
    /**
     * Kill an unresponsive child after STALL_MS instead of 30 seconds. Set it if the agent needs
     * the child to decide which real servers get traffic.
     */
    bool urgent;
    /**
     * Watch the program's oldest child process instead of the program itself. If that process
     * hangs, both are killed.
     */
    bool grandchild;
    /** Called when the child stops responding (`silent` is true) or recovers. May be NULL. */
    void (*changed)(void *arg, bool silent);
    void *arg;
};

/** Start watching a child. */
struct child_watch *child_watch_start(uv_loop_t *loop, const struct child_watch_options *options);

/** Stop and free a watch, which may be NULL. */
void child_watch_end(struct child_watch *watch);

#endif
