/*
 * A companion is a helper process that does unprivileged work for the agent, such as talking to the
 * network.
 *
 * Its program ships with the agent. It runs as the user "noria" (or "nobody"), gets a message
 * socket (ipc.h) as standard input, and is restarted whenever it exits. The agent keeps both ends
 * of the socket open, so messages sent during a restart reach the next process. Create, start and
 * free a companion on its event loop's thread. Any thread may use its socket.
 */
#ifndef NORIA_COMPANION_H
#define NORIA_COMPANION_H

#include <stdbool.h>
#include <uv.h>

#include "base/log.h"

struct companion;

/** Describes a companion. The strings are borrowed for the companion's lifetime. */
struct companion_options {
    const char *name;      /**< The program's name, as in its grant (grants.h). */
    const char *argument;  /**< The program's only argument, or NULL. */
    struct log_area *area; /**< The log area for the program's output and exit. */
    /** The consequence of an exit, for the log: "clients have to connect anew". */
    const char *loss;
    bool urgent; /**< See child_watch.h. */
    /** Called when the process has exited and will be restarted. May be NULL. */
    void (*ended)(void *arg);
    /** Called when the process stops reading messages or resumes (child_watch.h). May be NULL. */
    void (*silence_changed)(void *arg, bool silent);
    void *arg;
};

/**
 * Start a companion. If its program cannot be started, that is logged and retried indefinitely.
 * @return NULL, with errno set, if out of memory or descriptors.
 */
struct companion *companion_start(uv_loop_t *loop, const struct companion_options *options);

/** Return the agent's end of the socket to the companion. It is borrowed. */
int companion_socket(const struct companion *companion);

/** Stop a companion, which may be NULL. The event loop frees it later. */
void companion_end(struct companion *companion);

/** Restart the process at once if a signal has stopped it. Call this when a reply is overdue. */
void companion_replace_stopped(struct companion *companion);

#endif
