/*
 * Whether noria-root or noria-commands is alive. An operation may take long, but the first thread
 * of such a process does nothing that waits. So a process that leaves a probe unread is silent.
 */
#ifndef NORIA_PRIVILEGE_LIVENESS_H
#define NORIA_PRIVILEGE_LIVENESS_H

#include <stdatomic.h>
#include <stdbool.h>

/** What the agent knows of one server process. Any thread. */
struct liveness {
    const char *name;
    atomic_int process; /**< From the server's answers; 0 before the first. */
    atomic_bool silent;
    unsigned late_ms; /**< Of liveness_look(). */
};

/** Whether the process was found silent, and still is. @param control The socket to it. */
bool liveness_is_silent(struct liveness *liveness, int control);

/** Whether the process has left a message unread, and does not run. */
bool liveness_is_late(const struct liveness *liveness, int control);

/**
 * Wait until a connection has an answer.
 * @param limit_ms 0: as long as the process is alive.
 * @return false with errno: EAGAIN if the process is silent, ETIMEDOUT at the limit.
 */
bool liveness_await(struct liveness *liveness, int control, int connection, unsigned limit_ms);

/** See root_look(). One thread only. */
bool liveness_look(struct liveness *liveness, int control, unsigned elapsed);

#endif
