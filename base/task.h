/*
 * What the kernel says of a process or a thread, by /proc. It tells a task that waits from a task
 * that is only slow on a busy node. Any thread.
 */
#ifndef NORIA_TASK_H
#define NORIA_TASK_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/** A child program that is watched by task_sleeps() wakes up at least this often. */
#define TASK_WAKE_MS 2000

/** What a task does. */
enum task_state {
    TASK_UNKNOWN, /**< It is gone, or /proc cannot be read. */
    TASK_RUNS,    /**< It has a processor, or waits for one. */
    TASK_SLEEPS,
    TASK_STOPPED, /**< By a signal. A task that a debugger holds counts as sleeping. */
};

/** The state of a thread. The number of a process means its first thread. */
enum task_state task_state(pid_t task);

/** How often a thread has gone to sleep; 0 if that is unknown. */
unsigned long task_sleeps(pid_t task);

/** Whether a thread of a process runs, other than the caller. */
bool task_any_runs(pid_t process);

/** The oldest child of a thread; 0 if it has none, or the kernel does not list children. */
pid_t task_first_child(pid_t task);

/** Name the kernel's function in which a thread sleeps. @return Whether it is known. */
bool task_wait_channel(pid_t task, char *name, size_t size);

#endif
