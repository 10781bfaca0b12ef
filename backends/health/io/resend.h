/*
 * A timer that retransmits a datagram until a reply comes, and doubles the delay each time. Core
 * thread.
 */
#ifndef NORIA_HEALTH_RESEND_H
#define NORIA_HEALTH_RESEND_H

#include <stdint.h>
#include <uv.h>

struct resend;

/**
 * Create a retransmission timer, which can be reused for many runs.
 * @param again Called with `arg` to send the datagram again. It may call resend_stop().
 */
struct resend *resend_new(uv_loop_t *loop, void (*again)(void *arg), void *arg);

/** Free the timer, which may be NULL. */
void resend_free(struct resend *resend);

/** Start the timer. again() is first called after `first` milliseconds. */
void resend_start(struct resend *resend, uint64_t first);

/** Stop the timer, which may be NULL. */
void resend_stop(struct resend *resend);

#endif
