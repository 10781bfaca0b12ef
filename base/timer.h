/*
 * A libuv timer that frees itself. libuv needs a handle's memory until the loop has closed the
 * handle. A timer that has its own memory does not make its owner wait for that.
 *
 * Start and stop it with uv_timer_start() and uv_timer_stop(). The loop's thread.
 */
#ifndef NORIA_TIMER_H
#define NORIA_TIMER_H

#include <uv.h>

/** Make a stopped timer. Its callback finds `data`, which is borrowed, in timer->data. */
uv_timer_t *timer_new(uv_loop_t *loop, void *data);

/**
 * Stop a timer and give it up. Its callback is not called again, so the caller may free the data at
 * once. The timer may be NULL, and its own callback may be the caller.
 */
void timer_free(uv_timer_t *timer);

#endif
