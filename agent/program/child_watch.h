/*
 * A watchdog for a long-running child program of the agent.
 *
 * A child is "silent" if it reads nothing from its socket or pipe. A child that has neither must
 * wake up every TASK_WAKE_MS (base/task.h), and is silent while it does not. Silence is reported as
 * a stall (base/stall.h) within ten seconds. After 30 seconds the child is killed, so that its
 * owner restarts it. Time that the child spends waiting for a processor counts only one fifth. Use
 * it on the event loop's thread.
 */
#ifndef NORIA_PROGRAM_CHILD_WATCH_H
#define NORIA_PROGRAM_CHILD_WATCH_H

#include "agent/program/program.h"

struct child_watch;

/** Describes the child to watch. The pointers are borrowed until child_watch_end(). */
struct child_watch_options {
    const char *name; /**< The child's name, a static string. */
    /** Points to the owner's variable for the current process. That variable may be NULL. */
    struct program *const *program;
    /**
     * The agent's end and the child's end of a socket (ipc.h), or NULL. The watch sends IPC_PROBE
     * on it.
     */
    const int *sockets;
    const int *pipe; /**< The pipe that the child reads; or NULL. */
    /**
     * Kill the child as soon as it counts as silent, because the steering of real servers needs it.
     */
    bool urgent;
    /** Watch the program's oldest child instead of the program. They are killed together. */
    bool grandchild;
    /** Called when the child becomes silent or recovers. May be NULL. */
    void (*changed)(void *arg, bool silent);
    void *arg;
};

/** Start watching a child. Return NULL if out of memory. */
struct child_watch *child_watch_start(uv_loop_t *loop, const struct child_watch_options *options);

/** Stop a watch, which may be NULL. The event loop frees it later. */
void child_watch_end(struct child_watch *watch);

#endif
