/*
 * Detect whether the server process noria-root or noria-commands is still responsive. An operation
 * may take long, but the server's main thread never blocks. A server that leaves a probe message
 * unread is therefore unresponsive ("silent").
 */
#ifndef NORIA_PRIVILEGE_LIVENESS_H
#define NORIA_PRIVILEGE_LIVENESS_H

#include <stdatomic.h>
#include <stdbool.h>

/** What the agent knows about the responsiveness of one server process. Any thread. */
struct liveness {
    const char *name;
    atomic_int process; /**< The server's PID, taken from its answers. 0 before the first answer. */
    atomic_bool silent;
    unsigned late_ms; /**< How long the last probe has been unread. Only liveness_look() uses it. */
};

/**
 * Return whether the server has been found unresponsive, and still is.
 * @param control The control socket to the server.
 */
bool liveness_is_silent(struct liveness *liveness, int control);

/**
 * Return whether the server has an unread message on its control socket, and is not running at the
 * moment.
 */
bool liveness_is_late(const struct liveness *liveness, int control);

/**
 * Wait until the server's answer is ready to be read on a connection.
 * @param limit_ms The timeout. 0 means to wait as long as the server is responsive.
 * @return False on failure, with errno set: EAGAIN if the server is unresponsive, or ETIMEDOUT on
 *     timeout.
 */
bool liveness_await(struct liveness *liveness, int control, int connection, unsigned limit_ms);

/** Do the periodic check of root_look() for one server. Only one thread may call it. */
bool liveness_look(struct liveness *liveness, int control, unsigned elapsed);

#endif
