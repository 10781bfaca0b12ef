/*
 * Detached threads for work that may hang, and waits with a deadline. Any thread.
 */
#ifndef NORIA_THREAD_H
#define NORIA_THREAD_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

/** Start a detached thread that gets no signals. @return 0 or an errno. */
int thread_start_detached(void *(*function)(void *arg), void *arg);

/** As pthread_cond_wait(3). @param deadline By milliseconds_now(). @return false at the deadline.
 */
bool thread_wait_until(pthread_cond_t *condition, pthread_mutex_t *lock, int64_t deadline);

#endif
