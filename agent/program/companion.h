/*
 * Companions: processes that do for the agent what needs no rights, as to talk with the network.
 *
 * A companion is a program that comes with the agent. It runs as the user "noria" (or "nobody"),
 * gets a socket for messages (ipc.h) as its standard input, and is started again whenever it
 * ends. Both ends of the socket stay open here, so what is sent while it starts reaches the next
 * process. Made, started and freed on the thread of its loop; its socket may be used by any thread.
 */
#ifndef NORIA_COMPANION_H
#define NORIA_COMPANION_H

#include <stdbool.h>
#include <uv.h>

#include "base/log.h"

struct companion;

/** What a companion is. Strings are borrowed as long as it is there. */
struct companion_options {
    const char *name;      /**< Of the program, as its grant has it (grants.h). */
    const char *argument;  /**< Its one argument, or NULL. */
    struct log_area *area; /**< For what it writes, and its end. */
    const char *loss;      /**< What its end means, for the log: "clients have to connect anew". */
    bool urgent;           /**< See child_watch.h. */
    void (*ended)(void *arg); /**< A process has ended, and another one will come. Or NULL. */
    /** The process has become silent, or takes messages again (child_watch.h). Or NULL. */
    void (*silence_changed)(void *arg, bool silent);
    void *arg;
};

/**
 * Start one.
 * @return NULL with errno for want of memory or descriptors. A program that cannot be started is
 *         tried again and again, and the log says so.
 */
struct companion *companion_start(uv_loop_t *loop, const struct companion_options *options);

/** The socket to it. Borrowed. */
int companion_socket(const struct companion *companion);

/** End it, and free it while the loop runs out. NULL is legal. */
void companion_end(struct companion *companion);

/** An answer is overdue: replace the process now if a signal has stopped it. */
void companion_replace_stopped(struct companion *companion);

#endif
