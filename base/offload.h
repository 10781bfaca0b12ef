/*
 * Calls that may hang and cannot be interrupted: those on a path that the operator names, and
 * those to the resolver or the name service. Each runs on a helper thread, which the caller can
 * abandon.
 *
 * Calls with one subject run one after another, and paths in one folder share a few threads. So a
 * file system that hangs takes few threads, and holds up no other one. Any thread.
 */
#ifndef NORIA_OFFLOAD_H
#define NORIA_OFFLOAD_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

/** The usual limit of offload_wait(). */
#define OFFLOAD_MS 2000

struct offload;

/** A call. The subject and the data are copied. */
struct offload_call {
    const char *subject; /**< What it waits for: a path, or words such as "the resolver". */
    /** Runs on the helper thread. It may outlive the caller, so the data point to nothing of it. */
    void (*function)(const char *subject, void *data);
    void *data; /**< Arguments, and room for results; or NULL. */
    size_t size;
};

/**
 * Make a call, and wait for it. Its results are copied back to the data.
 * @param limit_ms Time in which the helper waits for a processor does not count. While an earlier
 *        call with this subject is past its limit, the caller does not wait at all.
 * @param hurry Ends the wait early once it is true; may be NULL.
 * @return false with errno: ETIMEDOUT, ENOMEM or EAGAIN.
 */
bool offload_wait(const struct offload_call *call, unsigned limit_ms, const atomic_bool *hurry);

/**
 * offload_wait() for a call that replaces the effect of earlier ones, such as a write of a whole
 * file. It is made even after ETIMEDOUT, unless a later call with its subject comes first.
 */
bool offload_wait_latest(const struct offload_call *call, unsigned limit_ms);

/**
 * Begin a call. The caller sets a limit by offload_cancel(). On the thread of the loop.
 * @param done Called from the loop, with the data as the function has left them.
 * @return Valid until done() is called; NULL with errno: ENOMEM or EAGAIN.
 */
struct offload *offload_start(uv_loop_t *loop, const struct offload_call *call,
                              void (*done)(void *arg, const void *data), void *arg);

/** Abandon a call of offload_start(), without done(). NULL is legal. */
void offload_cancel(struct offload *job);

/** Whether such a call sleeps. Else it has returned, or only waits for a processor. */
bool offload_hangs(const struct offload *job);

#endif
