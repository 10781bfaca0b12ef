/*
 * The clock by which the processes without rights measure waits: milliseconds, which no change of
 * the node's time touches.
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
