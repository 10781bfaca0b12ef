/*
 * The monotonic clock, in milliseconds, by which the unprivileged processes measure waits. Setting
 * the node's time does not affect it.
 */
#ifndef NORIA_MILLISECONDS_H
#define NORIA_MILLISECONDS_H

#include <stdint.h>
#include <time.h>

/** Milliseconds since the node started. */
static inline int64_t milliseconds_now(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

#endif
